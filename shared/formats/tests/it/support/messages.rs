//! Test helpers that check the messages about incompatibilities against the rows of `tests/data/*_messages.tsv`.

use registrar_formats::{Difference, DifferenceKind, Schema, Strictness, compatibility, parse};
use registrar_model::SchemaType;

use super::rows::same_text;

/// The columns: the new schema, which reads, the old one, which wrote, then the messages.
pub(crate) fn check_messages(schema_type: SchemaType, row: &[&str]) -> Result<(), String> {
    let read = |text: &str| parse(schema_type, text, &[], Strictness::New).map_err(|error| error.to_string());
    let (new, old): (Schema, Schema) = (read(row[0])?, read(row[1])?);
    let messages: Vec<String> = compatibility(&new, &old).iter().map(|one| one.message("new", "old")).collect();
    same_text("messages", &messages.join("\t"), &row[2..].join("\t"))
}

/// Checks that no message of a language keeps a placeholder of its template.
pub(crate) fn check_placeholders(schema_type: SchemaType) {
    for kind in DifferenceKind::all_of(schema_type) {
        let message = Difference { kind, path: "#/a".to_owned(), info: String::new() }.message("new", "old");
        let words = || message.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        for placeholder in ["NEW", "OLD", "PATH"] {
            assert!(!words().any(|word| word == placeholder), "{placeholder} is not replaced in {message}");
        }
    }
}
