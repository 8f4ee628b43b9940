//! Empty files that say what a data folder is. Earlier releases ignore those that they do not know.

use crate::data_dir::sync_folder;
use crate::{OpenError, private};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// An empty file in a data folder that records a fact about the folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Marker {
    /// Nothing has been written to the folder, so its database may be missing.
    New,
    /// The folder is a backup, which does not know the ids that were assigned after it.
    Backup,
    /// The folder is a backup that a server has used with an id range, perhaps only to test a recovery.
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

    /// Marks the folder durably.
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
