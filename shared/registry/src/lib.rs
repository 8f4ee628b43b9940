//! The operations of the schema registry, such as registering and fetching a schema: what each one reads, checks and
//! commits.
//!
//! Nothing here knows HTTP or builds a key. Every method is one operation that takes effect at one instant, or not at
//! all. An operation that another writer overtook starts again (`retry`). The design is `docs/internals/storage.md`.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod access;
mod alias;
mod associations;
mod audit_detail;
mod backup;
mod checking;
mod content_rules;
mod deleting;
mod drafts;
mod encryption;
mod error;
mod error_text;
mod exporters;
mod feed;
mod invalid_schema_message;
mod key_registry;
mod pending_response;
mod protocol;
mod reading;
mod registering;
mod registry;
mod request;
mod response;
mod response_cache;
mod retry;
mod scheduler;
mod schema;
mod server_settings;
mod settings;
mod states;
mod window;

pub use access::{Forbidden, HiddenId, Permissions, RestoredKey, Rotation};
pub use associations::{
    AssociatedSchema, AssociationFilter, AssociationGet, AssociationInfo, AssociationOp, AssociationRequest,
    ListedLifecycle, ResourceAssociation, ResourceAssociations, SubjectAssociations, check_batch_size,
};
pub use backup::{Authorship, InventoryPage, RestoredAttributes};
pub use content_rules::ContentRuleError;
pub use content_rules::RuleTrial;
pub use drafts::{DraftError, MAX_DRAFTS};
pub use error::{DeniedOperation, InvalidMode, InvalidSchema, Limit, RegistryError, RequestExcerpt};
pub use exporters::{
    Destinations, EXPORTER_TOKEN_URL, EXPORTER_URL, ExporterChange, ExporterError, ExporterRequest, HIDDEN,
    MAX_EXPORTERS,
};
pub use feed::WEBHOOK;
pub use key_registry::{
    DekChange, DekRequest, DekVersions, KekRequest, KekUpdate, KeyMaterial, KeyProvider, KeyRegistryError, KmsCall,
    KmsError, LocalKeyProvider, ShownDek, ShownKek,
};
pub use pending_response::{PendingResponse, ResponseCheck};
pub use protocol::expectation::{Expectation, ExpectedId};
pub use reading::{
    FoundVersion, Importer, ImporterCursor, ImporterPage, ImportersQuery, ImportingVersions, ListedOwners, OwnSettings,
    SchemaAddress, SearchQuery, SubjectDetails, UsedVersion, WholeSchema,
};
pub use reading::{PrincipalUsage, SchemaUse, UsingVersion};
pub use registering::{AssumedLive, PendingSchema, PendingWrites, Validation, ViolationLog};
pub use registrar_content_rules::{PRESETS, Preset, Violation};
pub use registry::Registry;
pub use request::{
    CheckOptions, ClientRules, IdQuery, LookupOptions, ReferenceRequest, RegisterOptions, RegisterPurpose,
    SchemaRequest, SchemasQuery, SubjectFilter, TagChanges, TagRequest, VersionFilter, VersionOptions,
};
pub use response::{
    CompatibilityResult, ContextDescription, ListedSchema, LossReport, Registered, SchemaById, VersionedSchema,
};
pub use response_cache::RecordedChecks;
pub use scheduler::{LIGHT_BYTES, MODERATE_BYTES, Scheduler};
pub use server_settings::{MAX_REFERENCES, Settings};
pub use settings::{ContextOverrides, Precondition, SettingStamp, SettingStates};
pub use states::{DisabledUse, StatedVersion, SubjectSummary};
pub use window::{Cursor, PageRequest, Paged};
