//! Tests that a Protobuf message that many fields reach through imports is compared once, and is still listed at each
//! field.

use registrar_formats::protobuf::{Report, Rules};
use registrar_formats::{Budget, Difference, NamedText, Schema, Strictness, compatibility_within, parse};
use registrar_model::{Policy, SchemaType};

const TYPES: [&str; 4] = ["int32", "int64", "string", "double"];

fn schema(text: &str, import: String) -> Schema {
    let references = [NamedText { name: "d".to_owned(), text: import }];
    parse(SchemaType::Protobuf, text, &references, Strictness::New).unwrap()
}

fn check(budget: &mut Budget, new: &Schema, old: &Schema) -> Vec<Difference> {
    compatibility_within(budget, Policy::Strict, Rules::default(), new, old).unwrap()
}

#[test]
fn the_work_of_a_harmless_edit_follows_the_messages_and_not_the_ways_to_them() {
    // Each message uses the one below twice, so 4,096 ways lead to the lowest.
    let messages = (1..=12).map(|at| format!("message M{at} {{ M{0} a = 1; M{0} b = 2; }}", at - 1));
    let import = format!("syntax = 'proto3'; message M0 {{ int32 a = 1; }} {}", messages.collect::<Vec<_>>().concat());
    let old = schema("syntax = 'proto3'; import 'd'; message A { M12 m = 1; }", import.clone());
    let new = schema("syntax = 'proto3'; import 'd'; message A { M12 m = 1; string added = 2; }", import);

    let mut budget = Budget::default();
    assert_eq!(check(&mut budget, &new, &old), []);
    assert!(budget.spent() < 400, "{budget:?}");
}

/// Returns the types of the fields of five messages, each of which is a scalar, a message or a map of messages.
fn random_fields(random: &mut fastrand::Rng) -> Vec<String> {
    let field = |_| match random.usize(0..4) {
        0 => format!("map<string, M{}>", random.usize(0..5)),
        1 => format!("M{}", random.usize(0..5)),
        _ => TYPES[random.usize(0..TYPES.len())].to_owned(),
    };
    (0..15).map(field).collect()
}

/// Returns a schema whose own message has the first three of `fields`, and whose import has all in five messages.
fn schema_of(fields: &[String]) -> Schema {
    let body = |types: &[String]| format!("{} a = 1; {} b = 2; {} c = 3;", types[0], types[1], types[2]);
    let messages = fields.chunks(3).enumerate().map(|(at, types)| format!("message M{at} {{ {} }}", body(types)));
    let import = format!("syntax = 'proto3'; {}", messages.collect::<Vec<_>>().concat());
    schema(&format!("syntax = 'proto3'; import 'd'; message A {{ {} }}", body(fields)), import)
}

/// The list of all differences always follows every field, so its incompatible entries are the judge.
#[test]
fn a_check_lists_the_incompatibilities_of_following_every_field() {
    let mut incompatible = 0;
    for seed in 0..500 {
        let random = &mut fastrand::Rng::with_seed(seed);
        let mut fields = random_fields(random);
        let old = schema_of(&fields);
        let at = random.usize(0..fields.len());
        fields[at] = random_fields(random).swap_remove(0);
        let new = schema_of(&fields);

        let (Schema::Protobuf(reader), Schema::Protobuf(writer)) = (&new, &old) else { unreachable!() };
        let mut expected = reader.differences_from(writer, Rules::default(), Report::All);
        expected.retain(|difference| difference.kind.is_incompatible(Policy::Strict));
        assert_eq!(check(&mut Budget::default(), &new, &old), expected, "seed {seed}");
        incompatible += usize::from(!expected.is_empty());
    }
    assert!((100..400).contains(&incompatible), "{incompatible} of 500 pairs are incompatible");
}

/// Returns two imports with the same three message names, whose fields have maps and name messages of either package.
fn namesakes(fields: &[String]) -> Schema {
    let file = |package: &str, fields: &[String]| {
        let body = |types: &[String]| format!("{} a = 1; {} b = 2;", types[0], types[1]);
        let messages = fields.chunks(2).enumerate().map(|(at, types)| format!("message M{at} {{ {} }}", body(types)));
        NamedText {
            name: package.to_owned(),
            text: format!("syntax = 'proto3'; package {package}; {}", messages.collect::<String>()),
        }
    };
    let references = [file("p", &fields[..6]), file("q", &fields[6..])];
    let text = "syntax = 'proto3'; package p; import 'p'; import 'q'; message A { map<string, M0> m = 1; }";
    parse(SchemaType::Protobuf, text, &references, Strictness::Existing).unwrap()
}

fn random_namesake_field(random: &mut fastrand::Rng) -> String {
    let message = format!("{}M{}", ["", "", "p.", "q."][random.usize(0..4)], random.usize(0..3));
    match random.usize(0..5) {
        0 | 1 => format!("map<string, {message}>"),
        2 | 3 => message,
        _ => TYPES[random.usize(0..TYPES.len())].to_owned(),
    }
}

/// The quick pass decides the verdict, and the full pass lists all differences.
#[test]
fn both_passes_agree_although_types_of_two_packages_are_written_alike() {
    let mut incompatible = 0;
    for seed in 0..3000 {
        let random = &mut fastrand::Rng::with_seed(seed);
        let mut fields: Vec<_> = (0..12).map(|_| random_namesake_field(random)).collect();
        let old = namesakes(&fields);
        let at = random.usize(0..fields.len());
        fields[at] = random_namesake_field(random);
        let new = namesakes(&fields);

        let (Schema::Protobuf(reader), Schema::Protobuf(writer)) = (&new, &old) else { unreachable!() };
        let all = reader.differences_from(writer, Rules::default(), Report::All);
        let is_incompatible = all.iter().any(|difference| difference.kind.is_incompatible(Policy::Strict));
        assert_eq!(!check(&mut Budget::default(), &new, &old).is_empty(), is_incompatible, "seed {seed}");
        incompatible += usize::from(is_incompatible);
    }
    assert!((500..2500).contains(&incompatible), "{incompatible} of 3000 pairs are incompatible");
}

#[test]
fn a_type_with_the_name_of_a_scalar_hides_that_scalar() {
    let text = "syntax = 'proto3'; import 'd'; message A { double m = 1; }";
    let plain = schema(text, "syntax = 'proto3'; message B {}".to_owned());
    let hiding = schema(text, "syntax = 'proto3'; enum double { ZERO = 0; }".to_owned());
    assert_eq!(check(&mut Budget::default(), &hiding, &plain).len(), 1);
}
