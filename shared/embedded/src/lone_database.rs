//! Finds and opens a database file that was copied without the rest of its data folder, as by `.backup`, `VACUUM INTO`
//! or Litestream.

use crate::damage::{contains_items, is_corrupt};
use crate::data_dir::{DATABASE, is_data_folder, uri_of};
use crate::stamp::Stamp;
use crate::{Marker, OpenError, readers};
use rusqlite::Connection;
use std::path::{Path, PathBuf};

const HAS_LOG: &str = "has a log or journal beside it, so it is in use or incomplete; restore a copy that SQLite's `.backup` has made of it";

/// Finds a database file that was copied without the rest of its data folder. That is `path` itself if it is a file, or
/// else the `items.db` in the folder `path`, unless registrar has made that folder.
pub(crate) fn find(path: &Path) -> Option<PathBuf> {
    if path.is_file() {
        return Some(path.to_owned());
    }
    Some(path.join(DATABASE)).filter(|file| file.is_file() && !is_own_folder(path))
}

/// Whether registrar has made this folder. That includes an unfinished backup or restore, which has no format file yet,
/// and whose database must not pass for a complete copy.
fn is_own_folder(folder: &Path) -> bool {
    is_data_folder(folder) || Marker::Backup.is_in(folder) || Marker::Restoring.is_in(folder)
}

/// Opens a database file that was copied out of its data folder, for reading. All its pages are checked first, since
/// nothing else shows whether the copy is complete.
pub(crate) fn open(file: &Path) -> Result<Connection, OpenError> {
    let file = &file.canonicalize().map_err(|error| OpenError::path_io(file, "find the file", error))?;
    let refuse = |why| Err(OpenError::unusable(file, why));
    let sqlite_error = |error| OpenError::sqlite(Some(file), &error);

    if file.ends_with(DATABASE) && file.parent().is_some_and(is_own_folder) {
        return refuse("is a part of a data folder; name that folder");
    }
    if Stamp::of_file(file).map_err(|error| OpenError::path_io(file, "read the file", error))?.is_none() {
        return refuse("is neither a folder nor a SQLite database");
    }
    let has_side_file =
        |suffix| std::fs::metadata(format!("{}{suffix}", file.display())).is_ok_and(|metadata| metadata.len() > 0);
    if has_side_file("-wal") || has_side_file("-journal") {
        return refuse(HAS_LOG);
    }

    let uri = uri_of(file, true)?;
    // `SQLite` reads the missing end of a page as zeros, which its check may not notice.
    let file_bytes = file.metadata().map_err(|error| OpenError::path_io(file, "read the file", error))?.len();
    if is_corrupt(&uri).map_err(sqlite_error)? || !file_bytes.is_multiple_of(page_bytes(&uri).map_err(sqlite_error)?) {
        return refuse("is damaged or cut short; copy it again, or restore another backup");
    }
    if !contains_items(&uri).map_err(sqlite_error)? {
        return refuse("holds no data of registrar");
    }
    readers::open(&uri).map_err(sqlite_error)
}

fn page_bytes(uri: &str) -> rusqlite::Result<u64> {
    readers::open(uri)?.query_row("PRAGMA page_size", (), |row| row.get(0))
}
