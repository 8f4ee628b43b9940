//! The location of a JSON value in a schema or one of its references, with its base URI.

use std::sync::Arc;

use super::tolerance::Tolerance;
use super::uri;
use crate::json::draft::Draft;
use crate::json_text::Value;

/// The location of a JSON value in a schema or one of its references, with the base URI for a `$ref` written there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SchemaLocation {
    pub(crate) document: usize,
    pub(crate) value: u32,
    pub(crate) base: Arc<str>,
}

/// Returns the base URI for the references within `value`, which is its id resolved against the enclosing base URI
/// `around`. Without an id that is a string, the result is `around`. An invalid id is an error under the strict rules,
/// and is ignored under the tolerant ones.
///
/// Except under the strict rules of drafts 4 to 7, an id with which `around` already ends changes nothing.
pub(crate) fn base_within(
    draft: Draft,
    tolerance: Tolerance,
    around: &Arc<str>,
    value: Value<'_>,
) -> Result<Arc<str>, String> {
    let Some(id) = value.get(draft.id_keyword()).and_then(Value::as_str) else {
        return Ok(Arc::clone(around));
    };

    if tolerance == Tolerance::Tolerant {
        // An id changes nothing if the base ends with it already, or if it is no URI.
        return Ok(match uri::resolve_checked(around, id) {
            Ok(resolved) if !around.ends_with(id) => Arc::from(resolved),
            _ => Arc::clone(around),
        });
    }

    if draft != Draft::Draft2019On {
        return uri::resolve_checked(around, id).map(Arc::from);
    }
    // To the newer drafts, an id at the end of the base is resolved already.
    if around.ends_with(id) { Ok(Arc::clone(around)) } else { uri::extend(around, id).map(Arc::from) }
}
