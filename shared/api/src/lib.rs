//! The response types and error codes of the REST API, each declared once.
//!
//! The server writes these types, the client reads them, and the OpenAPI document and the error reference are derived
//! from them. A type has the name of its OpenAPI schema, its doc comments are the descriptions there, and the order of
//! its fields is the order on the wire.
//!
//! The server borrows texts; a reader gets `Schema<'static>`, which owns them. Other registries answer with fewer or
//! more members, so reading ignores unknown ones and needs only those without which an answer means nothing. For the
//! same reason, constants such as the schema type are texts, which `registrar-model` parses.

mod access;
mod association;
mod backup;
mod catalog;
mod changes;
mod config;
mod content;
mod content_rules;
mod drafts;
mod entries;
mod error;
mod error_code;
mod exporters;
mod key_registry;
mod messages;
mod nullable;
mod read;
mod refusals;
mod schema;
mod search;
mod server;
mod states;
mod subject_lists;
mod usage;
mod write;

#[cfg(feature = "schemars")]
pub mod describe;
#[cfg(feature = "schemars")]
mod error_reference;

pub use access::{AuditEvent, Explanation, Key, Policy};
pub use association::{Association, AssociationBatchResponse, AssociationInfo, AssociationResponse, AssociationResult};
pub use backup::{HashedKey, Inventory, MAX_RESERVED_CONTEXTS, Overrides, ReservedIds, VersionHistory};
pub use changes::{Change, ChangeData, Changes, DeadLetter, FeedSwitch, Webhook};
pub use config::{Config, ConfigUpdateRequest, Mode, ModeUpdateRequest};
pub use content::{Metadata, Rule, RuleSet, SchemaEntity, SchemaReference, SchemaTags};
pub use content_rules::{ContentRule, RuleTrial, Validation, Violation};
pub use drafts::Draft;
pub use entries::Entries;
pub use error::{ErrorBody, ErrorDetail};
pub use error_code::ErrorCode;
pub use exporters::{Exporter, ExporterResponse, ExporterStatus};
pub use key_registry::{Dek, Kek};
pub use messages::{DecodedMessage, EncodedMessage, ExactJson, InferredSchema};
pub use nullable::or_null;
pub use read::{Declared, declared};
pub use refusals::{Refusals, RefusedRequest};
pub use schema::{
    CompatibilityCheckResponse, ContextId, ExtendedSchema, RegisterSchemaResponse, Schema, SchemaString, SubjectVersion,
};
pub use search::{FoundVersion, SearchMatch};
pub use server::{
    Clusters, Context, Empty, Health, SchemaRegistryDeployment, SchemaRegistryServerVersion, Scope, ServerClusterId,
    Stats,
};
pub use states::{SubjectSummary, VersionState};
pub use subject_lists::{Importer, SubjectDetails};
pub use usage::{
    PrincipalUsage, SchemaUse, SchemaUser, SubjectUsage, UNCOUNTED_HEADER, UNCOUNTED_USAGE, UsingVersion, VersionUsage,
};
pub use write::to_json;

/// A string in a response: borrowed when the server writes it, owned when a client reads it.
pub type Text<'a> = std::borrow::Cow<'a, str>;
