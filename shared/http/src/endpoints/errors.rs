//! Maps every failure of a request to its HTTP status, `error_code` and message (rest-api.md §5).

use super::changes::errors as changes;
use super::content_rules::errors as content_rules;
use super::drafts::errors as drafts;
use super::exporters::errors as exporters;
use super::key_registry::errors as key_registry;
use super::states::errors as states;
use crate::protocol::error_response::ErrorResponse;
use crate::protocol::operation_id;
use crate::protocol::request_error::RequestError;
use crate::protocol::response_limit::not_written;
use crate::service::route::Route;
use registrar_api::{ErrorCode, ErrorDetail};
use registrar_registry::{KeyRegistryError, Limit, RegistryError};
use registrar_store::{FeedError, RefusalCause, StoreError};

/// Converts a request's failure into its error response, with the error code and the message. `route` is the request's
/// route, if one was found.
pub(crate) fn refusal(failure: RequestError, route: Option<&Route>, legacy_conflict_code: bool) -> ErrorResponse {
    use ErrorCode as Code;
    match failure {
        RequestError::Registry(
            error @ (RegistryError::Incompatible(..) | RegistryError::IncompatibleAssociation(_)),
        ) if legacy_conflict_code => ErrorResponse::new(Code::LegacyIncompatible, error.to_string()),
        RequestError::Registry(RegistryError::Advised(error, advice)) => {
            let plain = refusal(RequestError::Registry(*error), route, legacy_conflict_code);
            ErrorResponse { message: format!("{}. {advice}", plain.message), ..plain }
        }
        RequestError::Registry(error) => registry_error_response(&error, route),
        RequestError::OtherOrigin(origin) => {
            let message = format!(
                "A web page of another origin ({origin}) may only read; to allow more, add its origin to \
                 REGISTRAR_ALLOWED_ORIGINS"
            );
            ErrorResponse::new(Code::OtherOrigin, message)
        }
        RequestError::NoCredentials | RequestError::Unauthenticated(_) | RequestError::InvalidClaims(_) => {
            ErrorResponse::new(Code::Unauthorized, "Unauthorized")
        }
        RequestError::Open => ErrorResponse::new(Code::Forbidden, ErrorDetail::AccessOff.message()),
        RequestError::OverRate(limit) => ErrorResponse::new(
            Code::TooManyRequests,
            format!("A principal may send {limit} requests a second; try again (REGISTRAR_REQUESTS_PER_SECOND)"),
        ),
        RequestError::TooManyPasswords => {
            ErrorResponse::new(Code::TooManyRequests, "Too many passwords were sent; try again")
        }
        RequestError::Unavailable(_) => ErrorResponse::new(Code::Unavailable, "HTTP 503 Service Unavailable"),
        RequestError::NotFound => ErrorResponse::new(Code::NotFound, "HTTP 404 Not Found"),
        RequestError::MethodNotAllowed => ErrorResponse::new(Code::MethodNotAllowed, "HTTP 405 Method Not Allowed"),
        RequestError::NotAcceptable => ErrorResponse::new(Code::NotAcceptable, "HTTP 406 Not Acceptable"),
        RequestError::UnsupportedMediaType => {
            ErrorResponse::new(Code::UnsupportedMediaType, "HTTP 415 Unsupported Media Type")
        }
        RequestError::BadRequest(message) => ErrorResponse::new(Code::BadRequest, message),
        RequestError::InvalidState => ErrorResponse::new(Code::InvalidState, states::INVALID_STATE),
        RequestError::NoCodecs => ErrorResponse::new(Code::NotFound, ErrorDetail::CodecsOff.message()),
        RequestError::NoSearch => ErrorResponse::new(Code::NotFound, ErrorDetail::SearchOff.message()),
        RequestError::WaitEnded(query) => {
            ErrorResponse::internal(&format!("a held request did not start again with {query}"))
        }
        RequestError::NoFeedOfReplica => ErrorResponse::new(Code::FeedOff, changes::OF_REPLICA),
        RequestError::NoUsage => ErrorResponse::new(Code::NotFound, ErrorDetail::UsageOff.message()),
        RequestError::Replica => ErrorResponse::new(
            Code::Denied,
            "This registry is a read-only replica; send changes to the region that writes",
        ),
        RequestError::MissingBody(argument) => {
            ErrorResponse::new(Code::MissingBody, format!("{argument} must not be null (was null)"))
        }
        RequestError::BodyTooLarge(limit) => {
            let message =
                format!("The request body is longer than the limit of {limit} bytes (REGISTRAR_MAX_BODY_BYTES)");
            ErrorResponse::new(Code::BodyTooLarge, message)
        }
        RequestError::BodyTooFull(limit) => {
            let message = format!("The request body has more than {limit} values (REGISTRAR_MAX_VALUES)");
            ErrorResponse::new(Code::BodyTooLarge, message)
        }
        RequestError::BodyTooDeep(limit) => {
            let message = format!("The request body is nested more than {limit} levels deep (REGISTRAR_MAX_NESTING)");
            ErrorResponse::new(Code::BadRequest, message)
        }
        RequestError::TooManyRequests(limit) => {
            let message = format!(
                "Other requests hold nearly all of the {limit} bytes for bodies and responses; try again \
                 (REGISTRAR_MAX_BYTES_IN_FLIGHT)"
            );
            ErrorResponse::new(Code::TooManyRequests, message)
        }
        RequestError::BodyTimeout(seconds) => {
            let message = format!(
                "HTTP 408 Request Timeout: the request body took more than {seconds} s (REGISTRAR_BODY_SECONDS)"
            );
            ErrorResponse::new(Code::BodyTimeout, message)
        }
        RequestError::Overloaded(advice) => ErrorResponse::logged(
            Code::Unavailable,
            "The server is overloaded, and has not begun the request; try again",
            advice,
        ),
        RequestError::Overdue { seconds, may_have_written: true } => ErrorResponse::new(
            Code::Unavailable,
            format!(
                "The request was given up after {seconds} s (REGISTRAR_WORK_SECONDS); a change may have taken effect"
            ),
        ),
        RequestError::Overdue { seconds, .. } => ErrorResponse::new(
            Code::Unavailable,
            format!("The request was given up after {seconds} s (REGISTRAR_WORK_SECONDS); try again"),
        ),
        RequestError::Internal(detail) => ErrorResponse::internal(&detail),
    }
}

/// Returns the error response for a failed operation of the registry. For most errors it only chooses the error code,
/// and the message is the error's own text.
fn registry_error_response(error: &RegistryError, route: Option<&Route>) -> ErrorResponse {
    use ErrorCode as Code;
    use RegistryError as Error;
    let code = match error {
        Error::Advised(error, _) => return registry_error_response(error, route),
        Error::Store(error) | Error::Feed(FeedError::Store(error)) => return store_error_response(error, route),
        Error::Aliased(_) => return ErrorResponse::internal(&error.to_string()),
        // Clients tell these two from an unknown route by their messages.
        Error::ContextNotFound(context) => {
            return ErrorResponse::new(Code::NotFound, ErrorDetail::ContextNotFound(&context.qualified()).message());
        }
        Error::KeyNotFound => return ErrorResponse::new(Code::NotFound, ErrorDetail::KeyNotFound.message()),
        Error::OverLimit(Limit::PendingBytes(bytes)) => {
            return ErrorResponse::new(Code::SchemaTooLarge, not_written(*bytes));
        }
        // The words of a KMS go to the log only: they name roles and accounts.
        Error::KeyRegistry(error @ (KeyRegistryError::KmsDenied(_, why) | KeyRegistryError::KmsFailed(_, why))) => {
            return ErrorResponse::logged(key_registry::code(error), error.to_string(), why);
        }
        Error::KeyRegistry(error) => key_registry::code(error),
        Error::ContentRule(error) => content_rules::code(error),
        Error::Draft(error) => drafts::code(error),
        Error::Exporter(error) => exporters::code(error),
        Error::Feed(error) => changes::code(error),
        Error::Disabled(how) => states::code(how),
        Error::OverLimit(limit) => code_of_limit(*limit),
        Error::SubjectNotFound(..) => Code::SubjectNotFound,
        Error::VersionNotFound(..) => Code::VersionNotFound,
        Error::SchemaNotFound | Error::SchemaIdNotFound(..) => Code::SchemaNotFound,
        Error::SubjectSoftDeleted(..) => Code::SubjectSoftDeleted,
        Error::SubjectNotSoftDeleted(..) => Code::SubjectNotSoftDeleted,
        Error::VersionSoftDeleted(..) => Code::VersionSoftDeleted,
        Error::VersionNotSoftDeleted(..) => Code::VersionNotSoftDeleted,
        Error::TargetDisabled(..) => Code::Disabled,
        Error::ConfigNotSet(..) => Code::ConfigNotSet,
        Error::ModeNotSet(..) => Code::ModeNotSet,
        Error::Incompatible(..)
        | Error::IncompatibleAssociation(..)
        | Error::EncryptionEnds(..)
        | Error::ConfigEndsEncryption(_) => Code::Incompatible,
        Error::InvalidSchema(..) => Code::InvalidSchema,
        Error::InvalidVersion(..) => Code::InvalidVersion,
        Error::InvalidLevel => Code::InvalidLevel,
        Error::InvalidMode(..) => Code::InvalidMode,
        Error::Denied(..) => Code::Denied,
        Error::Referenced(..) | Error::SubjectReferenced(..) => Code::Referenced,
        Error::InvalidSubject(..) | Error::NameNotStrict(..) => Code::InvalidSubject,
        Error::ConfigTooLarge(..) | Error::DescriptionTooLong(..) => Code::SchemaTooLarge,
        Error::ContextNotEmpty(..) => Code::ContextNotEmpty,
        Error::InvalidRuleSet(..) | Error::AmbiguousRuleSet => Code::InvalidRuleSet,
        Error::AssociationNotFound(..) => Code::AssociationNotFound,
        Error::AssociationExists(..) => Code::AssociationExists,
        Error::SubjectAssociated(..) => Code::SubjectAssociated,
        Error::SubjectStronglyAssociated(..) => Code::SubjectStronglyAssociated,
        Error::NoActiveVersion(..) => Code::NoActiveVersion,
        Error::AssociationFrozen(..) => Code::AssociationFrozen,
        Error::InvalidAssociation { .. } => Code::InvalidAssociation,
        Error::NotOneResource => Code::Internal,
        Error::Forbidden(..) => Code::Forbidden,
        Error::PolicyChanged(..) => Code::PolicyChanged,
        Error::SubjectChanged(..) | Error::PreconditionFailed => Code::PreconditionFailed,
    };
    ErrorResponse::new(code, error.to_string())
}

/// Returns the error response for a failure of the store. It tells the client whether a write may have taken effect.
/// The cause goes only to the log, unless the operator has to act, as for a missing encryption key or damaged data.
fn store_error_response(error: &StoreError, route: Option<&Route>) -> ErrorResponse {
    let detail = error.to_string();
    let activity_message =
        || format!("Error while {}", route.map_or("answering the request", |route| route.about.activity));
    match error {
        StoreError::Exhausted(_) | StoreError::OutcomeUnknown(_) => {
            let (code, message) = match route.and_then(|route| route.timeout) {
                Some(message) => (ErrorCode::Timeout, message.to_owned()),
                None => (ErrorCode::Store, activity_message()),
            };
            let is_unknown = matches!(error, StoreError::OutcomeUnknown(_));
            let message = if is_unknown { format!("{message}; it may have taken effect") } else { message };
            ErrorResponse::logged(code, message, &detail)
        }
        StoreError::Unavailable { table, is_outcome_unknown, cause } => {
            // The cause is for the log only.
            let without_cause =
                StoreError::Unavailable { table: table.clone(), is_outcome_unknown: false, cause: None };
            let failed = format!("{}: {without_cause}", activity_message());
            let message = match route.map(|route| route.about.id) {
                _ if !is_outcome_unknown => format!("{failed}; try again"),
                Some(operation_id::DELETE_VERSION) => {
                    format!("{failed}; it may have taken effect, and is safe to repeat with the version's number")
                }
                _ => format!("{failed}; it may have taken effect, and is safe to repeat"),
            };
            ErrorResponse { detail: cause.clone(), ..ErrorResponse::new(ErrorCode::Unavailable, message) }
        }
        StoreError::Broken(_) => ErrorResponse::internal(&detail),
        // The client gets the reason as well: the operator has to act, and the reason names the fault.
        StoreError::Locked(why)
        | StoreError::Disk(why)
        | StoreError::Refused(RefusalCause::UnsafeIds | RefusalCause::Damaged | RefusalCause::Backup, why) => {
            ErrorResponse::logged(ErrorCode::Store, format!("{}: {why}", activity_message()), &detail)
        }
        StoreError::Refused(..) => ErrorResponse::logged(ErrorCode::Store, activity_message(), &detail),
        StoreError::TooLarge(_) => ErrorResponse::logged(
            ErrorCode::SchemaTooLarge,
            "Register operation failed because schema is too large: it has more than 3600000 bytes after \
             compression, or does not fit into one transaction",
            &detail,
        ),
    }
}

fn code_of_limit(limit: Limit) -> ErrorCode {
    use ErrorCode as Code;
    match limit {
        Limit::SchemaBytes(..)
        | Limit::Values(..)
        | Limit::ReferencedBytes(..)
        | Limit::CheckSteps(..)
        | Limit::CheckPairs(..)
        | Limit::PendingBytes(..)
        | Limit::AnswerBytes(..) => Code::SchemaTooLarge,
        Limit::References(..)
        | Limit::LatestReferences(..)
        | Limit::TargetBytes(..)
        | Limit::ReferenceClosure(..)
        | Limit::Nesting(..) => Code::InvalidSchema,
    }
}

#[cfg(test)]
mod tests;
