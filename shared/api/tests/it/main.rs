//! Tests that the API's types read the responses of this server and of other registries.

use registrar_api::*;
use serde::de::DeserializeOwned;

fn read<T: DeserializeOwned>(json: &str) -> serde_json::Result<T> {
    serde_json::from_str(json)
}

#[test]
fn a_version_with_few_null_and_unknown_members() {
    for json in [
        r#"{"subject":"s","version":2,"id":7,"schema":"\"int\""}"#,
        r#"{"subject":"s","version":2,"id":7,"schema":"\"int\"","schemaType":null,"references":null,"guid":null,
            "metadata":null,"ruleSet":null,"deleted":null,"compatibility":"FULL"}"#,
    ] {
        let (subject, schema_type, schema) = ("s".into(), "AVRO".into(), "\"int\"".into());
        let expected = Schema { subject, version: 2, id: 7, schema_type, schema, ..Schema::default() };
        assert_eq!(read::<Schema<'_>>(json).unwrap(), expected);
        assert_eq!(Schema::from(read::<ExtendedSchema<'_>>(json).unwrap()), expected);
    }
}

#[test]
fn no_number_or_verdict_is_made_up() {
    let error = read::<Schema<'_>>(r#"{"subject":"s","version":2,"schema":"x"}"#).unwrap_err();
    assert!(error.to_string().contains("missing field `id`"), "{error}");
    assert!(read::<CompatibilityCheckResponse<'_>>("{}").is_err());
    // A reference without a version means the latest one, for which -1 stands.
    assert_eq!(read::<SchemaReference<'_>>(r#"{"name":"n","subject":"s"}"#).unwrap().version, -1);
    let registered: RegisterSchemaResponse<'_> = read(r#"{"id":7}"#).unwrap();
    assert_eq!((registered.id, registered.version, registered.guid), (7, None, None));
}

#[test]
fn what_is_read_is_written_again_in_its_order() {
    let json = "{\"subject\":\"s\",\"version\":1,\"id\":7,\"guid\":\"g\",\"schemaType\":\"XML\",\"references\":[{\"name\":\"n\",\
                \"subject\":\"r\",\"version\":1}],\"metadata\":{\"properties\":{\"\u{1F600}\":\"1\",\"\u{E000}\":\"2\"}},\
                \"schema\":\"\\\"x\\\"\",\"ts\":5,\"deleted\":false,\"aliases\":[\"a\"],\"ruleSet\":{\"domainRules\":[{\"name\":\"r\",\
                \"kind\":\"CONDITION\",\"mode\":\"WRITE\",\"type\":\"CEL\",\"disabled\":false}]}}";
    let listed: ExtendedSchema<'static> = read(json).unwrap();
    assert_eq!(to_json(&listed).unwrap(), json.as_bytes());
    assert_eq!(serde_json::to_string(&listed).unwrap(), json);
    let schema = Schema::from(listed);
    assert_eq!(schema.rule_set.unwrap().domain_rules.len(), 1);
    assert_eq!(registrar_model::Metadata::from(schema.metadata.unwrap()).property("\u{E000}"), Some("2"));
}

#[test]
fn a_cleared_mode_differs_from_a_missing_one() {
    for json in ["{}", r#"{"mode":null}"#, r#"{"mode":"import"}"#] {
        assert_eq!(to_json(&read::<ModeUpdateRequest<'_>>(json).unwrap()).unwrap(), json.as_bytes());
    }
}

#[test]
fn errors_of_other_registries_keep_their_number() {
    assert_eq!(read::<ErrorBody>(r#"{"error_code":40401}"#).unwrap().code(), Some(ErrorCode::SubjectNotFound));
    let foreign: ErrorBody = read(r#"{"error_code":50003,"message":"no leader"}"#).unwrap();
    assert_eq!((foreign.code(), foreign.error_code), (None, 50003));
}

#[test]
fn codes_are_in_order_and_have_a_status_and_a_meaning() {
    assert!(ErrorCode::ALL.is_sorted_by(|a, b| a.number() < b.number()));
    for code in ErrorCode::ALL {
        assert!(code.number().to_string().starts_with(code.status().as_str()), "{code:?}");
        assert!(!code.meaning().is_empty() && !code.meaning().contains('\n'), "{code:?}");
    }
    assert!(ErrorCode::Referenced.details().unwrap().contains("| soft delete of a version |"));
    assert_eq!(ErrorCode::MissingBody.details(), None);
}

#[test]
fn a_type_tells_its_members() {
    let expected = Declared { name: "SchemaEntity", members: &["entityPath", "entityType"] };
    assert_eq!(declared::<SchemaEntity<'_>>(), expected);
}
