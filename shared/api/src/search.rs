//! The JSON types for the results of a schema search.

use crate::Text;
#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::{avro, or_avro};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// A version that matches all terms of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct FoundVersion<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The number of the version.
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: u32,
    /// The schema id.
    pub id: u32,
    /// The language of the schema, such as `AVRO`.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// `true` if the version is soft-deleted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deleted: bool,
    /// The option `owner` of the configuration in force. Without it, the values of the metadata properties `owner` and
    /// `owner_…` that are not sensitive.
    #[serde(default, skip_serializing_if = "<[_]>::is_empty")]
    pub owners: Cow<'a, [String]>,
    /// How many types and fields match the search; 0 if only the subject, an owner or the namespace does.
    #[serde(default)]
    #[cfg_attr(feature = "schemars", schemars(with = "u32"))]
    pub match_count: usize,
    /// The first types and fields that match, at most 20.
    #[serde(default)]
    pub matches: Vec<SearchMatch<'a>>,
    /// `true` if it is unknown whether the version matches, as when the caller may not read one of its imports. Only a
    /// search with `imports=true` lists such versions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unjudged: bool,
}

/// A named type or a field of a schema that matches a search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct SearchMatch<'a> {
    /// `field` for a field, `record` for a named type.
    #[cfg_attr(feature = "schemars", schemars(extend("enum" = ["field", "record"])))]
    pub kind: Text<'a>,
    /// The full name of the type or field, such as `shop.Order.email`, or `$.address.street` in a JSON Schema.
    pub path: Text<'a>,
    /// How many earlier fields of the schema have the same path, in other branches of a JSON Schema; absent if none has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namesakes: Option<usize>,
    /// The tags that the schema's text or metadata give the type or field.
    #[serde(default)]
    pub tags: Cow<'a, [String]>,
}

impl FoundVersion<'_> {
    /// Returns the sort key of this search result. A result comes first if a word of `query` is exactly its subject or
    /// the name of a matching type or field. Within each group, results without a matching type or field come last.
    pub fn rank(&self, query: &str) -> (bool, bool) {
        let is_asked = |name: &str| query.split([' ', ':']).any(|word| word.eq_ignore_ascii_case(name));
        let is_exact =
            is_asked(&self.subject) || self.matches.iter().filter_map(|one| one.path.rsplit('.').next()).any(is_asked);
        (!is_exact, self.matches.is_empty())
    }
}
