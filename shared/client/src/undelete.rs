//! Undeletes a soft-deleted subject: finds the versions that were deleted with it, and restores them, the newest first
//! where references allow.

use crate::{Call, Transport, calls};
use registrar_api::SubjectSummary;

/// The failure of restoring several soft-deleted versions of a subject. Some of them may be restored already.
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

/// Undeletes versions of a subject. The newest comes first, so that no client gets an older one as the latest in
/// between. After a refusal, the remaining ones are tried oldest first, since a version may refer to an older one.
pub async fn undelete_versions<T: Transport>(
    registry: &T,
    subject: &str,
    versions: &[u32],
    force: bool,
) -> Result<(), UndeleteStopped<T::Error>> {
    let call = |version: u32| calls::undelete(subject, version).flag("force", force);
    let mut left = versions.to_vec();
    left.sort_unstable();

    while let Some(&version) = left.last() {
        let stopped = |error| UndeleteStopped { version, left: left.clone(), error };
        let response = registry.respond(&call(version)).await.map_err(stopped)?;
        if response.status().is_client_error() {
            break;
        }
        registry.read(&call(version), &response).map_err(stopped)?;
        left.pop();
    }

    // A version that refers to an older one must wait for it. Any other refusal repeats itself here.
    for (position, &version) in left.iter().enumerate() {
        registry.call(call(version)).await.map_err(|error| UndeleteStopped {
            version,
            left: left[position..].to_vec(),
            error,
        })?;
    }
    Ok(())
}
