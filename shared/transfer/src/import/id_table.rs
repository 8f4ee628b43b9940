//! Reads and writes the CSV file that maps the version UUIDs of AWS Glue to schema ids.

use super::mapping::Mapping;
use crate::files;
use crate::inventory::Inventory;
use crate::origins::glue::Uuids;
use crate::version::VersionKey;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};

const HEADER: &str = "uuid,id,subject,version\n";

/// The CSV file of `--id-table`, which maps the version UUIDs of AWS Glue to schema ids on the target.
pub struct IdTableFile {
    /// The path of the CSV file.
    pub path: PathBuf,
    /// The function that parses the file. The caller supplies it, because people edit the file, and this crate has no
    /// reader of the forms that spreadsheets save.
    pub read: fn(&Path) -> Result<SavedIdTable, String>,
}

/// The content of an existing `--id-table` file.
#[derive(Default)]
pub struct SavedIdTable {
    /// The table's rows, one for each UUID of Glue.
    pub rows: Vec<IdRow>,
    /// The names of the CSV columns that someone has added to the `--id-table` file. Rewriting the file would lose
    /// them.
    pub added_columns: BTreeSet<String>,
}

/// A row of the id table, which maps one schema version of AWS Glue to its id on the target.
pub struct IdRow {
    /// The row's line number in the file.
    pub line: usize,
    /// Glue's UUID of the version, which Kafka records carry.
    pub uuid: String,
    /// The version's schema id on the target.
    pub id: u32,
    /// The text of the subject's CSV cell. A leading apostrophe may mark it as plain text for spreadsheets.
    pub subject: String,
    /// The version number, if the CSV row has one. It is optional, since decoding a Kafka record needs only the id.
    pub version: Option<u32>,
}

impl IdTableFile {
    /// Reads the rows that an earlier import has written to the `--id-table` file, if it exists. Fails if the file
    /// cannot be parsed, or if rewriting it would lose an added column or a row without a subject.
    pub(super) fn earlier_rows(&self) -> Result<Vec<IdRow>, String> {
        const REMEDY: &str = "the import does not replace this file, so correct it, or give another --id-table";
        if !self.path.is_file() || self.path.metadata().is_ok_and(|file| file.len() == 0) {
            return Ok(Vec::new());
        }

        let saved = (self.read)(&self.path).map_err(|why| format!("{why}; {REMEDY}"))?;
        let path = self.path.display();
        if let Some(column) = saved.added_columns.first() {
            return Err(format!("{path}: its added column {column} would be lost; {REMEDY}"));
        }
        if let Some(row) = saved.rows.iter().find(|row| row.subject.is_empty()) {
            return Err(format!("{path}: line {} has no subject; {REMEDY}", row.line));
        }
        Ok(saved.rows)
    }

    /// Rewrites the `--id-table` file with a row for each Glue version that the target has, including those from
    /// earlier imports. Returns notes for the user.
    pub(super) fn write(
        &self,
        uuids: &Uuids,
        mapping: &Mapping,
        source: &Inventory,
        target: &Inventory,
    ) -> Result<Vec<String>, String> {
        let mut rows = Vec::new();
        for (key, uuid) in uuids.iter().filter(|(key, _)| !mapping.skips(&key.subject)) {
            let key = VersionKey { subject: mapping.subject(&key.subject), number: key.number };
            if let (Some(wanted), Some(found)) = (source.versions.get(&key), target.versions.get(&key))
                && wanted.is_same_schema(found)
            {
                rows.push((uuid.clone(), key));
            }
        }
        let mut notes = Vec::from_iter(add_earlier_rows(&mut rows, self.earlier_rows()?, target));

        let mut table = HEADER.to_owned();
        for (uuid, key) in &rows {
            if is_computed(&key.subject.to_string()) {
                notes.push(format!(
                    "{} has an apostrophe in front in the id table, so that a spreadsheet keeps it as text",
                    key.subject
                ));
            }
            let uuid = if uuid.contains([',', '"', '\n']) { quoted(uuid) } else { uuid.clone() };
            table.extend([&uuid, ",", &cells(key, target.versions[key].id), "\n"]);
        }
        files::replace(&self.path, &table)?;
        Ok(notes)
    }
}

/// Returns the CSV cells of a row after the UUID: id, subject and version.
fn cells(key: &VersionKey, id: u32) -> String {
    let name = key.subject.to_string();
    let apostrophe = if is_computed(&name) { "'" } else { "" };
    format!("{id},{},{}", quoted(&[apostrophe, &name].concat()), key.number)
}

fn quoted(cell: &str) -> String {
    format!("\"{}\"", cell.replace('"', "\"\""))
}

/// Adds to `rows`, which pair Glue's UUIDs with versions, each row of an earlier id table whose version the target
/// still has. Returns a warning that names the other rows, if there are any.
///
/// Kafka records keep their UUID even if this import leaves their schema out, or Glue has deleted it.
fn add_earlier_rows(
    rows: &mut Vec<(String, VersionKey)>,
    earlier_rows: Vec<IdRow>,
    target: &Inventory,
) -> Option<String> {
    // A spreadsheet may drop the apostrophe.
    let without_apostrophe = |subject: &str| subject.trim_start_matches('\'').trim().to_owned();
    let mut keys_by_subject_and_id = HashMap::<_, Vec<_>>::new();
    for (key, version) in &target.versions {
        keys_by_subject_and_id.entry((without_apostrophe(&key.subject.to_string()), version.id)).or_default().push(key);
    }

    let mut listed_uuids: HashSet<_> = rows.iter().map(|(uuid, _)| uuid.to_ascii_lowercase()).collect();
    let mut lost_rows = Vec::new();
    for row in earlier_rows {
        if !listed_uuids.insert(row.uuid.to_ascii_lowercase()) {
            continue;
        }

        // Several versions of a subject can have one id. Prefer the version that the row names.
        let keys = keys_by_subject_and_id.get(&(without_apostrophe(&row.subject), row.id)).into_iter().flatten();
        match keys.max_by_key(|key| Some(key.number) == row.version) {
            Some(&key) => rows.push((row.uuid, key.clone())),
            None => lost_rows.push(format!("{} (id {} of {})", row.uuid, row.id, row.subject)),
        }
    }

    if lost_rows.is_empty() {
        return None;
    }
    Some(format!(
        "warning: {} rows leave the id table, since the target lacks their versions: {}",
        lost_rows.len(),
        lost_rows.join(", ")
    ))
}

/// Returns whether a spreadsheet would read a cell as a formula, a number or a date, even in quotation marks.
fn is_computed(cell: &str) -> bool {
    let is_numeric = cell.contains(|one: char| one.is_ascii_digit())
        && cell.chars().all(|one| one.is_ascii_digit() || ".,:/-+$%eE".contains(one))
        && !cell.starts_with(['e', 'E']);
    is_numeric || cell.starts_with(['=', '+', '-', '@', '\t', '\r'])
}
