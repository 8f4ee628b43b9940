//! Reads the old registry that a restore replaces (`--old`), to learn which ids and version numbers were assigned after
//! the backup. That data is checked before it is trusted, and is never changed.

use super::{Restore, RestoreError};
use crate::place::DataLocation;
use registrar_embedded::Marker;
use registrar_store::{KeyId, KeyItem, Keyring, Lineage};

/// What a restore reads from the data that it replaces, because a backup cannot know it: the ids and version numbers
/// that were assigned, whether authentication was required, and what has become of the API keys.
#[derive(Default)]
pub(super) struct OldData {
    name: String,
    pub(super) lineage: Lineage,
    pub(super) requires_authentication: bool,
    pub(super) keys: Vec<KeyItem>,
    pub(super) revoked_keys: Vec<KeyId>,
}

impl OldData {
    pub(super) async fn read(place: &DataLocation, restore: &Restore) -> Result<Self, RestoreError> {
        let old = place.to_string();
        let is_source =
            restore.backup.as_ref().is_some_and(|backup| is_same(place, &DataLocation::Folder(backup.clone())));
        if is_source || is_same(place, &restore.place) || is_backup(place) {
            return Err(RestoreError::OldIsBackup { old });
        }
        match Self::with_finding(place, restore.keys.clone()).await {
            Ok((data, None)) => Ok(data),
            Ok((_, Some(finding))) => Err(RestoreError::OldDamaged { old, finding }),
            Err(source) => Err(RestoreError::OldUnreadable { old, source: Box::new(source) }),
        }
    }

    async fn with_finding(place: &DataLocation, keys: Keyring) -> Result<(Self, Option<String>), RestoreError> {
        let opened = place.connect_to_read(0).await?;
        let store = opened.with_keys(keys).store.with_exact_hash(registrar_formats::content_hash);
        let verification = store.verify().await?;
        if verification.items == 0 {
            return Err(RestoreError::NoData);
        }
        let requires_authentication = store.for_step().has_access_items().await?;
        let data = Self {
            name: place.to_string(),
            lineage: store.lineage().await?,
            requires_authentication,
            keys: store.for_step().access_keys().await?.into_iter().map(|(key, _)| key).collect(),
            revoked_keys: store.for_step().revoked_keys().await?,
        };
        Ok((data, verification.violations.into_iter().next()))
    }

    /// Checks that the old data, which the restore replaces, are a later state of the restored data, `own`. Returns a
    /// checksum of the old data. A repeated restore that finds this checksum in the restored data skips the check.
    pub(super) fn accept(&self, own: &Lineage, restore: &Restore) -> Result<u64, RestoreError> {
        let checksum = self.lineage.checksum(&restore.place.to_string());
        // The first run has changed the restored data, so they are no longer an earlier state of the old ones.
        let is_repeated = restore.backup.is_none()
            && own.ids.is_some_and(|ids| {
                ids.restored_after == Some(checksum) && (ids.is_restoring || self.lineage.has_ids_of(own))
            });
        if !is_repeated {
            self.lineage.check_follows(own).map_err(|why| RestoreError::NoSuccessor { old: self.name.clone(), why })?;
        }
        Ok(checksum)
    }
}

fn is_backup(place: &DataLocation) -> bool {
    matches!(place, DataLocation::Folder(folder) if Marker::Backup.is_in(folder) || Marker::ServedBackup.is_in(folder))
}

/// Returns whether two locations are the same. Folders that exist are also compared by their canonical paths.
fn is_same(one: &DataLocation, other: &DataLocation) -> bool {
    let real =
        |place: &DataLocation| if let DataLocation::Folder(folder) = place { folder.canonicalize().ok() } else { None };
    one == other || (real(one).is_some() && real(one) == real(other))
}
