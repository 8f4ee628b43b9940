//! Deletes and undeletes versions of a data encryption key (DEK) (rest-api.md B.1).

use super::KeyRegistryError as Error;
use crate::retry::Abort;
use crate::{Registry, RegistryError};
use registrar_model::{ChangeKind, Dek, DekName, VersionSpec};

/// A delete or undelete of versions of a data encryption key (DEK).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DekChange {
    /// Marks the DEK versions as deleted, which can be undone.
    SoftDelete,
    /// Removes the DEK versions for ever. All of them must be soft-deleted.
    PermanentDelete,
    /// Makes soft-deleted DEK versions live again. Their KEK must be live.
    Undelete,
}

/// The versions of a data encryption key (DEK) that a delete or undelete applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DekVersions {
    /// All versions of the DEK whose number is 1 or higher.
    All,
    /// The version of the DEK with this number. As in Confluent's server, `latest` selects the version numbered −1
    /// here, and not the highest one.
    One(VersionSpec),
}

impl DekChange {
    pub(super) const fn outcome(self) -> ChangeKind {
        match self {
            Self::SoftDelete => ChangeKind::DekDeleted,
            Self::PermanentDelete => ChangeKind::DekDeletedPermanently,
            Self::Undelete => ChangeKind::DekUndeleted,
        }
    }

    fn alters(self, dek: &Dek) -> bool {
        dek.deleted != (self == Self::SoftDelete)
    }
}

impl DekVersions {
    fn include(self, dek: &Dek) -> bool {
        match self {
            Self::All => dek.version > 0,
            // The reference demands a latest version, and then changes the one that is numbered −1.
            Self::One(VersionSpec::Latest) => dek.version == -1,
            Self::One(VersionSpec::Number(number)) => i64::from(dek.version) == i64::from(number.get()),
        }
    }
}

impl Registry {
    /// Deletes or undeletes the selected versions of a data encryption key (DEK), atomically.
    pub async fn change_dek(&self, name: &DekName, which: DekVersions, change: DekChange) -> Result<(), RegistryError> {
        self.retry("delete or undelete a DEK", || self.try_change_dek(name, which, change)).await
    }

    /// Makes one attempt to delete or undelete the selected versions of a data encryption key (DEK). Versions that are
    /// in the requested state already stay as they are.
    async fn try_change_dek(&self, name: &DekName, selection: DekVersions, change: DekChange) -> Result<(), Abort> {
        let state = self.dek_state(name, true).await?;
        let required_version = match selection {
            DekVersions::One(version) => version,
            DekVersions::All => VersionSpec::Latest,
        };
        // This fails unless the version exists, soft-deleted or not.
        state.find(required_version, true)?;

        let selected_deks = || state.item.versions.iter().filter(|dek| selection.include(dek));
        if change == DekChange::Undelete && state.kek.deleted {
            return Err(Error::KekSoftDeleted(name.kek.clone()).into());
        }
        if change == DekChange::PermanentDelete && selected_deks().any(|dek| !dek.deleted) {
            return Err(Error::NotSoftDeleted(state.subject()).into());
        }

        let is_altered = |dek: &Dek| selection.include(dek) && change.alters(dek);
        let altered_versions: Vec<i32> = selected_deks().filter(|dek| is_altered(dek)).map(|dek| dek.version).collect();
        let audit_detail = match altered_versions[..] {
            [] => return Ok(()),
            [only] => format!("version {only}"),
            [first, .., last] => format!("{} versions from {first} to {last}", altered_versions.len()),
        };

        let mut new_item = state.item.clone();
        if change == DekChange::PermanentDelete {
            new_item.versions.retain(|dek| !is_altered(dek));
        }
        let written = self.store.runtime().now_millis();
        for dek in new_item.versions.iter_mut().filter(|dek| is_altered(dek)) {
            dek.deleted = !dek.deleted;
            dek.written = written;
        }

        self.write_deks(&state, &new_item, change.outcome(), &audit_detail).await
    }
}
