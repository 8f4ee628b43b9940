//! The messages of the registry's errors, most of which Confluent defines (rest-api.md §5). A message about a limit
//! ends with the name of that limit's setting.

use crate::invalid_schema_message::invalid_schema;
use crate::{DeniedOperation, DisabledUse, Forbidden, InvalidMode, InvalidSchema, Limit, RegistryError};
use registrar_model::{ContextName, IdRange, MAX_STRICT_NAME, Subject, Version};
use std::fmt;

const INVALID_LEVEL: &str = "Invalid compatibility level. Valid values are none, backward, forward, full, \
                             backward_transitive, forward_transitive, and full_transitive";

const NOT_ONE_RESOURCE: &str =
    "All associations must have the same resourceName, resourceNamespace, resourceId, and resourceType.";

impl fmt::Display for RegistryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SubjectNotFound(subject) => write!(f, "Subject '{subject}' not found."),
            Self::VersionNotFound(version) => write!(f, "Version {version} not found."),
            Self::SchemaNotFound => f.write_str("Schema not found"),
            Self::SchemaIdNotFound(id) => write!(f, "Schema {id} not found"),
            Self::SubjectSoftDeleted(subject) => {
                write!(f, "Subject '{subject}' was soft deleted.Set permanent=true to delete permanently")
            }
            Self::SubjectNotSoftDeleted(subject) => {
                write!(f, "Subject '{subject}' was not deleted first before being permanently deleted")
            }
            Self::VersionSoftDeleted(subject, version) => write!(
                f,
                "Subject '{subject}' Version {version} was soft deleted.Set permanent=true to delete permanently"
            ),
            Self::VersionNotSoftDeleted(subject, version) => write!(
                f,
                "Subject '{subject}' Version {version} was not deleted first before being permanently deleted"
            ),
            Self::Disabled(how) => how.fmt(f),
            Self::TargetDisabled(subject, version) => write!(
                f,
                "The schema refers to version {version} of subject '{subject}', which is disabled; refer to another version"
            ),
            Self::ConfigNotSet(subject) => {
                write!(f, "Subject '{subject}' does not have subject-level compatibility configured")
            }
            Self::ModeNotSet(subject) => write!(f, "Subject '{subject}' does not have subject-level mode configured"),
            Self::Incompatible(subject, messages) => f.write_str(&incompatible(subject, messages)),
            Self::EncryptionEnds(version, fields) => f.write_str(&encryption_ends(*version, fields)),
            Self::ConfigEndsEncryption(parts) => f.write_str(&config_ends_encryption(parts)),
            Self::InvalidSchema(reason) => reason.fmt(f),
            Self::InvalidVersion(text) => write!(
                f,
                "The specified version '{text}' is not a valid version id. Allowed values are between [1, 2^31-1] \
                 and the string \"latest\""
            ),
            Self::InvalidLevel => f.write_str(INVALID_LEVEL),
            Self::InvalidMode(reason) => f.write_str(invalid_mode(*reason)),
            Self::Denied(reason) => f.write_str(&denied(reason)),
            Self::Referenced(subject, version) => write!(
                f,
                "One or more references exist to the schema \
                 {{magic=1,keytype=SCHEMA,subject={subject},version={version}}}."
            ),
            Self::InvalidSubject(subject) => write!(f, "The specified subject '{subject}' is not a valid."),
            Self::NameNotStrict(subject) => write!(
                f,
                "The name of subject '{subject}' and of its context must each have 1 to {MAX_STRICT_NAME} of the characters \
         a-z, A-Z, 0-9, '.', '_' and '-' (REGISTRAR_STRICT_SUBJECT_NAMES)"
            ),
            Self::Draft(error) => error.fmt(f),
            Self::Feed(error) => error.fmt(f),
            Self::Exporter(error) => error.fmt(f),
            Self::OverLimit(limit) => limit.fmt(f),
            Self::ConfigTooLarge(limit) => write!(f, "The configuration is larger than the limit of {limit} bytes"),
            Self::ContextNotFound(context) => write!(f, "There is no context {}", context.qualified()),
            Self::ContextNotEmpty(context) => {
                write!(f, "The specified context '{}' is not empty.", context.qualified())
            }
            Self::DescriptionTooLong(limit) => write!(f, "The description is longer than the limit of {limit} bytes"),
            Self::InvalidRuleSet(reason) => reason.fmt(f),
            Self::ContentRule(error) => error.fmt(f),
            Self::AmbiguousRuleSet => {
                f.write_str("ruleSet should be omitted if specifying rulesToMerge or rulesToRemove")
            }
            Self::Aliased(subject) => write!(f, "an alias of {subject} was not followed"),
            Self::AssociationNotFound(id) => write!(f, "Association for '{id}' not found."),
            Self::AssociationExists(of, name) => {
                write!(f, "An association of type '{}' already exists for resource '{name}'", of.name())
            }
            Self::SubjectAssociated(subject) => write!(f, "An association already exists for subject '{subject}'"),
            Self::SubjectStronglyAssociated(subject) => {
                write!(f, "A strong association already exists for subject '{subject}'")
            }
            Self::NoActiveVersion(subject) => {
                write!(f, "No active (non-deleted) version exists for subject '{subject}'")
            }
            Self::AssociationFrozen(of, subject) => {
                write!(f, "The association of type  '{}' is frozen for subject '{subject}'", of.name())
            }
            Self::SubjectReferenced(subject) => write!(f, "One or more references exist to the schema {subject}."),
            Self::IncompatibleAssociation(messages) => f.write_str(&details(messages)),
            Self::InvalidAssociation { property, detail } => {
                write!(f, "The association specified an invalid value for property: '{property}', detail: {detail}")
            }
            Self::NotOneResource => f.write_str(NOT_ONE_RESOURCE),
            Self::KeyRegistry(error) => error.fmt(f),
            Self::Forbidden(what) => f.write_str(&forbidden(what)),
            Self::KeyNotFound => f.write_str("There is no such API key"),
            Self::PolicyChanged(epoch) => write!(f, "The policy has epoch {epoch}; read it again"),
            Self::SubjectChanged(subject) => {
                write!(f, "Another writer has changed the mode or the versions of subject '{subject}'")
            }
            Self::PreconditionFailed => {
                f.write_str("The setting is not as If-Match or If-None-Match demands; read it again")
            }
            Self::Advised(error, advice) => write!(f, "{error}. {advice}"),
            Self::Store(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for RegistryError {}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SchemaBytes(bytes) => write!(
                f,
                "Register operation failed because schema is too large: more than {bytes} bytes \
                 (REGISTRAR_MAX_SCHEMA_BYTES)"
            ),
            Self::Values(values) => write!(
                f,
                "Register operation failed because schema is too large: more than {values} values, those of \
                 referenced schemas included (REGISTRAR_MAX_VALUES)"
            ),
            Self::ReferencedBytes(bytes) => write!(
                f,
                "The schemas that a schema refers to may have at most {bytes} bytes in total \
                 (REGISTRAR_MAX_REFERENCED_BYTES)"
            ),
            Self::References(count) => {
                write!(f, "A schema may have at most {count} references (REGISTRAR_MAX_REFERENCES)")
            }
            Self::LatestReferences(count) => write!(
                f,
                "A schema may refer to at most {count} subjects with version -1; name the versions of the others"
            ),
            Self::TargetBytes(bytes) => {
                write!(f, "The subjects in the references of a schema may have at most {bytes} bytes")
            }
            Self::ReferenceClosure(count) => write!(
                f,
                "A schema may reach at most {count} schemas through its references (REGISTRAR_MAX_REFERENCE_CLOSURE)"
            ),
            Self::Nesting(levels) => {
                write!(f, "A schema may be nested at most {levels} levels deep (REGISTRAR_MAX_NESTING)")
            }
            Self::CheckSteps(steps) => {
                write!(f, "The compatibility check takes more than {steps} steps (REGISTRAR_MAX_CHECK_STEPS)")
            }
            Self::CheckPairs(pairs) => {
                write!(f, "The compatibility check has to remember more than {pairs} pairs of types")
            }
            Self::PendingBytes(bytes) => write!(f, "The response would be longer than {bytes} bytes"),
            Self::AnswerBytes(bytes) => write!(
                f,
                "The schemas of this page have more than {bytes} bytes; ask for fewer with the parameter limit \
                 (REGISTRAR_MAX_ANSWER_BYTES)"
            ),
        }
    }
}

impl fmt::Display for DisabledUse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Version(subject, version) => write!(f, "Version {version} of subject '{subject}' is disabled"),
            Self::Content(subject, version) => write!(
                f,
                "The schema equals version {version} of subject '{subject}', which is disabled; enable that version"
            ),
            Self::All(subject) => write!(f, "Subject '{subject}' has no latest version: all its versions are disabled"),
        }
    }
}

impl fmt::Display for InvalidSchema {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&invalid_schema(self))
    }
}

/// Joins messages as Java prints a list: `[first, second]`.
fn details(messages: &[String]) -> String {
    format!("[{}]", messages.join(", "))
}

fn encryption_ends(version: Version, fields: &[String]) -> String {
    format!(
        "ENCRYPTION_ENDS: version {version} would be the latest, with which producers write {} as plain text; if that is \
         intended, repeat the request with allowPlain=true",
        some_fields(fields)
    )
}

fn config_ends_encryption(parts: &[String]) -> String {
    format!(
        "ENCRYPTION_ENDS: this change of the configuration ends the encryption of {}, so producers would write plain text; \
         if that is intended, repeat the request with allowPlain=true",
        some_fields(parts)
    )
}

fn some_fields(fields: &[String]) -> String {
    match fields {
        [] => "a sensitive field".to_owned(),
        [only] => only.clone(),
        [first, others @ ..] => format!("{first} and {} more", others.len()),
    }
}

fn incompatible(subject: &Subject, messages: &[String]) -> String {
    let details = details(messages);
    format!(
        "Schema being registered is incompatible with an earlier schema for subject \"{subject}\", details: {details}"
    )
}

fn forbidden(Forbidden { action, resource, grants, own_context }: &Forbidden) -> String {
    let action = action.name();
    let denial = match (resource, &grants[..]) {
        (Some(resource), []) => format!("User is denied operation {action} on {resource}"),
        (Some(resource), [only]) => {
            format!("User is denied operation {action} on {resource}; it needs the grant {only}")
        }
        (Some(resource), [full, lesser, ..]) => format!(
            "User is denied operation {action} on {resource}; it needs the grant {full}, or {lesser} to use a schema that is there already"
        ),
        (None, _) => format!("User is denied operation {action} on a subject that the request reaches"),
    };
    let Some(context) = own_context else { return denial };
    let context = context.as_str();
    format!(
        "{denial}. The user may do this in the context :{context}:, so the registry URL may only lack /contexts/{context}"
    )
}

fn invalid_mode(reason: InvalidMode) -> &'static str {
    match reason {
        InvalidMode::Unknown => "Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.",
        InvalidMode::ForwardNotGlobal => "Forward mode only supported on global level",
    }
}

/// Returns the message for an operation that is not permitted.
fn denied(reason: &DeniedOperation) -> String {
    let not_in_mode = |subject: &Subject, mode: &str| {
        format!("Subject {subject} in context {} is not in {mode} mode", subject.context().qualified())
    };
    match reason {
        DeniedOperation::ReadOnly(subject) => {
            let name = subject.as_ref().map_or_else(|| "null".to_owned(), ToString::to_string);
            let context = subject.as_ref().map(Subject::context).map(ContextName::qualified).unwrap_or_default();
            format!("Subject {name} in context {context} is in read-only mode")
        }
        DeniedOperation::ReadOnlyAssociation(subject) => {
            format!("Subject {} in context {} is in read-only mode", subject.name(), subject.context().as_str())
        }
        DeniedOperation::RulesNotRun(subject, fields) => format!(
            "{subject} encrypts {}, which this serializer would write as plain text, because it runs no rules after it has \
             registered or looked up its own schema; set auto.register.schemas=false and use.latest.version=true. A script \
             that only registers can send the ruleSet",
            some_fields(fields)
        ),
        DeniedOperation::AmbiguousContext(subjects) => format!(
            "The request names no context, and {} and {} have different schemas for it; end the registry's URL with \
             /contexts/NAME, or name the context in REGISTRAR_SEARCHED_CONTEXTS",
            subjects[0], subjects[1]
        ),
        DeniedOperation::NotImport(subject) => not_in_mode(subject, "import"),
        DeniedOperation::NotReadWrite(subject) => not_in_mode(subject, "read-write"),
        DeniedOperation::OverwriteId(subject, id) => {
            let context = subject.context().qualified();
            format!("Overwrite new schema with id {id} in context {context} is not permitted.")
        }
        DeniedOperation::OverwriteDeleted(subject, version, id) => format!(
            "Version {version} of {subject} is soft-deleted, and records may still carry its id {id}; to replace it, delete it \
             permanently first"
        ),
        DeniedOperation::IdsUsedUp(subject, range) if *range == IdRange::ALL => {
            format!("No schema ids are left in context {}", subject.context().as_str())
        }
        DeniedOperation::IdsUsedUp(subject, range) => {
            format!("No schema ids of the range {range} are left in context {}", subject.context().as_str())
        }
        DeniedOperation::ExistingSubjects => "Cannot import since found existing subjects".to_owned(),
        DeniedOperation::ModeImmutable => "Mode changes are not allowed".to_owned(),
        DeniedOperation::StronglyAssociated(subject) => {
            format!("Subject '{subject}' has a strong association and cannot be referenced")
        }
    }
}
