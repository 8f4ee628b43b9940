//! Parsers for small argument values that several commands take, such as names, pairs and JSON files.

use crate::failure::{Exit, Failure};
use serde_json::Value;
use std::path::Path;

/// The most bytes that a command reads from a file with a content rule, a policy or a wrapped key. The server's own
/// limits are lower.
const MAX_FILE_BYTES: u64 = 8 << 20;

/// Validates an argument that names something such as a rule, key, context or topic. It refuses `.`, `..` and an empty
/// name, as from an unset variable, because in a URL they would address more than one item.
pub(crate) fn name(text: &str) -> Result<String, &'static str> {
    if matches!(text, "" | "." | "..") { Err("not a name") } else { Ok(text.to_owned()) }
}

pub(crate) fn pair(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())).ok_or("not NAME=VALUE")
}

/// Reads a text file of at most `MAX_FILE_BYTES`, or stdin for `-`.
pub(crate) fn text_file(path: &Path) -> Result<String, Failure> {
    let text = if path == Path::new("-") {
        registrar_text::read_from(std::io::stdin(), MAX_FILE_BYTES)
    } else {
        registrar_text::read(path, MAX_FILE_BYTES)
    };
    text.map_err(|error| format!("cannot read {}: {error}", path.display()).into())
}

pub(crate) fn json_object_file(path: &Path) -> Result<Value, Failure> {
    match serde_json::from_str(&text_file(path)?) {
        Ok(object @ Value::Object(_)) => Ok(object),
        Ok(_) => Err(Exit::Usage.because(format!("{} is not a JSON object", path.display()))),
        Err(error) => Err(Exit::Usage.because(format!("{} is not JSON: {error}", path.display()))),
    }
}

/// Removes the top-level members of a JSON object that are null, because a registry may read null as "remove this
/// value".
pub(crate) fn without_nulls(mut body: Value) -> Value {
    if let Some(members) = body.as_object_mut() {
        members.retain(|_, value| !value.is_null());
    }
    body
}
