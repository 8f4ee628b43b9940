//! Drafts: schemas that wait for approval.

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::{avro, or_avro};
use crate::{Metadata, RuleSet, SchemaReference, Text};
use serde::{Deserialize, Serialize};

/// A schema that waits for approval. Only the read of one draft has the members from `references` on.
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
    /// The principal that created it; absent if the caller was anonymous.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub created_by: Option<Text<'a>>,
    /// When it was created, in milliseconds since 1970; absent in the response that creates it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ts: Option<u64>,
    /// The schemas it refers to, with -1 replaced by a number.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'a>>,
    /// The metadata, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Metadata<'a>>,
    /// The rules, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet<'a>>,
    /// The schema text as it was posted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema: Option<Text<'a>>,
}
