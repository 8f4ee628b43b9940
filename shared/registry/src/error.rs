//! Errors of operations. `error_text` has their sentences, and one table in `http` their codes.

use crate::{DisabledUse, DraftError, Forbidden};
use registrar_formats::Exceeded;
use registrar_model::{
    AssociationType, ContextName, IdRange, RuleSetError, SchemaContent, SchemaId, Subject, Version, VersionSpec,
};
use registrar_store::{FeedError, StoreError};

/// Why an operation fails.
#[derive(Debug)]
pub enum RegistryError {
    /// The subject has no version, or only soft-deleted ones that the request does not ask for. It is also the error
    /// for deleting a configuration or a mode that is not set.
    SubjectNotFound(Subject),
    /// The subject exists, the version does not.
    VersionNotFound(VersionSpec),
    /// No version has the content, metadata or id asked for.
    SchemaNotFound,
    /// No schema that the caller may read has this id or guid. Holds the id or guid as text.
    SchemaIdNotFound(String),
    /// Soft delete of a subject without live versions.
    SubjectSoftDeleted(Subject),
    /// Permanent delete of a subject with live versions.
    SubjectNotSoftDeleted(Subject),
    /// Soft delete of a soft-deleted version.
    VersionSoftDeleted(Subject, Version),
    /// Permanent delete of a live version.
    VersionNotSoftDeleted(Subject, Version),
    /// The request needs a version that is disabled: by its number, by its content, or as the latest one.
    Disabled(DisabledUse),
    /// A new schema refers to this disabled version.
    TargetDisabled(Subject, Version),
    /// This subject or context has no configuration of its own.
    ConfigNotSet(Subject),
    /// This subject or context has no mode of its own.
    ModeNotSet(Subject),
    /// The schema is incompatible with earlier versions of the subject. Holds the messages of the check, in order.
    Incompatible(Subject, Vec<String>),
    /// The schema cannot be registered or looked up.
    InvalidSchema(InvalidSchema),
    /// The text is not a version.
    InvalidVersion(String),
    /// The text is not a compatibility level.
    InvalidLevel,
    /// A mode that cannot be set.
    InvalidMode(InvalidMode),
    /// The registry's state forbids the operation, for example because of the mode in force or an id that is taken.
    Denied(DeniedOperation),
    /// A schema refers to this version, so it cannot be deleted or cleared for an import.
    Referenced(Subject, Version),
    /// Nothing may be stored under this name.
    InvalidSubject(Subject),
    /// The settings allow no new version under this name.
    NameNotStrict(Subject),
    /// A draft cannot be made, found or approved, or a registration needs one.
    Draft(DraftError),
    /// The feed of changes cannot be read or switched.
    Feed(FeedError),
    /// A call about an exporter is refused.
    Exporter(crate::ExporterError),
    /// The request exceeds a limit, such as the size of a schema.
    OverLimit(Limit),
    /// A configuration of more than this many bytes.
    ConfigTooLarge(usize),
    /// No such context.
    ContextNotFound(ContextName),
    /// The context holds a version, live or soft-deleted.
    ContextNotEmpty(ContextName),
    /// A description of more than this many bytes.
    DescriptionTooLong(usize),
    /// A rule set in the request is invalid, for example because two of its rules have one name.
    InvalidRuleSet(RuleSetError),
    /// A call about a content rule fails, or the schema breaks one.
    ContentRule(crate::ContentRuleError),
    /// The request has both `ruleSet` and `rulesToMerge` or `rulesToRemove`.
    AmbiguousRuleSet,
    /// The requested subject is an alias, so nothing was done. Holds its target, for which the caller asks again with
    /// [`Registry::without_aliases`](crate::Registry::without_aliases).
    Aliased(Subject),
    /// The resource has none of the associations to delete; its id.
    AssociationNotFound(String),
    /// The resource already has a different association of this type. Holds the type and the resource's name.
    AssociationExists(AssociationType, String),
    /// The subject has an association, so it cannot get a STRONG one, be deleted, or lose its last live version.
    SubjectAssociated(Subject),
    /// The subject has a STRONG association, so it cannot get another one.
    SubjectStronglyAssociated(Subject),
    /// An association with a subject that has no live version.
    NoActiveVersion(Subject),
    /// The association cannot be changed, or deleted without its subject.
    AssociationFrozen(AssociationType, Subject),
    /// Schemas refer to the subject, so it cannot get a STRONG association or be deleted.
    SubjectReferenced(Subject),
    /// A schema that came with an association is incompatible with earlier versions. Holds the check's messages.
    IncompatibleAssociation(Vec<String>),
    /// A request to change associations is invalid, or contradicts the existing associations.
    InvalidAssociation {
        /// The JSON name of the request's invalid member.
        property: &'static str,
        /// What is wrong with the member, in words.
        detail: String,
    },
    /// The associations found are of several resources, or not of the one that the request names.
    NotOneResource,
    /// An operation on a KEK or DEK fails.
    KeyRegistry(crate::KeyRegistryError),
    /// The caller may not do this.
    Forbidden(Forbidden),
    /// No key has this id.
    KeyNotFound,
    /// The access policy has changed since the revision (epoch) that the request names. Holds its current epoch.
    PolicyChanged(u64),
    /// A configuration or mode is not in the state that the request names.
    PreconditionFailed,
    /// A subject is not as a conditional write expects.
    SubjectChanged(Subject),
    /// Another error, with a sentence on its cause for the end of its message.
    Advised(Box<Self>, String),
    /// The table could not be read or written.
    Store(StoreError),
}

impl RegistryError {
    pub(crate) fn with_advice(self, advice: Option<String>) -> Self {
        match advice {
            Some(advice) => Self::Advised(self.into(), advice),
            None => self,
        }
    }

    /// The error without its advice.
    pub fn plain(&self) -> &Self {
        if let Self::Advised(error, _) = self { error } else { self }
    }
}

/// A limit that a request exceeds, with the limit's value. Most are fields of [`Settings`](crate::Settings).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// The schema has more bytes than `max_schema_bytes`.
    SchemaBytes(usize),
    /// The schema has more references than `max_references`.
    References(usize),
    /// The schema refers to more subjects with version −1 than this fixed limit.
    LatestReferences(usize),
    /// The subject names in the schema's references have more bytes than this fixed limit.
    TargetBytes(usize),
    /// The schema reaches more schemas through its references than `max_reference_closure`.
    ReferenceClosure(usize),
    /// The referenced schemas together have more bytes than `max_referenced_bytes`.
    ReferencedBytes(usize),
    /// The schema is nested more deeply than `max_nesting`.
    Nesting(usize),
    /// The schema and those that it refers to have more values than `max_values`.
    Values(usize),
    /// The compatibility check needs more work, counted in steps, than `max_check_steps` allows.
    CheckSteps(u64),
    /// The compatibility check would have to remember more pairs of types than this fixed limit.
    CheckPairs(usize),
    /// The schemas of one page of a list have more bytes than `max_answer_bytes`.
    AnswerBytes(usize),
    /// The response to a write would have more bytes than the transport can send. No setting changes this limit.
    PendingBytes(usize),
}

/// Why a schema is invalid (all 42201; rest-api.md §5 "42201 texts").
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InvalidSchema {
    /// No such schema type.
    UnknownType(String),
    /// A type that this server does not accept for new versions.
    TypeSwitchedOff(registrar_model::SchemaType),
    /// The text does not parse or breaks a rule of its language, or one of its references is invalid or has no target.
    Unparsable {
        /// The request, which the message for Avro repeats.
        request: Box<RequestExcerpt>,
        /// What is wrong with the schema, such as the message of the parser.
        details: String,
    },
    /// Tags that cannot be changed as asked; the reason.
    Tags(String),
    /// The text parses, but fails validation or cannot be normalized.
    Unsound {
        /// The request, which the message repeats.
        request: Box<RequestExcerpt>,
        /// The rule, in words.
        details: String,
    },
    /// The schema's text is missing or blank, or becomes blank in its stored form.
    Empty,
    /// An explicit version that is not the next.
    WrongVersion,
}

/// The part of a request that a message about an unparsable schema repeats.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestExcerpt {
    /// The subject.
    pub subject: Subject,
    /// The version asked for, 0 for none.
    pub version: i32,
    /// The id asked for.
    pub id: Option<SchemaId>,
    /// Type, text as posted, references, metadata, rules.
    pub content: SchemaContent,
}

/// Which mode cannot be set (42204).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvalidMode {
    /// The text is not a mode.
    Unknown,
    /// FORWARD anywhere but at `:.__GLOBAL:`.
    ForwardNotGlobal,
}

/// The operation that is not permitted (42205; rest-api.md §5 "42205 texts").
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeniedOperation {
    /// The scope is read-only; `None` is the top level.
    ReadOnly(Option<Subject>),
    /// The scope of an association's subject is read-only.
    ReadOnlyAssociation(Subject),
    /// A registration names an id, but the subject is not in IMPORT mode.
    NotImport(Subject),
    /// A registration names no id, but the subject's mode, such as IMPORT, needs one.
    NotReadWrite(Subject),
    /// The id is taken by another content.
    OverwriteId(Subject, SchemaId),
    /// The context has no schema id left in the server's range, or would have none after a reservation. Ids are never
    /// reused, so importing the range's last id uses it up.
    IdsUsedUp(Subject, IdRange),
    /// IMPORT mode is requested for a scope that has live versions.
    ExistingSubjects,
    /// Mode changes are switched off.
    ModeImmutable,
    /// A reference to a subject with a STRONG association.
    StronglyAssociated(Subject),
}

impl From<StoreError> for RegistryError {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl From<Limit> for RegistryError {
    fn from(limit: Limit) -> Self {
        Self::OverLimit(limit)
    }
}

impl From<Exceeded> for RegistryError {
    fn from(what: Exceeded) -> Self {
        Self::OverLimit(match what {
            Exceeded::Steps(limit) => Limit::CheckSteps(limit),
            Exceeded::Pairs(limit) => Limit::CheckPairs(limit),
        })
    }
}

impl From<InvalidSchema> for RegistryError {
    fn from(error: InvalidSchema) -> Self {
        Self::InvalidSchema(error)
    }
}

impl From<DeniedOperation> for RegistryError {
    fn from(error: DeniedOperation) -> Self {
        Self::Denied(error)
    }
}
