//! Edits of a user's file, which leave its other bytes as they are.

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

/// Returns the edited text, and the fixes that it has. The others are of a declaration that is not found or cannot be
/// edited.
pub(crate) fn applied(
    schema_type: SchemaType,
    text: &str,
    mut waiting: Vec<PlannedEdit>,
    earlier: &[Version],
    budget: &mut Budget,
) -> Result<(String, Vec<PlannedEdit>), Exceeded> {
    let mut text = text.to_owned();
    let mut done = Vec::new();
    let mut old_files = HashMap::new();
    let mut renumbered = HashMap::new();

    // Each pass makes the edits that do not touch each other.
    while !waiting.is_empty() {
        budget.spend(text.len() + waiting.len().pow(2) / 2)?;
        let file = File::new(schema_type, &text);
        let mut splices = Vec::new();
        let mut sites = HashSet::new();

        for planned_edit in std::mem::take(&mut waiting) {
            let old = old_files
                .entry(planned_edit.age)
                .or_insert_with(|| File::new(schema_type, earlier[planned_edit.age].schema.text()));
            let Some(own) = splices_of(
                schema_type,
                &file,
                old,
                &planned_edit,
                renumbered.entry(planned_edit.site.owner.clone()).or_default(),
            ) else {
                continue;
            };

            if own.iter().any(|one| splices.iter().any(|other| touch(one, other)))
                || !sites.insert(planned_edit.site.clone())
            {
                waiting.push(planned_edit);
            } else {
                splices.extend(own);
                done.push(planned_edit);
            }
        }

        text = spliced(&text, splices);
    }
    Ok((text, done))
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

/// Two insertions at one place do not disturb each other, and neither do two removals side by side.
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
