//! The CSV file that has the id of each UUID of Glue.

use super::mapping::Mapping;
use crate::inventory::Inventory;
use crate::sources::glue::Uuids;
use crate::version::VersionKey;

/// Returns a row for each version of Glue that the target has, and notes about changed cells.
pub(super) fn rows(uuids: &Uuids, mapping: &Mapping, source: &Inventory, target: &Inventory) -> (String, Vec<String>) {
    let (mut table, mut notes) = ("uuid,id,subject,version\n".to_owned(), Vec::new());
    for (key, uuid) in uuids.iter().filter(|(key, _)| !mapping.skips(&key.subject)) {
        let key = VersionKey { subject: mapping.subject(&key.subject), number: key.number };
        let is_copy = |found: &&_| source.versions.get(&key).is_some_and(|wanted| wanted.is_same_schema(found));
        let Some(found) = target.versions.get(&key).filter(is_copy) else { continue };
        let mut cell = key.subject.to_string().replace('"', "\"\"");
        if is_computed(&cell) {
            notes.push(format!(
                "{} has an apostrophe in front in the id table, so that a spreadsheet keeps it as text",
                key.subject
            ));
            cell.insert(0, '\'');
        }
        table.extend([uuid, ",", &found.id.to_string(), ",\"", &cell, "\",", &key.number.to_string(), "\n"]);
    }
    (table, notes)
}

/// Returns whether a spreadsheet would read a cell as a formula, a number or a date, even in quotation marks.
fn is_computed(cell: &str) -> bool {
    let is_numeric = cell.contains(|one: char| one.is_ascii_digit())
        && cell.chars().all(|one| one.is_ascii_digit() || ".,:/-+$%eE".contains(one))
        && !cell.starts_with(['e', 'E']);
    is_numeric || cell.starts_with(['=', '+', '-', '@', '\t', '\r'])
}
