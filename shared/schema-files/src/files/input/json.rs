//! Helpers that read and write JSON without changing the order of its members or the digits of its numbers.

use crate::files::invalid::InvalidText;
use registrar_explain::shape::LENIENT_JSON;
use registrar_formats::json_text::{Json, write_string};

/// Parses JSON as leniently as Avro does, which allows comments and non-finite numbers.
pub(crate) fn read(text: &str) -> Result<Json, InvalidText> {
    Json::parse(text, LENIENT_JSON).map_err(|error| InvalidText::at_line(error.line(), error.what()))
}

pub(crate) fn quoted(text: &str) -> String {
    let mut json = String::new();
    write_string(text, &mut json);
    json
}

pub(crate) fn list(items: impl IntoIterator<Item = String>) -> String {
    format!("[{}]", Vec::from_iter(items).join(","))
}

pub(crate) fn object(members: impl IntoIterator<Item = (impl AsRef<str>, String)>) -> String {
    let members: Vec<_> = members.into_iter().map(|(name, json)| format!("{}:{json}", quoted(name.as_ref()))).collect();
    format!("{{{}}}", members.join(","))
}
