//! The response types of the registry's operations, independent of HTTP. `registrar-http` decides the order of their
//! JSON members.

use crate::ResourceAssociation;
use registrar_formats::TaggedEntity;
use registrar_model::{ContextName, DatedState, Guid, SchemaContent, SchemaId, Subject, Version};

/// A version of a subject (rest-api.md §3.2). `content.text` is rendered as the request asked for.
#[derive(Clone, Debug)]
pub struct VersionedSchema {
    /// The subject that the version belongs to.
    pub subject: Subject,
    /// The version number within the subject.
    pub version: Version,
    /// The schema id within the subject's context.
    pub id: SchemaId,
    /// The hash that identifies the schema in all contexts. The request's `format` does not change it.
    pub guid: Guid,
    /// The schema's type, text, references, metadata and rules.
    pub content: SchemaContent,
    /// When the version was written, in milliseconds since the epoch. It is `None` if the response was built from the
    /// request's schema, and not from the stored version.
    pub ts: Option<u64>,
    /// When the version was first registered, if it has been written again since, as by a soft delete.
    pub create_ts: Option<u64>,
    /// Whether the version is soft-deleted. It is `None` if the response was built from the request, without a read.
    pub deleted: Option<bool>,
    /// Whether the version is enabled, deprecated or disabled.
    pub state: DatedState,
    /// The schema's fields and records that have one of the tags that the request lists in `findTags`.
    pub tagged: Vec<TaggedEntity>,
    /// The principal that registered the version, if that is known.
    pub created_by: Option<Box<str>>,
    /// The note of a deprecated or disabled version. A lookup that does not read the version lacks it.
    pub state_note: Option<Box<str>>,
}

/// The response to a registration (rest-api.md §3.8).
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "as `VersionedSchema`")]
pub struct Registered {
    pub id: SchemaId,
    pub version: Version,
    pub guid: Guid,
    pub content: SchemaContent,
    pub ts: Option<u64>,
    /// When the version was first registered, if it has been written again since, as by a soft delete.
    pub create_ts: Option<u64>,
    pub deleted: Option<bool>,
    pub state: DatedState,
    /// Whether this request has created the version or, in a dry run, would have. A dry run assigns no id, so for a
    /// schema that has none yet, `id` is the highest possible id.
    pub is_new: bool,
    /// The messages of content rules that only warn, including those that `force` has lowered from errors.
    pub warnings: Vec<String>,
    /// The data that the new version loses or misreads, although it is compatible.
    pub losses: Option<Box<LossReport>>,
}

/// The data that is lost or misread between a new version and an earlier one, although the two are compatible.
#[derive(Clone, Debug, Default)]
pub struct LossReport {
    /// How many data losses were found. Zero means that the search could not be completed.
    pub count: usize,
    /// A sentence for each of the first data losses, with its field and how both versions read it.
    pub sentences: Vec<String>,
    /// Whether the caller may read the earlier version, which the sentences quote.
    pub is_readable: bool,
}

/// One entry of the list of schemas, `GET /schemas` (rest-api.md §3.2 "List-schemas items").
#[derive(Clone, Debug)]
pub struct ListedSchema {
    /// The listed version with its schema.
    pub schema: VersionedSchema,
    /// The subjects that are aliases of the listed schema's subject, if the request asks for aliases.
    pub aliases: Vec<Subject>,
    /// The associations of the listed schema's subject that match the request's filter. It is empty without such a
    /// filter.
    pub associations: Vec<ResourceAssociation>,
}

/// A schema by id or guid (rest-api.md §3.3).
#[derive(Clone, Debug)]
pub struct SchemaById {
    /// A subject that has the schema. It is `None` if the schema was fetched by guid, or if no subject was found that
    /// the caller may read.
    pub subject: Option<Subject>,
    /// The schema's version number in `subject`.
    pub version: Option<Version>,
    /// The hash that identifies the schema in all contexts.
    pub guid: Guid,
    /// The schema's type, text, references, metadata and rules.
    pub content: SchemaContent,
    /// The highest id of the context, if the request asks for it and the caller may learn it.
    pub max_id: Option<SchemaId>,
    /// When the version that was found for the schema was written, in milliseconds since the epoch.
    pub ts: Option<u64>,
    /// When the version was first registered, if it has been written again since, as by a soft delete.
    pub create_ts: Option<u64>,
    /// Whether the version that was found for the schema is soft-deleted.
    pub deleted: Option<bool>,
    /// The state of the version that the response names; enabled if the response names no version.
    pub state: DatedState,
    /// The schema's fields and records that have one of the tags that the request lists in `findTags`.
    pub tagged: Vec<TaggedEntity>,
}

/// A context and its description.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContextDescription {
    /// The name of the context.
    pub name: ContextName,
    /// The description, as a client gave it.
    pub description: Option<String>,
}

/// The response of a compatibility check (rest-api.md §3.10).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompatibilityResult {
    /// Whether the schema is compatible with the compared versions, and passes the content rules.
    pub is_compatible: bool,
    /// The reasons why the schema is incompatible. They are always filled in, but clients see them only if they ask.
    pub messages: Vec<String>,
    /// One sentence that says how to change the incompatible schema so that it would be accepted, if the settings ask
    /// for advice and a fix is known.
    pub advice: Option<String>,
}
