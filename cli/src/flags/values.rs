//! Small values that several commands take as arguments.

use crate::failure::{Exit, Failure};
use registrar_text::Comments;
use serde_json::Value;
use std::path::Path;

/// The largest file of a rule, a policy or a key. The server's own limits are lower.
const MAX_FILE_BYTES: u64 = 8 << 20;

/// Reads the name of a rule, key, context or topic. An empty one, as from an unset variable, would address the whole
/// collection.
pub(crate) fn name(text: &str) -> Result<String, &'static str> {
    if matches!(text, "" | "." | "..") { Err("not a name") } else { Ok(text.to_owned()) }
}

pub(crate) fn pair(text: &str) -> Result<(String, String), &'static str> {
    text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())).ok_or("not NAME=VALUE")
}

/// Reads a file, or stdin for `-`.
pub(crate) fn text_file(path: &Path, comments: Comments) -> Result<String, Failure> {
    let text = if path == Path::new("-") {
        registrar_text::read_from(std::io::stdin(), comments, MAX_FILE_BYTES)
    } else {
        registrar_text::read(path, comments, MAX_FILE_BYTES)
    };
    text.map_err(|error| format!("cannot read {}: {error}", path.display()).into())
}

pub(crate) fn json_object_file(path: &Path) -> Result<Value, Failure> {
    match serde_json::from_str(&text_file(path, Comments::None)?) {
        Ok(object @ Value::Object(_)) => Ok(object),
        Ok(_) => Err(Exit::Usage.because(format!("{} is not a JSON object", path.display()))),
        Err(error) => Err(Exit::Usage.because(format!("{} is not JSON: {error}", path.display()))),
    }
}

/// Leaves out the members that are null, which a registry may read as "remove".
pub(crate) fn without_nulls(mut body: Value) -> Value {
    if let Some(members) = body.as_object_mut() {
        members.retain(|_, value| !value.is_null());
    }
    body
}
