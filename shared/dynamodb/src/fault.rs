//! Classifies the errors of DynamoDB calls: whether a call is retried, may have taken effect, or counts towards an
//! outage.

use aws_sdk_dynamodb::error::{BuildError, DisplayErrorContext, ProvideErrorMetadata, SdkError};
use registrar_net::{bad_aws_certificate, certificate_error, with_causes};
use registrar_store::table::AttemptError;
use registrar_store::{RefusalCause, StoreError};
use std::error::Error;

/// The error code which says that an earlier attempt at the same transaction is still running.
const IN_PROGRESS: &str = "TransactionInProgressException";

const DENIED: &str = "AccessDeniedException";
const EXPIRED: &str = "ExpiredTokenException";
/// The error code for expired credentials in the spelling of other AWS services. A proxy in front of DynamoDB may
/// return it, if it checks credentials with such a service.
const EXPIRED_SHORT: &str = "ExpiredToken";
const UNKNOWN_KEY: &str = "UnrecognizedClientException";
const WRONG_SECRET: &str = "InvalidSignatureException";
const NO_TABLE: &str = "ResourceNotFoundException";

/// The phrases in an error message which show that an item or a transaction is too large. The error code does not show
/// that, since all invalid requests share it. The last phrase comes from the emulator ministack, which measures a
/// transaction as JSON, where binary values are a third longer.
const TOO_LARGE: [&str; 3] =
    ["exceeded the maximum allowed size", "cannot be larger than 4 MB", "transaction size limit"];

const TRANSIENT: [&str; 8] = [
    "InternalServerError",
    "LimitExceededException",
    "ProvisionedThroughputExceededException",
    "RequestLimitExceeded",
    "RequestTimeoutException",
    "ServiceUnavailable",
    "ThrottlingException",
    "TransactionConflictException",
];

const REFUSED: [&str; 9] = [
    DENIED,
    EXPIRED,
    EXPIRED_SHORT,
    "IncompleteSignatureException",
    WRONG_SECRET,
    "MissingAuthenticationTokenException",
    "ResourceInUseException",
    NO_TABLE,
    UNKNOWN_KEY,
];

/// Whether the error says that the table does not exist, or is still being created.
pub fn is_missing_table(error: &StoreError) -> bool {
    matches!(error, StoreError::Refused(RefusalCause::MissingTable, _))
}

/// Whether the error says that the AWS credentials lack a permission.
pub fn is_denied(error: &StoreError) -> bool {
    matches!(error, StoreError::Refused(RefusalCause::Denied, _))
}

/// Whether the error says that the TLS certificate of DynamoDB's endpoint was not accepted.
pub fn is_bad_certificate(error: &StoreError) -> bool {
    matches!(error, StoreError::Refused(RefusalCause::Certificate, _))
}

/// Whether a write was refused because its condition did not hold.
pub(crate) fn is_condition_failure<E: ProvideErrorMetadata>(error: &SdkError<E>) -> bool {
    error.as_service_error().and_then(ProvideErrorMetadata::code) == Some("ConditionalCheckFailedException")
}

/// Decides whether a failed call is retried, and whether it counts towards an outage.
///
/// `Lost` (a 5xx or no response) may have taken effect, and `Busy` (a code in `TRANSIENT`) has not. Both are retried,
/// and count as failures in the circuit breaker, which takes `Busy` for throttling. Of the `Permanent` errors, only
/// expired credentials count. An unknown code is reported as a bug of this program. `cancelled` in `write.rs`
/// classifies the reasons of a cancelled transaction.
pub(crate) fn classify<E>(error: &SdkError<E>) -> AttemptError
where
    E: ProvideErrorMetadata + Error + 'static,
{
    if let Some(why) = certificate_error(error).map(bad_aws_certificate) {
        return AttemptError::Permanent(StoreError::Refused(RefusalCause::Certificate, why));
    }

    match error {
        SdkError::TimeoutError(_) | SdkError::DispatchFailure(_) => AttemptError::Lost(with_causes(error)),
        // This form has the response, which may be the page of another server.
        SdkError::ResponseError(_) => AttemptError::Lost(DisplayErrorContext(error).to_string()),
        SdkError::ServiceError(service) => {
            let code = service.err().code().unwrap_or_default();
            // Only code and message are kept, so that the error fits one line of the log.
            let detail = format!("{code}: {}", service.err().message().unwrap_or("no message"));
            if service.raw().status().is_server_error() || code == IN_PROGRESS {
                AttemptError::Lost(detail)
            } else if TRANSIENT.contains(&code) {
                AttemptError::Busy(detail)
            } else if REFUSED.contains(&code) {
                let cause = match code {
                    NO_TABLE => RefusalCause::MissingTable,
                    EXPIRED | EXPIRED_SHORT => RefusalCause::ExpiredCredentials,
                    UNKNOWN_KEY | WRONG_SECRET => RefusalCause::InvalidCredentials,
                    DENIED => RefusalCause::Denied,
                    _ => RefusalCause::Other,
                };
                AttemptError::Permanent(StoreError::Refused(cause, detail))
            } else if service.raw().status().as_u16() == 413 {
                AttemptError::Permanent(StoreError::TooLarge(format!("HTTP 413 {detail}")))
            } else {
                invalid(detail)
            }
        }
        // Construction: no credentials or region, or a request that the SDK cannot build.
        _ => AttemptError::Permanent(StoreError::refused(DisplayErrorContext(error).to_string())),
    }
}

/// Returns the error for a request that DynamoDB finds invalid: `TooLarge` if the message says so, and else `Broken`.
/// Sizes cannot all be checked beforehand, since only DynamoDB knows how large an item is after an update.
pub(crate) fn invalid(message: String) -> AttemptError {
    let too_large = TOO_LARGE.iter().any(|part| message.contains(part));
    AttemptError::Permanent(if too_large { StoreError::TooLarge(message) } else { StoreError::Broken(message) })
}

#[expect(clippy::needless_pass_by_value, reason = "the form that `map_err` takes")]
pub(crate) fn unbuildable(error: BuildError) -> AttemptError {
    AttemptError::Permanent(StoreError::Broken(error.to_string()))
}
