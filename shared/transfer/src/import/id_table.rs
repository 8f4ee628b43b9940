//! The CSV file that has the id of each UUID of Glue.

use super::mapping::Mapping;
use crate::inventory::Inventory;
use crate::origins::glue::Uuids;
use crate::version::VersionKey;
use std::collections::HashSet;

const HEADER: &str = "uuid,id,subject,version\n";

/// Returns a row for each version of Glue that the target has, and notes about changed cells.
pub(super) fn rows(uuids: &Uuids, mapping: &Mapping, source: &Inventory, target: &Inventory) -> (String, Vec<String>) {
    let mut table = HEADER.to_owned();
    let mut notes = Vec::new();
    for (key, uuid) in uuids.iter().filter(|(key, _)| !mapping.skips(&key.subject)) {
        let key = VersionKey { subject: mapping.subject(&key.subject), number: key.number };
        let is_copy = |found: &&_| source.versions.get(&key).is_some_and(|wanted| wanted.is_same_schema(found));
        let Some(found) = target.versions.get(&key).filter(is_copy) else { continue };
        if is_computed(&key.subject.to_string()) {
            notes.push(format!(
                "{} has an apostrophe in front in the id table, so that a spreadsheet keeps it as text",
                key.subject
            ));
        }
        table.extend([uuid, ",", &cells(&key, found.id), "\n"]);
    }
    (table, notes)
}

/// Returns the cells after the UUID.
fn cells(key: &VersionKey, id: u32) -> String {
    let name = key.subject.to_string();
    let apostrophe = if is_computed(&name) { "'" } else { "" };
    format!("{id},\"{apostrophe}{}\",{}", name.replace('"', "\"\""), key.number)
}

/// Adds the rows of an earlier table that still hold on the target, and returns a note if others are lost. Records keep their UUID
/// when this import leaves their schema out, or Glue has deleted it.
pub(super) fn keep_earlier(table: &mut String, earlier: &str, target: &Inventory) -> Option<String> {
    // A spreadsheet saves a cell without quotation marks.
    let bare = |cells: &str| cells.replace('"', "");
    let valid: HashSet<_> = target.versions.iter().map(|(key, found)| bare(&cells(key, found.id))).collect();
    let uuid = |row: &str| row.split_once(',').map(|(uuid, _)| bare(uuid));
    let present: HashSet<_> = table.lines().map(uuid).collect();
    let absent = earlier.lines().filter(|row| !row.is_empty() && !present.contains(&uuid(row)));
    let (kept, lost): (Vec<_>, Vec<_>) =
        absent.partition(|row| row.split_once(',').is_some_and(|(_, cells)| valid.contains(&bare(cells))));
    table.extend(kept.into_iter().flat_map(|row| [row, "\n"]));
    (!lost.is_empty())
        .then(|| format!("warning: {} rows leave the id table, since the target lacks their versions", lost.len()))
}

/// Returns whether a spreadsheet would read a cell as a formula, a number or a date, even in quotation marks.
fn is_computed(cell: &str) -> bool {
    let is_numeric = cell.contains(|one: char| one.is_ascii_digit())
        && cell.chars().all(|one| one.is_ascii_digit() || ".,:/-+$%eE".contains(one))
        && !cell.starts_with(['e', 'E']);
    is_numeric || cell.starts_with(['=', '+', '-', '@', '\t', '\r'])
}
