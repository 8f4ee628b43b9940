//! Table-driven tests of Protobuf, with at least one case for every rule. The cases are the rows of
//! `tests/data/protobuf_*.tsv`.

use std::collections::HashSet;

use registrar_formats::protobuf::{ProtobufSchema, Report, Rules};
use registrar_formats::{DifferenceKind, NamedText, Schema, SchemaError, Strictness, parse};
use registrar_model::{Policy, Reference, SchemaType};

use crate::support::messages::{check_messages, check_placeholders};
use crate::support::rows::{column, each_row, rows, same_text};

fn read(text: &str, references: &[NamedText]) -> Result<Schema, SchemaError> {
    parse(SchemaType::Protobuf, text, references, Strictness::New)
}

fn read_alone(text: &str) -> Result<Schema, String> {
    read(text, &[]).map_err(|error| error.to_string())
}

/// References as `NAME TEXT`, divided by ` ;; `.
fn references(column: &str) -> Vec<NamedText> {
    let parts = column.split(" ;; ").filter(|part| !part.is_empty());
    let named = parts.map(|part| part.split_once(' ').unwrap());
    named.map(|(name, text)| NamedText { name: name.to_owned(), text: text.to_owned() }).collect()
}

fn verdict(outcome: Result<(), SchemaError>) -> String {
    outcome.map_or_else(|error| error.to_string(), |()| "ok".to_owned())
}

#[test]
fn texts() {
    each_row(include_str!("../../data/protobuf_texts.tsv"), |row| {
        let schema = read_alone(row[0])?;
        same_text("stored", schema.text(), column(row, 1))?;
        let normalized = schema.normalized().map_err(|error| error.to_string())?;
        same_text("normalized", normalized.text(), column(row, 2))?;
        same_text("stored again", read_alone(schema.text())?.text(), schema.text())?;
        same_text("equality text", &schema.equality_text(), schema.text())?;
        let again = read_alone(normalized.text())?.normalized().map_err(|error| error.to_string())?;
        // The second time, the line of an empty oneof or extend is missing.
        let lines = |text: &str| text.split('\n').filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n");
        same_text("normalized again", &lines(again.text()), &lines(normalized.text()))
    });
}

#[test]
fn validity() {
    each_row(include_str!("../../data/protobuf_validity.tsv"), |row| {
        let schema = read(row[0], &[]);
        let validate = |strict| verdict(schema.clone().and_then(|schema| schema.validate(strict)));
        same_text("verdict", &validate(false), column(row, 1))?;
        same_text("strict verdict", &validate(true), column(row, 2))
    });
}

#[test]
fn imports() {
    each_row(include_str!("../../data/protobuf_references.tsv"), |row| {
        let schema = read(row[1], &references(row[0]));
        let validate = |strict| verdict(schema.clone().and_then(|schema| schema.validate(strict)));
        same_text("verdict", &validate(false), column(row, 2))?;
        same_text("strict verdict", &validate(true), column(row, 3))?;
        let normalized = schema.and_then(|schema| schema.normalized());
        let text = normalized.as_ref().map_or("!", Schema::text);
        same_text("normalized", text, column(row, 4))
    });
}

#[test]
fn descriptors() {
    each_row(include_str!("../../data/protobuf_descriptors.tsv"), |row| {
        let serialized = read_alone(row[0])?.formatted("Serialized");
        let schema = read_alone(&serialized)?;
        same_text("text of the descriptor", schema.text(), row[1])?;
        same_text(
            "the descriptor of that text",
            &schema.formatted("serialized"),
            &read_alone(row[1])?.formatted("serialized"),
        )
    });
}

#[test]
fn without_extensions() {
    each_row(include_str!("../../data/protobuf_without_extensions.tsv"), |row| {
        let schema = read_alone(row[0])?;
        same_text("without extensions", &schema.formatted("IGNORE_extensions"), row[1])?;
        same_text("another format", &schema.formatted("native"), schema.text())
    });
}

fn differences(reader: &ProtobufSchema, writer: &ProtobufSchema, rules: Rules) -> String {
    let mut found: Vec<String> = reader
        .differences_from(writer, rules, Report::All)
        .iter()
        .map(|one| format!("{} {}", one.kind, one.path))
        .collect();
    found.sort();
    if found.is_empty() { "none".to_owned() } else { found.join(" ; ") }
}

#[test]
fn compatibility() {
    each_row(include_str!("../../data/protobuf_compat.tsv"), |row| {
        let (Schema::Protobuf(reader), Schema::Protobuf(writer)) = (read_alone(row[0])?, read_alone(row[1])?) else {
            return Err("no Protobuf".to_owned());
        };
        same_text("differences", &differences(&reader, &writer, Rules::Newest), column(row, 2))?;
        same_text("older differences", &differences(&reader, &writer, Rules::UpTo8_3_1), column(row, 3))
    });
}

#[test]
fn compatibility_across_references() {
    each_row(include_str!("../../data/protobuf_compat_references.tsv"), |row| {
        let side = |at: usize| {
            let targets: Vec<Reference> = references(row[at])
                .into_iter()
                .map(|named| {
                    // A name such as `o.proto@2` is that of version 2 of the subject `o.proto`.
                    let (name, version) = named.name.split_once('@').unwrap();
                    Reference { name: name.to_owned(), subject: name.to_owned(), version: version.parse().unwrap() }
                })
                .collect();
            let mut references = references(row[at]);
            for named in &mut references {
                named.name.truncate(named.name.find('@').unwrap());
            }
            match read(row[at + 1], &references).map(|schema| schema.with_references(&targets)) {
                Ok(Schema::Protobuf(schema)) => Ok(schema),
                other => Err(format!("{other:?}")),
            }
        };
        same_text("differences", &differences(&side(0)?, &side(2)?, Rules::Newest), row[4])
    });
}

#[test]
fn messages() {
    each_row(include_str!("../../data/protobuf_messages.tsv"), |row| check_messages(SchemaType::Protobuf, row));
    check_placeholders(SchemaType::Protobuf);
}

/// Every kind of difference is in a row, and the message of every incompatible one.
#[test]
fn every_kind_of_difference_has_a_row() {
    let messages = include_str!("../../data/protobuf_messages.tsv");
    let differences = rows(include_str!("../../data/protobuf_compat.tsv")).flat_map(|line| line.split('\t').skip(3));
    let shown: HashSet<&str> =
        differences.flat_map(|column| column.split(" ; ")).filter_map(|one| one.split(' ').next()).collect();
    for kind in DifferenceKind::all_of(SchemaType::Protobuf) {
        assert!(shown.contains(kind.name()), "{kind} has no row in protobuf_compat.tsv");
        let message = messages.contains(&format!("errorType:\"{kind}\""));
        assert_eq!(message, kind.is_incompatible(Policy::Strict), "{kind} in protobuf_messages.tsv");
    }
}

#[test]
fn the_fields_at_the_top() {
    let schema = read_alone(
        "syntax = \"proto3\"; message A { int32 a = 1; oneof o { int32 b = 2; } message B { int32 c = 1; } } enum E { X = 0; } \
         message C { int32 d = 1; }",
    );
    let schema = schema.unwrap();
    assert_eq!(schema.top_level_fields(), ["a", "d"]);
    assert_eq!(schema.schema_type(), SchemaType::Protobuf);
}

#[test]
fn base64_only_of_what_is_no_text() {
    // A descriptor that only has the name of the package, "ab".
    let schema = read_alone("EgJhYg==").unwrap();
    assert_eq!(schema.text(), "package ab;\n");
    // Java's decoder accepts missing padding, but no other characters.
    assert_eq!(read_alone("EgJhYg").unwrap().text(), "package ab;\n");
    for text in ["EgJhYg==\n", " EgJhYg==", "EgJhYg=", "EgJh*g==", "Eg9hYg=="] {
        assert!(read_alone(text).unwrap_err().starts_with("Could not parse Protobuf - Syntax error"), "{text}");
    }
    // An empty text is a valid text and valid base64; it is read as text.
    assert_eq!(read_alone("").unwrap().text(), "");
}
