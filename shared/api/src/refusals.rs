//! The recent registrations and lookups that a registry has refused.

use crate::{ErrorCode, SchemaReference, SchemaString};
use serde::{Deserialize, Serialize};

/// The recent refusals of a subject.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Refusals {
    /// Whether refusals are kept in the table. Otherwise these are only those of the process that has responded.
    pub stored: bool,
    /// True if no other process serves these data, as over a folder.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub alone: bool,
    /// The 20 most recent, the newest first.
    pub refusals: Vec<RefusedRequest>,
}

/// Equal requests of one principal that were refused with one error.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedRequest {
    /// A hash that identifies this group of equal requests.
    pub id: String,
    /// `registration` or `lookup`.
    pub operation: String,
    /// The principal, or `anonymous`.
    pub principal: String,
    /// The error code of the response.
    pub error_code: u16,
    /// The message of the response, or the meaning of its code where the message may quote the request.
    pub message: String,
    /// How often it was refused at least. A process adds to the count in the table once a day.
    pub count: u64,
    /// When it was last counted, in milliseconds since 1970.
    pub ts: u64,
    /// Whether the request asked for normalization.
    pub normalize: bool,
    /// Whether the request had metadata or rules, which are never kept.
    pub had_metadata: bool,
    /// The schema language, if the text is kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema_type: Option<String>,
    /// The text; absent if permissions or a content rule of another type than `Lint` refused it, or if the request had more than 100 KB.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// The references of the text.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'static>>,
}

impl RefusedRequest {
    /// The schema of the request, if it is kept.
    pub fn schema(&self) -> Option<SchemaString<'static>> {
        let schema = self.schema.clone()?.into();
        let schema_type = self.schema_type.clone()?.into();
        Some(SchemaString { schema, schema_type, references: self.references.clone(), ..SchemaString::default() })
    }

    /// Whether the request was refused because its schema or its subject was not found.
    pub fn is_miss(&self) -> bool {
        matches!(ErrorCode::from_number(self.error_code), Some(ErrorCode::SchemaNotFound | ErrorCode::SubjectNotFound))
    }
}
