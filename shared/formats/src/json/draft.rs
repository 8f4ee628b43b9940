//! Determines which draft of JSON Schema a document uses. Only `$schema` at the top of a document decides
//! (json-diff-rules.md §0).

use super::parsing::tolerance::Tolerance;
use crate::SchemaError;
use crate::json_text::{JsonKind, Value};

/// A draft of JSON Schema. It decides which keywords apply, and whether the parser for drafts 4 to 7 reads a schema or
/// the one for later drafts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Draft {
    Draft4,
    Draft6,
    /// Draft 7, which also applies to schemas without a known `$schema`.
    Draft7,
    /// The drafts 2019-09 and 2020-12. Both are read by the rules of 2020-12.
    Draft2019On,
}

impl Draft {
    /// Returns the draft that a schema names in its `$schema`, or draft 7 if it names no known one.
    pub(crate) fn of(root: Value<'_>, tolerance: Tolerance) -> Result<Self, SchemaError> {
        if tolerance == Tolerance::Tolerant && root.get("$schema").is_some_and(names_no_draft_exactly) {
            return Ok(Self::Draft7);
        }
        let named = named(root).map_err(|what| SchemaError::new(format!("#/$schema: {what}")))?;
        Ok(named.and_then(Self::from_uri).unwrap_or(Self::Draft7))
    }

    /// The draft of a document that a schema of this draft refers to; the error is the problem with its `$schema`.
    ///
    /// A draft from 2019-09 on applies to all referenced documents. Under drafts 4 to 7, a document may name any of
    /// those drafts, and otherwise takes that of the schema that refers to it. Under draft 4, naming any draft
    /// outside 4 to 7 is an error.
    pub(crate) fn of_referenced(self, root: Value<'_>) -> Result<Self, String> {
        if self == Self::Draft2019On {
            return Ok(self);
        }
        let Some(uri) = named(root)? else {
            return Ok(self);
        };
        match Self::from_uri(uri).filter(|draft| *draft != Self::Draft2019On) {
            Some(draft) => Ok(draft),
            None if self == Self::Draft4 => Err(format!("no draft that draft-04 can refer to: {uri}")),
            None => Ok(self),
        }
    }

    fn from_uri(uri: &str) -> Option<Self> {
        let path = without_scheme(uri)?;
        match path.strip_suffix('#').unwrap_or(path) {
            "json-schema.org/draft/2019-09/schema" | "json-schema.org/draft/2020-12/schema" => Some(Self::Draft2019On),
            // The older ones may be followed by any text.
            _ if path.starts_with("json-schema.org/draft-04/schema") => Some(Self::Draft4),
            _ if path.starts_with("json-schema.org/schema") => Some(Self::Draft4),
            _ if path.starts_with("json-schema.org/draft-06/schema") => Some(Self::Draft6),
            _ if path.starts_with("json-schema.org/draft-07/schema") => Some(Self::Draft7),
            _ => None,
        }
    }

    /// Whether `uri`, with or without an empty fragment, is the meta-schema of a draft.
    pub(crate) fn is_known(uri: &str) -> bool {
        let uri = uri.strip_suffix('#').unwrap_or(uri);
        [Self::Draft4, Self::Draft2019On].iter().any(|draft| draft.knows_meta_schema(uri))
    }

    /// Returns the keyword that gives a schema its URI: `id` in draft 4, and `$id` in later drafts.
    pub(crate) fn id_keyword(self) -> &'static str {
        if self == Self::Draft4 { "id" } else { "$id" }
    }

    /// Whether `uri`, which has no fragment, names a built-in meta-schema that a schema of this draft may refer to.
    ///
    /// Drafts from 2019-09 on cannot refer to that of draft 4, and drafts 4 to 7 cannot refer to those from 2019-09 on.
    pub(crate) fn knows_meta_schema(self, uri: &str) -> bool {
        match without_scheme(uri) {
            Some("json-schema.org/draft-04/schema") => self != Self::Draft2019On,
            Some("json-schema.org/draft-06/schema" | "json-schema.org/draft-07/schema") => true,
            Some("json-schema.org/draft/2019-09/schema" | "json-schema.org/draft/2020-12/schema") => {
                self == Self::Draft2019On
            }
            _ => false,
        }
    }
}

/// Returns the URI in the `$schema` of `root`, or `None` if that keyword is absent. It fails if the value is no string.
fn named(root: Value<'_>) -> Result<Option<&str>, String> {
    root.get("$schema").map(|schema| schema.as_str().ok_or_else(|| "expected a string".to_owned())).transpose()
}

fn without_scheme(uri: &str) -> Option<&str> {
    uri.strip_prefix("http://").or_else(|| uri.strip_prefix("https://"))
}

/// Whether the value of `$schema` is null, or a string that is not exactly the URI of a known meta-schema. A trailing
/// `#` is ignored.
fn names_no_draft_exactly(uri: Value<'_>) -> bool {
    let Some(uri) = uri.as_str() else { return uri.kind() == JsonKind::Null };
    !Draft::is_known(uri) && without_scheme(uri.strip_suffix('#').unwrap_or(uri)) != Some("json-schema.org/schema")
}
