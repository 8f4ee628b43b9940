//! Applies the edits that fix an incompatible schema to the text of the user's file, and leaves the rest of the text as
//! it is.

mod avro;
mod file;
mod json;
mod protobuf;
mod renumbering;

pub(crate) use renumbering::plan_old_numbers;

use crate::explanation::Version;
use crate::planned_edit::{EditKind, PlannedEdit};
use file::{File, Splice};
use registrar_formats::{Budget, Exceeded, SchemaType};
use std::collections::{HashMap, HashSet};

/// Applies planned edits to a schema's text. Returns the new text and the edits that were made. An edit is dropped if
/// its declaration is not found or cannot be edited. `earlier` has the newest version first.
pub(crate) fn applied(
    schema_type: SchemaType,
    text: &str,
    mut pending_edits: Vec<PlannedEdit>,
    earlier: &[Version],
    budget: &mut Budget,
) -> Result<(String, Vec<PlannedEdit>), Exceeded> {
    let mut text = text.to_owned();
    let mut applied_edits = Vec::new();
    let mut old_files = HashMap::new();
    let mut renumbered_by_type = HashMap::new();

    // An edit is a set of splices, which replace byte ranges. If it overlaps another edit or changes the same
    // declaration, it waits for the next pass, which reads the edited text again.
    while !pending_edits.is_empty() {
        budget.spend(text.len() + pending_edits.len().pow(2) / 2)?;
        let file = File::new(schema_type, &text);
        let mut splices = Vec::new();
        let mut edited_sites = HashSet::new();

        for planned_edit in std::mem::take(&mut pending_edits) {
            let old_file = old_files
                .entry(planned_edit.age)
                .or_insert_with(|| File::new(schema_type, earlier[planned_edit.age].schema.text()));
            let renumbered_count = renumbered_by_type.entry(planned_edit.site.owner.clone()).or_default();
            let Some(edit_splices) = splices_of(schema_type, &file, old_file, &planned_edit, renumbered_count) else {
                continue;
            };

            let overlaps = edit_splices.iter().any(|splice| splices.iter().any(|accepted| touch(splice, accepted)));
            if overlaps || !edited_sites.insert(planned_edit.site.clone()) {
                pending_edits.push(planned_edit);
            } else {
                splices.extend(edit_splices);
                applied_edits.push(planned_edit);
            }
        }

        text = spliced(&text, splices);
    }
    Ok((text, applied_edits))
}

fn splices_of(
    schema_type: SchemaType,
    file: &File<'_>,
    old: &File<'_>,
    planned_edit: &PlannedEdit,
    renumbered: &mut i32,
) -> Option<Vec<Splice>> {
    let site = &planned_edit.site;
    match (schema_type, &planned_edit.edit_kind) {
        (SchemaType::Avro, EditKind::Edit(edit)) => file.avro(site, edit),
        (SchemaType::Avro, EditKind::Widen) => file.widen_avro(site, old),
        (SchemaType::Json, EditKind::Edit(_)) => file.not_required(&site.owner),
        (SchemaType::Json, EditKind::Widen) => file.widen_json(&site.owner, old),
        (SchemaType::Protobuf, EditKind::Edit(edit)) => file.protobuf(site, edit, renumbered),
        (SchemaType::Protobuf, EditKind::Widen) => None,
        (_, EditKind::RestoreDefault(default)) => file.set_default(site, default),
        (_, EditKind::SetNumber { number, is_moved_last }) => file.set_number(site, *number, *is_moved_last),
    }
}

/// Returns whether two text replacements overlap or adjoin, so that they cannot be applied in one pass. Two insertions
/// at one place do not count, and neither do two removals side by side.
fn touch((one, one_text): &Splice, (other, other_text): &Splice) -> bool {
    if one_text.is_empty() && other_text.is_empty() {
        return one.start < other.end && other.start < one.end;
    }
    one.start <= other.end && other.start <= one.end && !(one.is_empty() && other.is_empty())
}

fn spliced(text: &str, mut splices: Vec<Splice>) -> String {
    splices.sort_by_key(|(bytes, _)| (bytes.start, bytes.end));
    let mut result = String::new();
    let mut copied = 0;
    for (bytes, new) in splices {
        result.extend([&text[copied..bytes.start.max(copied)], &new]);
        copied = bytes.end.max(copied);
    }
    result + &text[copied..]
}
