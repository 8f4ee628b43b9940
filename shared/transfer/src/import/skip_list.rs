//! Parses the list of names in `--skip-file`, as editors, spreadsheets and `registrar subjects` write it.

use super::mapping::Mapping;
use crate::files::{self, at};
use registrar_model::NamePattern;
use std::path::Path;

pub(super) fn read(path: &Path) -> Result<Vec<NamePattern>, String> {
    let text = files::read(path)?;
    if let Ok(names) = serde_json::from_str::<Vec<String>>(&text) {
        return names.iter().map(|name| Mapping::pattern(name).map_err(at(path))).collect();
    }
    let names = text.lines().zip(1..).filter_map(|(line, number)| Some((name_in(line)?, number)));
    names
        .map(|(name, number)| Mapping::pattern(name).map_err(|why| at(path)(format!("line {number}: {why}"))))
        .collect()
}

/// Returns the name on a line of the file, if any, without a `#` comment. A name in quotation marks keeps its blanks
/// and its `#`.
fn name_in(line: &str) -> Option<&str> {
    let line = line.trim();
    if let Some((name, _)) = line.strip_prefix('"').and_then(|rest| rest.split_once('"')) {
        return Some(name).filter(|name| !name.is_empty());
    }
    let is_comment = |at: &usize| *at == 0 || line[..*at].ends_with([' ', '\t']);
    let end = line.match_indices('#').map(|(at, _)| at).find(is_comment).unwrap_or(line.len());
    Some(line[..end].trim_end()).filter(|name| !name.is_empty())
}
