//! Prepares a data folder that may be restored, or be a backup, before `serve` writes to it. It checks the range of
//! schema ids, and pauses the exporters of a backup.

use super::{RestoreError, pause_exporters};
use registrar_embedded::Marker;
use registrar_model::IdRange;
use registrar_store::{Store, StoreError};
use std::path::Path;

/// Prepares a data folder for `serve`. It stores the `range` of schema ids, and fails if that lies below the lowest id
/// that a restore has allowed. If the folder is a backup, it pauses the exporters, so that they do not write to the
/// registries to which the original exports.
pub(crate) async fn before_serving(folder: &Path, store: &Store, range: Option<IdRange>) -> Result<(), RestoreError> {
    let stored = store.stored_ids();
    if let Some(floor) = stored.floor
        && let Some(range) = range.or(stored.range)
        && range.last() < floor
    {
        return Err(StoreError::range_below(range, floor).into());
    }
    if let Some(range) = range {
        store.remember_range(range).await?;
    }
    if !Marker::Backup.is_in(folder) {
        return Ok(());
    }
    tracing::warn!(
        "this folder is a backup, so it may reuse ids and version numbers that its original has assigned since; \
         to prevent that, run `registrar restore BACKUP --data NEW --old ORIGINAL`"
    );
    for name in pause_exporters(store).await? {
        tracing::warn!(
            "exporter {name} is paused, because this folder is a backup; if it replaces its original, run `registrar exporters resume {name}`"
        );
    }
    Marker::ServedBackup.put(folder)?;
    Ok(Marker::Backup.remove(folder)?)
}
