//! Undeletes a soft-deleted subject: finds the versions that were deleted with it, and restores them, the newest first
//! where references allow.

use crate::{Call, Transport, calls};
use registrar_api::SubjectSummary;
use std::ops::Range;

/// The failure of restoring several soft-deleted versions of a subject. Some are restored already only after an
/// outage, or if another writer has come between.
pub struct UndeleteStopped<E> {
    /// The number of the version that could not be undeleted.
    pub version: u32,
    /// The versions that were not undeleted, including the one that has failed, in ascending order.
    pub left: Vec<u32>,
    /// The error of the failed undelete request.
    pub error: E,
}

/// Reads the summary of a soft-deleted subject. It lists the versions that were deleted together with the subject, but
/// not those that had been deleted one by one before.
pub fn deleted_with_subject(subject: &str) -> Call<SubjectSummary<'static>> {
    calls::summary(subject).flag("deleted", true).flag("deletedWithSubject", true)
}

/// Whether the requests of an undelete are only checked, or take effect.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pass {
    Trial,
    Write,
}

/// Undeletes versions of a subject. All are checked before the first is written, so that a refusal leaves all deleted.
///
/// The caller must have judged what the newest of them encrypts. The registry would judge each request alone, and so
/// refuse an older version that has to return first.
pub async fn undelete_versions<T: Transport>(
    registry: &T,
    subject: &str,
    versions: &[u32],
    force: bool,
) -> Result<(), UndeleteStopped<T::Error>> {
    let mut versions = versions.to_vec();
    versions.sort_unstable();
    versions.dedup();

    if versions.len() > 1 {
        let trial = send_all(registry, subject, &versions, force, Pass::Trial).await;
        trial.map_err(|stopped| UndeleteStopped { left: versions.clone(), ..stopped })?;
    }
    send_all(registry, subject, &versions, force, Pass::Write).await
}

/// Sends a request for each of the ascending `versions`. The newest comes first, so that no client gets an older one as
/// the latest in between. After a refusal, the others are tried oldest first, since a version may refer to an older one.
async fn send_all<T: Transport>(
    registry: &T,
    subject: &str,
    versions: &[u32],
    force: bool,
    pass: Pass,
) -> Result<(), UndeleteStopped<T::Error>> {
    let call = |version: u32, left: &Range<usize>| {
        let done = || as_ranges(&[&versions[..left.start], &versions[left.end..]].concat());
        calls::undelete(subject, version)
            .flag("force", force)
            .allowing_plain_text(true)
            .with_each("trialAfter", (pass == Pass::Trial).then(done))
    };
    let stopped =
        |version, left: &Range<usize>, error| UndeleteStopped { version, left: versions[left.clone()].to_vec(), error };

    let mut left = 0..versions.len();
    while let Some(&version) = versions[left.clone()].last() {
        let call = call(version, &left);
        let response = registry.respond(&call).await.map_err(|error| stopped(version, &left, error))?;
        if response.status().is_client_error() {
            break;
        }
        registry.read(&call, &response).map_err(|error| stopped(version, &left, error))?;
        left.end -= 1;
    }

    // A version that refers to an older one must wait for it. Any other refusal repeats itself here.
    while let Some(&version) = versions[left.clone()].first() {
        registry.call(call(version, &left)).await.map_err(|error| stopped(version, &left, error))?;
        left.start += 1;
    }
    Ok(())
}

/// Writes ascending version numbers as the parameter `trialAfter` takes them, such as `2-5,7-7`.
fn as_ranges(versions: &[u32]) -> String {
    let runs = versions.chunk_by(|one, next| one + 1 == *next);
    let ranges: Vec<_> = runs.map(|run| format!("{}-{}", run[0], run[run.len() - 1])).collect();
    if ranges.is_empty() { "none".to_owned() } else { ranges.join(",") }
}
