//! Prints the registry's responses as tables or as JSON.

use crate::failure::Failure;
use crate::output::{Output, date_time, plain, table};
use registrar_text::in_words;
use serde::Serialize;
use serde_json::Value;

/// The JSON members of responses that hold a time in milliseconds since 1970.
const TIMES: [&str; 5] = ["ts", "time", "since", "createTs", "updateTs"];

pub(crate) fn to_json(response: &impl Serialize) -> Result<Value, Failure> {
    serde_json::to_value(response).map_err(|error| format!("cannot print the response: {error}").into())
}

impl Output {
    /// Prints a list as a table with a row for each element, or as JSON. Each of the `columns` is a heading and the
    /// JSON member that it shows. An empty list gets no headings.
    pub(crate) fn rows<const N: usize>(
        self,
        list: &[impl Serialize],
        columns: [(&str, &str); N],
    ) -> Result<(), Failure> {
        let json = to_json(&list)?;
        let row = |element: &Value| columns.map(|(_, name)| cell(name, &element[name]));
        let headings = (!list.is_empty()).then(|| columns.map(|(heading, _)| heading.to_owned()));
        let rows: Vec<_> = headings.into_iter().chain(json.as_array().into_iter().flatten().map(row)).collect();
        self.show(&json, &table(&rows))
    }

    /// Prints an object as a table of its members' names and values, without the member `schema`. With `--output json`,
    /// it prints the whole object.
    pub(crate) fn members(self, object: &impl Serialize) -> Result<(), Failure> {
        let json = to_json(object)?;
        self.show(&json, &self.members_table(&json))
    }

    pub(crate) fn members_table(self, object: &Value) -> String {
        let label = |name: &str| match name {
            _ if !self.is_for_person() => name.to_owned(),
            "ts" => "changed".to_owned(),
            _ => in_words(name).replace('_', " "),
        };
        let members = object.as_object().into_iter().flatten().filter(|(name, _)| *name != "schema");
        table(&members.map(|(name, value)| [plain(&label(name).into()), cell(name, value)]).collect::<Vec<_>>())
    }
}

fn cell(name: &str, value: &Value) -> String {
    if TIMES.contains(&name)
        && let Some(time) = value.as_u64().and_then(date_time)
    {
        return time;
    }
    plain(value)
}
