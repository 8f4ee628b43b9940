//! Rules and schemas that try to take all time, memory or stack.

use crate::{cel, found, found_within, rule};
use registrar_content_rules::verify;
use registrar_model::ContentRuleType::{JsonSchema, MaxSize, NamingConvention, Regex};
use registrar_model::{ContentRule, SchemaType, Severity};
use serde_json::{Value, json};
use std::io::ErrorKind;
use std::net::TcpListener;

const STEPS: u64 = 300_000;
const SPENT: &str = "r: the rules take more than 300000 steps (REGISTRAR_MAX_CHECK_STEPS)";

/// Runs on a stack that nothing deep fits into.
fn on_small_stack(test: fn()) {
    std::thread::Builder::new().stack_size(512 << 10).spawn(test).unwrap().join().unwrap();
}

fn schema_rule(schema: &Value) -> ContentRule {
    rule(JsonSchema, &json!({ "schema": schema }))
}

fn wide(fields: usize) -> String {
    let fields: Vec<_> = (0..fields).map(|number| json!({ "name": format!("f{number}"), "type": "int" })).collect();
    json!({ "type": "record", "name": "R", "fields": fields }).to_string()
}

#[test]
fn rules_without_a_bound_are_refused() {
    on_small_stack(|| {
        let many_patterns: serde_json::Map<_, _> = (0..300).map(|n| (format!("a{{900}}{n}"), json!(true))).collect();
        for (rule, reason) in [
            (cel(&format!("{}true{}", "!(".repeat(1000), ")".repeat(1000))), "invalid"),
            (cel(&format!("{}{}", "[".repeat(2000), "]".repeat(2000))), "invalid"),
            (cel(&format!("1{}", "+1".repeat(2000))), "levels deep"),
            (cel(&format!("schema{}", ".a".repeat(2000))), "levels deep"),
            (cel(&format!("[]{}", ".map(a,a)".repeat(400))), "levels deep"),
            (cel(&"t".repeat(5000)), "more than 4096 bytes"),
            (cel("shema.name == ''"), "unknown variable shema"),
            (cel("[1].all(a, true) && a"), "unknown variable a"),
            (cel("'a'.replace('a', 'aa') == ''"), "unknown function replace"),
            (cel("'a'.matches('(')"), "pattern"),
            (cel("A{b: 1}"), "message"),
            (cel("'\u{e4}' \u{1f600} '\\u12"), "invalid"),
            (cel(""), "invalid"),
            (rule(Regex, &json!({ "pattern": "((a{1000}){1000}){1000}" })), "size limit"),
            (rule(Regex, &json!({ "pattern": "(".repeat(30_000) })), "invalid"),
            (rule(Regex, &json!({ "pattern": r"(a)\1" })), "invalid"),
            (schema_rule(&json!({ "$ref": "file:///etc/passwd" })), "not a subschema"),
            (schema_rule(&json!({ "$ref": "#/const", "const": { "pattern": "(" } })), "not a subschema"),
            (schema_rule(&json!({ "$ref": "#" })), "levels deep"),
            (schema_rule(&json!({ "unevaluatedProperties": false })), "not supported"),
            (schema_rule(&json!({ "items": { "$id": "other" } })), "not supported"),
            (schema_rule(&json!({ "required": "doc" })), "#/required of config.schema has an invalid value"),
            (schema_rule(&json!({ "patternProperties": many_patterns })), "more than 1000000 steps"),
            (ContentRule { config: "[".repeat(60_000), ..cel("") }, "not JSON"),
        ] {
            let refusal = verify(&rule).expect_err(&rule.config);
            assert!(refusal.contains(reason) && refusal.len() < 500, "{:.80}: {refusal:.600}", rule.config);
        }
    });
}

#[test]
fn a_reference_to_a_server_is_not_fetched() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let url = format!("http://{}/schema", listener.local_addr().unwrap());
    assert!(verify(&schema_rule(&json!({ "$ref": url }))).unwrap_err().contains("not a subschema"));
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock, "the listener has seen a connection");
}

#[test]
fn explosive_expressions_end_with_their_steps() {
    on_small_stack(|| {
        let ten = "[0,1,2,3,4,5,6,7,8,9]";
        let nested = |body: &str| format!("{}{body}{}", format!("{ten}.all(a, ").repeat(12), ")".repeat(12));
        for expression in [
            nested("true"),
            // `all` goes on after an error.
            nested("schema.nothing"),
            format!("{} || true", nested("true")),
            format!("size(['aaaaaaaa']{}) > 0", ".map(s, s + s + s + s)".repeat(30)),
            format!("size([[1]]{}) > 0", ".map(l, [l, l, l, l])".repeat(30)),
            format!(
                "{ten}.all(a, {ten}.all(b, {ten}.all(c, !'x'.matches('a{{900}}' + string(a * 100 + b * 10 + c)))))"
            ),
        ] {
            assert_eq!(found_within(STEPS, &[cel(&expression)], SchemaType::Avro, r#""int""#), [SPENT], "{expression}");
        }
    });
}

#[test]
fn an_expression_that_fails_is_a_broken_rule() {
    for expression in [
        "1 / 0 == 1",
        "9223372036854775807 + 1 > 0",
        "[1][5] == 1",
        "schema.doc != ''",
        "1",
        "schema + 1",
        "1.matches(2)",
    ] {
        let found = found(cel(expression), SchemaType::Avro, r#""int""#);
        assert!(found.len() == 1 && found[0].starts_with("r: the rule has no verdict: "), "{expression}: {found:?}");
    }
}

#[test]
fn a_search_takes_linear_time_and_pays_for_it() {
    let text = json!({ "description": "a".repeat(20_000) }).to_string();
    assert_eq!(found(rule(Regex, &json!({ "pattern": "(a+)+b" })), SchemaType::Json, &text), [""; 0]);
    let large = rule(Regex, &json!({ "pattern": "a{900}b" }));
    assert_eq!(found_within(STEPS, &[large], SchemaType::Json, &text), [SPENT]);
}

#[test]
fn explosive_and_deep_json_schemas_end() {
    on_small_stack(|| {
        let next = |n: usize| json!({ "$ref": format!("#/$defs/d{}", n + 1) });
        let mut doubling: serde_json::Map<_, _> =
            (0..60).map(|n| (format!("d{n}"), json!({ "allOf": [next(n), next(n)] }))).collect();
        doubling.insert("d60".to_owned(), json!(true));
        let doubling = schema_rule(&json!({ "$defs": doubling, "properties": { "title": { "$ref": "#/$defs/d0" } } }));
        assert_eq!(found_within(STEPS, &[doubling], SchemaType::Json, r#"{"title":"t"}"#), [SPENT]);

        let circle = schema_rule(&json!({ "if": { "type": "object" }, "then": { "$ref": "#" } }));
        assert!(found(circle, SchemaType::Json, "{}")[0].ends_with("more than 4000 levels deep"));

        let deep = format!(r#"{{"x":{}{}}}"#, "[".repeat(990), "]".repeat(990));
        let everywhere =
            json!({ "items": { "$ref": "#" }, "additionalProperties": { "$ref": "#" }, "uniqueItems": true });
        assert_eq!(found(schema_rule(&everywhere), SchemaType::Json, &deep), [""; 0]);
    });
}

#[test]
fn a_warning_takes_no_steps_from_an_error() {
    let greedy = cel("schema.fields.all(a, schema.fields.all(b, schema.fields.all(c, true)))");
    let rules = [ContentRule { severity: Severity::Warn, ..greedy }, cel("size(schema.fields) == 50")];
    assert_eq!(found_within(STEPS, &rules, SchemaType::Avro, &wide(50)), [SPENT]);
}

#[test]
fn usual_rules_have_steps_enough_for_a_wide_schema() {
    let presets = registrar_content_rules::PRESETS.iter().filter_map(registrar_content_rules::Preset::rule);
    let mut rules: Vec<_> = presets.filter(|rule| rule.rule_type != MaxSize).collect();
    rules.push(cel("schema.fields.filter(f, f.name.matches('^f')).map(f, f.name).size() == 3000"));
    let found = found_within(registrar_formats::DEFAULT_STEPS, &rules, SchemaType::Avro, &wide(3000));
    let broken: Vec<_> = found.iter().filter_map(|one| one.split(':').next()).collect();
    assert_eq!(broken, ["documented", "documented-fields", "owned", "production"], "{found:?}");
    assert!(found.iter().all(|one| !one.contains("steps")), "{found:?}");
}

#[test]
fn places_beyond_twenty_are_counted() {
    let upper = rule(NamingConvention, &json!({ "field": "fields", "pattern": "^[A-Z]" }));
    let found = found(upper, SchemaType::Avro, &wide(50));
    assert_eq!((found.len(), &*found[20]), (21, "r: and 30 more"));
}
