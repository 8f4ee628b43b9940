//! The error types of the registry's operations. Their messages are in `error_text`, and their error codes in
//! `registrar-http`.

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
    /// The requested version does not exist, or is soft-deleted and the request does not ask for such versions.
    VersionNotFound(VersionSpec),
    /// No version has the schema, the metadata or the schema id that the request asks for.
    SchemaNotFound,
    /// No schema that the caller may read has this id or guid. Holds the id or guid as text.
    SchemaIdNotFound(String),
    /// A soft delete was requested for a subject whose versions are all soft-deleted already.
    SubjectSoftDeleted(Subject),
    /// A permanent delete was requested for a subject that still has live versions, which must be soft-deleted first.
    SubjectNotSoftDeleted(Subject),
    /// A soft delete was requested for a version that is soft-deleted already.
    VersionSoftDeleted(Subject, Version),
    /// A permanent delete was requested for a live version, which must be soft-deleted first.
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
    /// This version would become the latest, and has these encrypted fields as plain text. The list is empty if they cannot
    /// be named.
    EncryptionEnds(Version, Vec<String>),
    /// A change of a configuration would end the encryption of these fields or tags. The list is empty if they cannot be
    /// named.
    ConfigEndsEncryption(Vec<String>),
    /// The request's schema is invalid, for example because it does not parse.
    InvalidSchema(InvalidSchema),
    /// The version in the request is not a valid version number or `latest`. Holds the text that was given.
    InvalidVersion(String),
    /// The compatibility level in the request is not a known level.
    InvalidLevel,
    /// The mode in the request is unknown, or cannot be set there.
    InvalidMode(InvalidMode),
    /// The registry's state forbids the operation, for example because of the mode in force or an id that is taken.
    Denied(DeniedOperation),
    /// A schema refers to this version, so it cannot be deleted or cleared for an import.
    Referenced(Subject, Version),
    /// The name of the subject or context is not allowed, for example because it is reserved or too long.
    InvalidSubject(Subject),
    /// `REGISTRAR_STRICT_SUBJECT_NAMES` is on, and the name of the subject or its context breaks Kafka's rules for the
    /// characters and length of topic names.
    NameNotStrict(Subject),
    /// A draft cannot be made, found or approved, or a registration needs one.
    Draft(DraftError),
    /// The feed of changes cannot be read or switched.
    Feed(FeedError),
    /// A request about an exporter is refused.
    Exporter(crate::ExporterError),
    /// The request exceeds a limit, such as the size of a schema.
    OverLimit(Limit),
    /// The configuration is too large. Holds the limit in bytes.
    ConfigTooLarge(usize),
    /// The context does not exist.
    ContextNotFound(ContextName),
    /// The context cannot be deleted, because it has a live or soft-deleted version.
    ContextNotEmpty(ContextName),
    /// A context's description is too long. Holds the limit in bytes.
    DescriptionTooLong(usize),
    /// A rule set in the request is invalid, for example because two of its rules have one name.
    InvalidRuleSet(RuleSetError),
    /// A request about a content rule fails, or the schema breaks a content rule.
    ContentRule(crate::ContentRuleError),
    /// The request has both `ruleSet` and `rulesToMerge` or `rulesToRemove`.
    AmbiguousRuleSet,
    /// The requested subject is an alias, so nothing was done. Holds its target, for which the caller asks again with
    /// [`Registry::without_aliases`](crate::Registry::without_aliases).
    Aliased(Subject),
    /// The resource has none of the associations that the request wants to delete. Holds the resource's id.
    AssociationNotFound(String),
    /// The resource already has a different association of this type. Holds the type and the resource's name.
    AssociationExists(AssociationType, String),
    /// The subject has an association, so it cannot get a STRONG one, be deleted, or lose its last live version.
    SubjectAssociated(Subject),
    /// The subject has a STRONG association, so it cannot get another one.
    SubjectStronglyAssociated(Subject),
    /// The subject cannot get an association, because it has no live version and the request brings no schema.
    NoActiveVersion(Subject),
    /// A STRONG association cannot be made WEAK, or deleted without its subject. Holds its type and subject.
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
    /// The associations that a request has found belong to several resources, or to another one than it names.
    NotOneResource,
    /// An operation on a KEK or DEK fails.
    KeyRegistry(crate::KeyRegistryError),
    /// The caller lacks the permission for an action.
    Forbidden(Forbidden),
    /// No API key has the requested id.
    KeyNotFound,
    /// The access policy has changed since the revision (epoch) that the request names. Holds its current epoch.
    PolicyChanged(u64),
    /// A configuration or mode does not meet the request's `If-Match` or `If-None-Match` header.
    PreconditionFailed,
    /// A conditional write has found the subject with another mode, latest version or schema id than it expects.
    SubjectChanged(Subject),
    /// Wraps another error together with advice, a sentence on the cause that is appended to the error's message.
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

    /// Returns the error that `Advised` wraps, or this error itself if it is another variant.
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
    /// The schema and those that it refers to have more values than `max_values`. Values are estimated by counting
    /// brackets, braces and separators.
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
    /// The request's `schemaType` is not a known schema type. Holds the name that was given.
    UnknownType(String),
    /// The server does not accept new versions of this schema type, because `REGISTRAR_SCHEMA_TYPES` omits it.
    TypeSwitchedOff(registrar_model::SchemaType),
    /// The text does not parse or breaks a rule of its language, or one of its references is invalid or has no target.
    Unparsable {
        /// The parts of the request that the error message repeats if the schema is Avro.
        request: Box<RequestExcerpt>,
        /// What is wrong with the schema, such as the message of the parser.
        details: String,
    },
    /// The schema's tags cannot be changed as the request asks. Holds the reason.
    Tags(String),
    /// The text parses, but fails validation or cannot be normalized.
    Unsound {
        /// The parts of the request that the error message repeats.
        request: Box<RequestExcerpt>,
        /// The rule that the schema breaks, in words.
        details: String,
    },
    /// The schema's text is missing or blank, or becomes blank in its stored form.
    Empty,
    /// The request asks for a version number that is not the subject's next one.
    WrongVersion,
}

/// The parts of a request that the error message about an invalid schema repeats.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestExcerpt {
    /// The subject that the request names.
    pub subject: Subject,
    /// The version number that the request asks for, or 0 if it names none.
    pub version: i32,
    /// The schema id that the request asks for, if any.
    pub id: Option<SchemaId>,
    /// The request's schema, with its text as it was posted and not in canonical form.
    pub content: SchemaContent,
}

/// Why a mode cannot be set (error 42204).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvalidMode {
    /// The request names no mode, or an unknown one.
    Unknown,
    /// The mode FORWARD was requested somewhere other than at the global context, `:.__GLOBAL:`.
    ForwardNotGlobal,
}

/// Why the registry's state forbids an operation (error 42205; rest-api.md §5 "42205 texts").
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeniedOperation {
    /// The subject or context is in a read-only mode. `None` stands for the registry's top level.
    ReadOnly(Option<Subject>),
    /// An association cannot be changed, because a read-only mode is in force for its subject.
    ReadOnlyAssociation(Subject),
    /// A registration names an id, but the subject is not in IMPORT mode.
    NotImport(Subject),
    /// A registration names no id, but the subject's mode, such as IMPORT, needs one.
    NotReadWrite(Subject),
    /// An import names a schema id that another schema in the subject's context already has.
    OverwriteId(Subject, SchemaId),
    /// An import names the number of a soft-deleted version with another id, which records may still carry.
    OverwriteDeleted(Subject, Version, SchemaId),
    /// The context has no schema id left in the server's range, or would have none after a reservation. Ids are never
    /// reused, so importing the range's last id uses it up.
    IdsUsedUp(Subject, IdRange),
    /// A serializer that runs no rules asks for an id in this subject, and would write these fields as plain text. The list
    /// is empty if the caller may not read the subject.
    RulesNotRun(Subject, Vec<String>),
    /// A request names no context, and these two subjects of other contexts give different answers to it.
    AmbiguousContext(Box<[Subject; 2]>),
    /// IMPORT mode is requested for a scope that has live versions.
    ExistingSubjects,
    /// Modes cannot be changed, because `REGISTRAR_MODE_MUTABILITY` is off.
    ModeImmutable,
    /// The schema refers to this subject, which has a STRONG association and so must not be referred to.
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
