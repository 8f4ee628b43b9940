//! Empty marker files that record a fact about a data folder, such as that it is a backup. Earlier releases ignore
//! those that they do not know.

use crate::data_dir::sync_folder;
use crate::{OpenError, private};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// An empty file in a data folder that records a fact about the folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Marker {
    /// No item has been written to the data folder yet, so a missing or empty database is no sign of lost data.
    New,
    /// The data folder is a backup, so it does not know the schema ids that the original has assigned since.
    Backup,
    /// The data folder is a backup that a server has opened for writing because `REGISTRAR_ID_RANGE` was set, perhaps
    /// only to test a recovery.
    ServedBackup,
    /// A restore into the folder has not ended.
    Restoring,
    /// `SQLite` has found the folder's database corrupt, so the stored counters of schema ids cannot be trusted.
    Damaged,
}

impl Marker {
    pub(crate) fn file(self, folder: &Path) -> PathBuf {
        folder.join(match self {
            Self::New => "new",
            Self::Backup => "backup",
            Self::ServedBackup => "served-backup",
            Self::Restoring => "restoring",
            Self::Damaged => "damaged",
        })
    }

    /// Whether the folder has this marker.
    pub fn is_in(self, folder: &Path) -> bool {
        self.file(folder).is_file()
    }

    /// Creates this marker's file in `folder`, and syncs the folder so that the file survives a power failure.
    pub fn put(self, folder: &Path) -> Result<(), OpenError> {
        let file = self.file(folder);
        let made = private::file().create(true).truncate(false).open(&file);
        made.and_then(|_| sync_folder(folder)).map_err(|error| OpenError::io(&file, "create the file", error))
    }

    /// Removes the marker durably, if the folder has it.
    pub fn remove(self, folder: &Path) -> Result<(), OpenError> {
        if !self.is_in(folder) {
            return Ok(());
        }
        let file = self.file(folder);
        match std::fs::remove_file(&file).and_then(|()| sync_folder(folder)) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(OpenError::io(&file, "remove the file", error)),
            _ => Ok(()),
        }
    }
}
