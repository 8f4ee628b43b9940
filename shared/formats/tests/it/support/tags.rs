//! Test helpers that check reading and editing of tags against the rows of `tests/data/*_tags.tsv` and
//! `*_tag_edits.tsv`.

use registrar_formats::{EntityKind, Schema, Strictness, TagEdit, parse};
use registrar_model::SchemaType;

use super::rows::{column, same_text};

fn read(schema_type: SchemaType, text: &str) -> Result<Schema, String> {
    parse(schema_type, text, &[], Strictness::New).map_err(|error| error.to_string())
}

/// The columns: a text, its tags, then the tagged entities.
pub(crate) fn check_entities(schema_type: SchemaType, row: &[&str]) -> Result<(), String> {
    let schema = read(schema_type, row[0])?;
    let inline = schema.inline_tags();
    if row[1] == "!" {
        return inline.map_or(Ok(()), |tags| Err(format!("{tags:?}")));
    }
    same_text("inline", &inline.map_err(|error| error.to_string())?.join(" "), row[1])?;
    let entities = schema.tagged_entities().map_err(|error| error.to_string())?;
    let found: Vec<String> =
        entities.iter().map(|one| format!("{} {} {}", one.kind.name(), one.path, one.tags.join(","))).collect();
    same_text("entities", &found.join("\t"), &row[2..].join("\t"))
}

/// An edit of tags from `KIND PATH +ADDED,…-REMOVED,…`.
pub(crate) fn edit(words: &str) -> TagEdit {
    let list = |text: &str| text.split(',').filter(|tag| !tag.is_empty()).map(str::to_owned).collect::<Vec<_>>();
    let (kind, rest) = words.split_once(' ').unwrap();
    let (path, change) = rest.split_once(' ').unwrap();
    let kind = *EntityKind::all().iter().find(|one| one.name() == kind).unwrap();
    let (add, remove) = change.split_once('-').unwrap_or((change, ""));
    TagEdit { path: path.to_owned(), kind, add: list(add.trim_start_matches('+')), remove: list(remove) }
}

/// The columns: a text, edits, then the resulting text, or `!` and the message.
pub(crate) fn check_edits(schema_type: SchemaType, row: &[&str]) -> Result<(), String> {
    let schema = read(schema_type, row[0])?;
    let edits: Vec<TagEdit> = row[1..row.len() - 1].iter().map(|words| edit(words)).collect();
    let expected = column(row, row.len() - 1);
    match (schema.with_tags(&edits), expected.strip_prefix('!')) {
        (Ok(changed), None) => {
            same_text("text", changed.text(), expected)?;
            same_text("stored again", read(schema_type, changed.text())?.text(), expected)?;
            changed.validate(true).map_err(|error| error.to_string())
        }
        (Err(error), Some(expected)) => same_text("error", error.message(), expected),
        (outcome, _) => Err(format!("{outcome:?}")),
    }
}
