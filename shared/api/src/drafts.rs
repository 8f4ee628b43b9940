//! The JSON type for a draft, which is a schema that waits for approval.

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::{avro, or_avro};
use crate::{Metadata, RuleSet, SchemaReference, Text};
use serde::{Deserialize, Serialize};

/// A schema that waits for approval. The schema text, references, metadata and rules are present only in the response
/// for a single draft that is read by its number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Draft<'a> {
    /// The subject, with its context unless that is the default one.
    pub subject: Text<'a>,
    /// The number of the draft in its subject. It is never given again.
    #[cfg_attr(feature = "schemars", schemars(with = "u32", range(min = 1)))]
    pub draft: u64,
    /// The schema language.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// The principal that created the draft; absent if that caller was anonymous.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub created_by: Option<Text<'a>>,
    /// When the draft was created, in milliseconds since 1970; absent in the response to its creation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
    /// The draft's references to other schemas. A version of -1 (latest) is replaced by the number that it meant.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'a>>,
    /// The metadata of the draft's schema, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Metadata<'a>>,
    /// The data contract rules of the draft's schema, if it has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet<'a>>,
    /// The schema text as it was posted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema: Option<Text<'a>>,
}
