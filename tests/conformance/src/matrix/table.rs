//! The file `access.json`: calls with their verdicts, written by hand from `docs/security/authorization.md`.

use crate::Result;
use crate::exchange::{Reply, Request};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

const ROLES: [&str; 4] = ["viewer", "developer", "operator", "administrator"];

/// The whole file.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Table {
    /// What the placeholders of routes stand for. `{n}` is a new number for each preparation.
    words: BTreeMap<String, String>,
    /// The patterns of each group of four columns, with a name. The columns of a group are the roles.
    groups: Vec<(String, Vec<String>)>,
    /// Calls of an administrator that prepare a row, by name.
    pub(super) preparations: BTreeMap<String, Call>,
    pub(super) rows: Vec<Row>,
}

/// Method and path with a space between, and the body.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Call {
    pub(super) call: String,
    pub(super) body: Option<Value>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Row {
    /// A letter of [`Row::verdict`] for each of [`Table::columns`]. Spaces are ignored.
    verdicts: String,
    pub(super) call: String,
    pub(super) body: Option<Value>,
    /// Names of preparations.
    #[serde(default)]
    pub(super) given: Vec<String>,
    /// A part of the answer that only a permitted caller gets.
    pub(super) shows: Option<String>,
    /// For a write, a path whose answer it changes.
    pub(super) changes: Option<String>,
}

/// A caller.
pub(super) struct Column {
    pub(super) name: String,
    /// Its roles; `None` if it has no credentials.
    pub(super) roles: Option<Vec<String>>,
}

impl Table {
    pub(super) fn load() -> Result<Self> {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("access.json");
        let text = std::fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?;
        serde_json::from_str(&text).map_err(|error| format!("{}: {error}", path.display()))
    }

    /// Returns the routes without a row, and the rows with a wrong number of verdicts.
    pub(super) fn problems(&self) -> Vec<String> {
        let routes = registrar_http::ROUTES.iter().map(|route| format!("{} {}", route.method, route.pattern));
        let has_row = |route: &str| self.rows.iter().any(|row| row.call.split('?').next() == Some(route));
        let missing = routes.filter(|route| !has_row(route)).map(|route| format!("{route} has no row"));
        let columns = self.columns().len();
        let uneven = self.rows.iter().filter(|row| row.verdicts().count() != columns);
        missing.chain(uneven.map(|row| format!("{} needs {columns} verdicts", row.call))).collect()
    }

    /// Returns the roles of each group, then a caller without a role, then a caller without credentials.
    pub(super) fn columns(&self) -> Vec<Column> {
        let of_group = |(group, patterns): &(String, Vec<String>)| {
            ROLES.map(|role| Column {
                name: format!("{role}-of-{group}"),
                roles: Some(patterns.iter().map(|pattern| format!("{role}{pattern}")).collect()),
            })
        };
        let others = [("no-role", Some(Vec::new())), ("no-credentials", None)];
        let others = others.map(|(name, roles)| Column { name: name.to_owned(), roles });
        self.groups.iter().flat_map(of_group).chain(others).collect()
    }

    pub(super) fn fill(&self, text: &str, number: usize) -> String {
        let text = self.words.iter().fold(text.to_owned(), |text, (word, value)| text.replace(word, value));
        text.replace("{n}", &format!("{number:04}"))
    }

    pub(super) fn request(&self, call: &str, body: Option<&Value>, number: usize) -> Request {
        let (method, path) = call.split_once(' ').unwrap_or_default();
        Request::new(method, &self.fill(path, number), body.map(|body| self.fill(&body.to_string(), number)))
    }
}

impl Row {
    pub(super) fn verdicts(&self) -> impl Iterator<Item = char> {
        self.verdicts.chars().filter(|letter| *letter != ' ')
    }

    /// Returns `Y` for permitted, `-` for denied, `h` for hidden in a success, `m` for missing, `u` for unauthorized.
    pub(super) fn verdict(reply: &Reply, shows: Option<&str>) -> char {
        let text = reply.text();
        let has_code = |code: &str| text.contains(&format!("\"error_code\":{code}"));
        match reply.status {
            403 | 207 if has_code("40301,") => '-',
            207 if has_code("") => '?',
            200..300 if shows.is_none_or(|part| text.contains(part)) => 'Y',
            200..300 => 'h',
            404 if !has_code("404,") => 'm',
            401 if has_code("401,") && !reply.header("www-authenticate").is_empty() => 'u',
            _ => '?',
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_route_needs_a_row() {
        let mut table = Table::load().unwrap();
        assert_eq!(table.problems(), [""; 0]);
        table.rows.retain(|row| row.call != "GET /x/keys");
        assert_eq!(table.problems(), ["GET /x/keys has no row"]);
    }
}
