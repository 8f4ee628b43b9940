//! The JSON types for the registrations and lookups that a registry has recently refused.

use crate::{ErrorCode, SchemaReference, SchemaString};
use serde::{Deserialize, Serialize};

/// The registrations and lookups under one subject, or under all, that the registry has recently refused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "they are independent members of a response")]
pub struct Refusals {
    /// Whether refused requests are stored in the table. If not, the list has only those that the responding process
    /// has seen.
    pub stored: bool,
    /// True if the responding process is the registry's only server, as it is for a data folder.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub alone: bool,
    /// True if the list has only the caller's own requests.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own: bool,
    /// True if a list for all subjects leaves out some, because there are too many.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub partial: bool,
    /// The most recently refused requests, the newest first: 20 for one subject, and 1,000 for all.
    pub refusals: Vec<RefusedRequest>,
}

/// Equal requests of one principal that were refused with one error.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedRequest {
    /// A hash that identifies this group of equal requests.
    pub id: String,
    /// The subject of the request. Only the list for all subjects has it, and that list has no schemas.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The kind of request that was refused: `registration`, `lookup`, or `fetch` for a schema id that is hidden from
    /// the principal. Only administrators see the last kind.
    pub operation: String,
    /// The principal that sent the request, or `anonymous`.
    pub principal: String,
    /// The error code of the response.
    pub error_code: u16,
    /// The message of the response, or the meaning of its code where the message may quote the request.
    pub message: String,
    /// A lower bound of how often the request was refused. A process adds its own count to the stored one only once a
    /// day.
    pub count: u64,
    /// When a refusal of this request was last counted, in milliseconds since 1970.
    pub ts: u64,
    /// Whether the request asked for normalization.
    pub normalize: bool,
    /// Whether the request had metadata or rules, which are never recorded. It is false if the schema text is not
    /// recorded either.
    pub had_metadata: bool,
    /// The language of the refused schema; absent if the schema text is not recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema_type: Option<String>,
    /// The schema text of the request. It is recorded only if the request had at most 100 KB, and the schema was not
    /// found, was invalid or incompatible, or broke only content rules of the type `Lint`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// The references of the refused schema, if its text is recorded.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<SchemaReference<'static>>,
}

impl RefusedRequest {
    /// The `operation` of a request for a schema id that is hidden from its principal.
    pub const FETCH: &'static str = "fetch";

    /// Whether the request has asked for a hidden schema id, and so has sent no schema.
    pub fn is_fetch(&self) -> bool {
        self.operation == Self::FETCH
    }

    /// Returns the schema of the refused request, or `None` if the registry has not recorded its text.
    pub fn schema(&self) -> Option<SchemaString<'static>> {
        let schema = self.schema.clone()?.into();
        let schema_type = self.schema_type.clone()?.into();
        Some(SchemaString { schema, schema_type, references: self.references.clone(), ..SchemaString::default() })
    }

    /// Whether a registration or lookup was refused because its schema or its subject was not found.
    pub fn is_miss(&self) -> bool {
        !self.is_fetch()
            && matches!(
                ErrorCode::from_number(self.error_code),
                Some(ErrorCode::SchemaNotFound | ErrorCode::SubjectNotFound)
            )
    }
}
