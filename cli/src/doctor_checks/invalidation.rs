//! The `doctor` checks that deleting a version and revoking an API key invalidate cached responses. On Lambda, the
//! function that has cached them is not the one that writes.

use super::probe::{DoctorClient, Permissions};
use super::report::{CheckOutcome, Problem};
use super::scratch::{COMMON, ScratchContext, ScratchKey};
use super::writing::TWO_REGISTRIES;
use crate::client::Destination;
use registrar_access::Action;
use registrar_api::{ErrorCode, Explanation};
use registrar_client::{Call, calls};
use serde::de::IgnoredAny;
use std::time::Duration;

/// How long to wait until a server caches the response to a read. A process caches one only 2 seconds after it has
/// first seen the subject's epoch, the value that tells whether cached responses are still valid
/// (`docs/internals/storage.md#the-response-cache`).
const UNTIL_CACHED: Duration = Duration::from_millis(2_200);
/// How often the checks of the response cache repeat a read, since several instances of the server may take turns.
const READS: usize = 3;

/// Registers a version, and reads it before and after a pause, so that the server caches the response. Returns the
/// request, which the caller can send again.
async fn cache_version(
    scratch: &ScratchContext<'_>,
    reader: &DoctorClient<'_>,
    name: &str,
) -> Result<Call<IgnoredAny>, Problem> {
    scratch.register(name, name).await?;
    let read = calls::version(scratch.named(name), 1).read_as::<IgnoredAny>();
    for pause in [Duration::ZERO, UNTIL_CACHED] {
        tokio::time::sleep(pause).await;
        for _ in 0..READS {
            reader.call(read.clone()).await?;
        }
    }
    Ok(read)
}

pub(super) async fn check_deletion(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    let subject = scratch.named("deleted");
    if scratch.probe.is_denied(Action::DeleteVersion, &subject).await? {
        return Ok(CheckOutcome::left_out("the principal may not delete a version"));
    }
    let read = cache_version(scratch, scratch.probe, "deleted").await?;
    scratch.probe.call(calls::delete_version(&subject, 1)).await?;
    for _ in 0..READS {
        match scratch.probe.call(read.clone()).await {
            Ok(_) => {
                return scratch
                    .judge_outdated(Problem::wrong("a deleted version is still served", TWO_REGISTRIES))
                    .await;
            }
            Err(problem) if problem.error().is_not_found() => {}
            Err(problem) => return Err(problem),
        }
    }
    Ok(CheckOutcome::Passed("a cached version is gone as soon as it is deleted".to_owned()))
}

/// Checks that a revoked API key is refused at once. It reads a version with the temporary key until the response is
/// cached, revokes the key, and reads again.
pub(super) async fn check_revocation(
    scratch: &ScratchContext<'_>,
    key: &ScratchKey,
    destination: &Destination,
) -> Result<CheckOutcome, Problem> {
    let (key, caller) = match (key, &scratch.caller) {
        (ScratchKey::Created(key), Permissions::Judged(caller)) => (key, caller),
        (ScratchKey::Unavailable(why), _) => return Ok(CheckOutcome::left_out(why)),
        _ => return Ok(CheckOutcome::left_out("the registry does not require authentication")),
    };
    let permissions = scratch.probe.permissions(Action::ReadServer, "").await?;
    if let Permissions::Judged(verdict) = &permissions
        && verdict.reasons.iter().any(|reason| reason == Explanation::REPORT_ONLY)
    {
        return Ok(CheckOutcome::left_out("access is report-only, so no key is refused"));
    }

    let client = destination.open_with_key(key).await;
    let client = client.map_err(|failure| Problem::new(failure, "the profile: it cannot be used with an API key"))?;
    let reader = DoctorClient::new(&client);

    let cached_read = match cache_version(scratch, &reader, COMMON).await {
        Err(problem) if problem.code() == Some(ErrorCode::Forbidden) => {
            return Ok(CheckOutcome::left_out("a custom policy does not let the temporary key read"));
        }
        // With IAM or an authorizer, keys only sign in to the web UI.
        Err(problem) if problem.error().is_denied() && !caller.principal.starts_with("key:") => {
            return Ok(CheckOutcome::left_out("the API does not accept API keys"));
        }
        cached_read => cached_read?,
    };

    scratch.revoke_key().await?;
    // Read only once, because a server slows down an address that keeps sending wrong credentials.
    match reader.call(cached_read).await {
        Err(problem) if problem.error().is_denied() => {
            Ok(CheckOutcome::Passed("a key is refused as soon as it is revoked, even for a cached version".to_owned()))
        }
        Err(problem) => Err(problem),
        // This is only a warning, because the operator may have chosen this delay.
        Ok(_) => Ok(CheckOutcome::Warning(
            "a revoked key is still accepted; the cause is REGISTRAR_ACCESS_CACHE_SECONDS, \
             REGISTRAR_MAX_STALENESS_SECONDS or a cache in the gateway"
                .to_owned(),
        )),
    }
}
