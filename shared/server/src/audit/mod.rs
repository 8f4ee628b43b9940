//! Background tasks of `serve` that copy audit events to a file, and that remove expired audit events, entries of the
//! feed of changes and records of refused requests (`docs/security/audit.md`).

mod file;

use file::AuditFile;
use registrar_http::audit::AuditCopy;
use registrar_store::{Deadline, Store, TimeLimit};
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::sleep;

/// The time limit for the table calls of one round of copying audit events, or of removing one kind of expired items.
const BATCH_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(30));

/// Appends new audit events to the file at `path`, in an endless loop. `path` must be absolute, because it is the name
/// under which the table records how far the copy has come.
pub(crate) async fn keep_copying(store: Store, path: PathBuf, delay_seconds: u64) {
    let copy = AuditCopy { name: format!("file:{}", path.display()), delay_seconds };
    let mut file = AuditFile(path);
    loop {
        if let Err(error) = copy.run(&store.for_request(&Deadline::new(BATCH_TIME)), &mut file).await
            && !store.is_down()
        {
            tracing::warn!(error, "audit events were not copied; the next attempt repeats them");
        }
        sleep(Duration::from_secs(delay_seconds.clamp(1, 60))).await;
    }
}

/// Removes expired audit events, entries of the change feed and records of refused requests, once an hour. Nothing
/// else removes them from a data folder, and a DynamoDB table may have its time to live switched off.
pub(crate) async fn keep_expiring(store: Store) {
    // The start stays quick, and a process that lives for one test makes no calls of its own.
    sleep(Duration::from_mins(10)).await;
    loop {
        if let Err(error) = store.for_request(&Deadline::new(BATCH_TIME)).remove_expired_events().await {
            tracing::warn!(%error, "expired audit events were not removed");
        }
        if let Err(error) = store.for_request(&Deadline::new(BATCH_TIME)).remove_expired_changes().await {
            tracing::warn!(%error, "expired changes were not removed");
        }
        if let Err(error) = store.for_request(&Deadline::new(BATCH_TIME)).remove_expired_refusals().await {
            tracing::warn!(%error, "expired refusals were not removed");
        }
        if let Err(error) = store.for_request(&Deadline::new(BATCH_TIME)).remove_expired_sessions().await {
            tracing::warn!(%error, "expired records of ended sessions were not removed");
        }
        sleep(Duration::from_hours(1)).await;
    }
}
