//! Reads the CSV file that maps the UUIDs of AWS Glue to schema ids, for `import` and `decode`, in any form that a
//! spreadsheet saves.

use registrar_codecs::infer::{GridRow, grid_with_headings};
use registrar_text::MAX_BYTES;
use registrar_transfer::{IdRow, SavedIdTable};
use std::collections::HashMap;
use std::path::Path;

/// The position of each known column in the table that maps Glue's UUIDs to schema ids.
struct Columns {
    uuid: usize,
    id: usize,
    subject: usize,
    version: Option<usize>,
}

impl Columns {
    fn find(headings: &[String]) -> Option<Self> {
        let position = |name| headings.iter().position(|heading| heading.eq_ignore_ascii_case(name));
        Some(Self {
            uuid: position("uuid")?,
            id: position("id")?,
            subject: position("subject")?,
            version: position("version"),
        })
    }

    fn contains(&self, index: usize) -> bool {
        [self.uuid, self.id, self.subject].contains(&index) || self.version == Some(index)
    }

    fn read(&self, GridRow { line, cells }: &GridRow) -> Result<IdRow, String> {
        let cell = |index: usize| cells.get(index).map_or("", String::as_str);
        if cell(self.uuid).is_empty() {
            return Err(format!("line {line} has no UUID"));
        }

        let id = cell(self.id);
        Ok(IdRow {
            line: *line,
            uuid: cell(self.uuid).to_owned(),
            id: id.parse().map_err(|_| format!("line {line} has {id:?} as its id, which must consist of digits"))?,
            subject: cell(self.subject).to_owned(),
            version: self.version.and_then(|index| cell(index).parse().ok()),
        })
    }
}

pub(crate) fn read(path: &Path) -> Result<SavedIdTable, String> {
    let text = registrar_text::read(path, MAX_BYTES).map_err(|error| error.to_string());
    text.and_then(|text| parse(&text)).map_err(|why| format!("{}: {why}", path.display()))
}

/// Parses the table that maps Glue's UUIDs to schema ids. Fails if one UUID has two ids.
fn parse(text: &str) -> Result<SavedIdTable, String> {
    const NO_HEADINGS: &str = "it lacks the headings uuid, id and subject, which the id table of an import has";
    let grid = grid_with_headings(text, |headings| Columns::find(headings).is_some()).ok_or(NO_HEADINGS)??;
    let columns = Columns::find(&grid.headings).ok_or(NO_HEADINGS)?;

    let mut table = SavedIdTable::default();
    let mut ids_by_uuid = HashMap::new();
    // Files that were joined repeat their headings.
    for row in grid.rows.iter().filter(|row| row.cells != grid.headings) {
        let entry = columns.read(row)?;
        if let Some(earlier_id) = ids_by_uuid.insert(entry.uuid.to_ascii_lowercase(), entry.id)
            && earlier_id != entry.id
        {
            return Err(format!(
                "line {} gives its UUID the id {}, and an earlier line {earlier_id}",
                row.line, entry.id
            ));
        }
        table.rows.push(entry);
    }

    // Record each further column that has a value or a heading, by that heading or else by its number.
    for cells in grid.rows.iter().map(|row| &row.cells).chain([&grid.headings]) {
        for (index, cell) in cells.iter().enumerate() {
            if columns.contains(index) || cell.is_empty() {
                continue;
            }
            table.added_columns.insert(match grid.headings.get(index) {
                Some(heading) if !heading.is_empty() => format!("{heading:?}"),
                _ => format!("number {}", index + 1),
            });
        }
    }
    Ok(table)
}
