//! Converts the errors of `SQLite`, such as a full disk or a corrupt database, to the store's errors, with messages for
//! users. It also tests whether a disk is full.

use crate::data_dir::LOG;
use registrar_store::{RefusalCause, StoreError};
use rusqlite::ErrorCode;
use std::io::ErrorKind;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// The message for a data folder that has no room for a write.
pub const FULL_DISK: &str = "the disk of the data folder is full";
/// The room without which a disk counts as full: that of the log's index, and of one small commit.
const LEAST_ROOM_BYTES: usize = 64 << 10;

/// The message for a write to a read-only folder.
pub(crate) const READ_ONLY: &str = "the data folder is read-only";

pub(crate) const DAMAGED: &str = "the database is damaged, so it accepts no writes; restore a backup with `registrar restore BACKUP \
    --data NEW --first-id ID`";

/// Returns whether the log in a data folder has no room to grow. It tries a write to a file without a name, since the
/// free space of a disk shows neither a quota nor a limit on the size of files.
pub fn is_disk_full(folder: &Path) -> bool {
    let log_bytes = folder.join(LOG).metadata().map_or(0, |log| log.len());
    let written =
        tempfile::tempfile_in(folder).and_then(|file| file.write_all_at(&vec![1; LEAST_ROOM_BYTES], log_bytes));
    written.is_err_and(|error| {
        matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge)
    })
}

pub(crate) fn is_damage(error: &rusqlite::Error) -> bool {
    matches!(error.sqlite_error_code(), Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase))
}

pub(crate) fn damaged() -> StoreError {
    StoreError::Refused(RefusalCause::Damaged, DAMAGED.to_owned())
}

/// Returns the message for users if the disk or the database file has caused the error, as when the disk is full or the
/// file is corrupt or locked. A limit on file sizes shows as an I/O error.
pub(crate) fn message(error: &rusqlite::Error) -> Option<&'static str> {
    Some(match error.sqlite_error_code()? {
        ErrorCode::DiskFull => FULL_DISK,
        ErrorCode::ReadOnly => READ_ONLY,
        ErrorCode::SystemIoFailure => "the disk of the data folder cannot be read or written",
        ErrorCode::CannotOpen => "a file in the data folder cannot be opened",
        ErrorCode::DatabaseCorrupt => DAMAGED,
        ErrorCode::NotADatabase => "the file is not a database",
        ErrorCode::DatabaseBusy => "another program has locked the database",
        _ => return None,
    })
}

/// Converts an error of `SQLite` into a store error that is not retried, since a disk stays full for longer than a
/// request may wait.
#[expect(clippy::needless_pass_by_value, reason = "the form that `map_err` takes")]
pub(crate) fn failure(error: rusqlite::Error) -> StoreError {
    if is_damage(&error) {
        return damaged();
    }
    message(&error).map_or_else(|| StoreError::Broken(error.to_string()), |why| StoreError::Disk(why.to_owned()))
}
