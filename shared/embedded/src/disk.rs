//! Converts the errors of `SQLite`, such as a full disk or a corrupt database, to the store's errors, with messages for
//! users.

use registrar_store::{RefusalCause, StoreError};
use rusqlite::ErrorCode;

/// The message for a write to a read-only folder.
pub(crate) const READ_ONLY: &str = "the data folder is read-only";

pub(crate) const DAMAGED: &str = "the database is damaged, so it accepts no writes; restore a backup with `registrar restore BACKUP \
    --data NEW --first-id ID`";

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
        ErrorCode::DiskFull => "the disk of the data folder is full",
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
