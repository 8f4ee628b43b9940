//! The folder that holds a database: its lock, its format file and its data file.
//!
//! ```text
//! DIR/lock           locked while a process has the data open; empty, or the number of the last commit
//! DIR/format         one line, "registrar-data 2": checked at every start
//! DIR/items.db       the database, with SQLite's -wal and -shm files beside it
//! DIR/registrar.db   the database of format 1, if the folder was made by registrar 0.1.0
//! ```
//!
//! Each [`Marker`] is one more file.

use crate::backup::is_unfinished_backup;
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::error::OpenError;
use crate::last_commit::{self, LastCommit};
use crate::{Marker, disk, private, readers};
use registrar_text::{FilePermissions, replace_file};

pub(crate) const LOCK: &str = "lock";
pub(crate) const FORMAT: &str = "format";
pub(crate) const DATABASE: &str = "items.db";
pub(crate) const LOG: &str = "items.db-wal";
const FIRST_DATABASE: &str = "registrar.db";

/// The first word in a data folder's file `format`. The number of the format follows, as in `registrar-data 2`.
const FORMAT_NAME: &str = "registrar-data";
/// The number of the data folder format that this program writes, which is also the newest that it reads.
pub const FORMAT_NUMBER: u32 = 2;

/// An open data folder, with the lock that keeps other registrar processes from writing to it until this is dropped. A
/// folder that is opened only for reading is not locked if a server holds the lock, or if it has no lock file.
#[derive(Debug)]
pub(crate) struct DataDir {
    dir: PathBuf,
    read_only: bool,
    /// Whether the disk had no room for the files of a log, so that the database is read without creating them.
    lacks_room: AtomicBool,
    /// The open lock file, which a read-only folder may lack. Closing it releases the lock, as does a killed process.
    lock: Option<File>,
}

/// A format of data folders that this program can open. The folder's file `format` says which one it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    /// The format of registrar 0.1.0, which is converted when the folder is opened for writing.
    First,
    Current,
}

/// Whether a folder has a file named `format`, as the data folders of all releases do. The file's content is not
/// checked.
pub fn is_data_folder(folder: &Path) -> bool {
    folder.join(FORMAT).is_file()
}

/// Whether opening the folder would start a new registry. A folder that this process cannot look into counts as used.
pub fn is_unused(folder: &Path) -> bool {
    let lacks = |name| fs::metadata(folder.join(name)).is_err_and(|e| e.kind() != io::ErrorKind::PermissionDenied);
    [FORMAT, DATABASE, LOG, FIRST_DATABASE].into_iter().all(lacks)
        && !Marker::Restoring.is_in(folder)
        && !is_unfinished_backup(folder)
}

/// Whether a folder holds a registry's data. The test is strict, because it is for folders that the user has not named:
/// another program may also have a file called `format` or `items.db`, so one such name is not enough.
pub fn holds_registry(folder: &Path) -> bool {
    if !is_data_folder(folder) {
        return folder.join(LOCK).is_file() && !is_unused(folder);
    }
    let names_format = fs::read_to_string(folder.join(FORMAT)).is_ok_and(|text| text.starts_with(FORMAT_NAME));
    names_format || folder.join(DATABASE).is_file()
}

impl DataDir {
    /// Creates the folder if it is missing, and locks it for writing. A folder that has a database and forbids writing
    /// is opened for reading instead.
    pub(crate) fn claim(dir: &Path) -> Result<Self, OpenError> {
        // Absolute, because `SQLite` takes a relative name such as `file:x` for a URI.
        let dir = std::path::absolute(dir).map_err(|e| OpenError::path_io(dir, "find the folder", e))?;
        create_durably(&dir)?;
        private::close_if_empty(&dir);
        let path = dir.join(LOCK);
        match private::file().read(true).create(true).truncate(false).open(&path) {
            Ok(file) => {
                locked(&dir, file.try_lock())?;
                Ok(Self { dir, read_only: false, lacks_room: false.into(), lock: Some(file) })
            }
            Err(e) if forbids_writing(&e) && has_database(&dir)? => Self::claim_to_read(dir),
            Err(e) => Err(OpenError::io(&path, "open the lock file", e)),
        }
    }

    /// Opens the folder for reading, with a shared lock if it has a lock file. Several processes may hold a shared
    /// lock, but none while a process writes.
    fn claim_to_read(dir: PathBuf) -> Result<Self, OpenError> {
        let path = dir.join(LOCK);
        let lock = match File::open(&path) {
            Ok(file) => {
                locked(&dir, file.try_lock_shared())?;
                Some(file)
            }
            Err(e) if e.kind() == io::ErrorKind::NotFound => None,
            Err(e) => return Err(OpenError::io(&path, "open the lock file", e)),
        };
        Ok(Self { dir, read_only: true, lacks_room: false.into(), lock })
    }

    /// Opens an existing data folder without changing a byte of it. Fails if a process has it open for writing.
    pub(crate) fn inspect(dir: &Path) -> Result<Self, OpenError> {
        let dir = std::path::absolute(dir).map_err(|e| OpenError::path_io(dir, "find the folder", e))?;
        if !has_database(&dir)?
            && !is_data_folder(&dir)
            && !Marker::Restoring.is_in(&dir)
            && !is_unfinished_backup(&dir)
        {
            return Err(OpenError::unusable(&dir, "holds no data of registrar"));
        }
        Self::claim_to_read(dir)
    }

    /// Opens an existing data folder for reading, even while a server writes to it.
    pub(crate) fn open_for_reading(dir: &Path) -> Result<Self, OpenError> {
        match Self::inspect(dir) {
            // A server runs, so the files of its log are there.
            Err(error) if error.is_in_use() => {
                let dir = std::path::absolute(dir).map_err(|e| OpenError::path_io(dir, "find the folder", e))?;
                Ok(Self { dir, read_only: false, lacks_room: false.into(), lock: None })
            }
            inspected => inspected,
        }
    }

    pub(crate) const fn is_read_only(&self) -> bool {
        self.read_only
    }

    /// Whether another process, such as a server, held the folder's write lock when this one opened it. The files may
    /// then change while they are read.
    pub(crate) const fn is_served(&self) -> bool {
        !self.read_only && self.lock.is_none()
    }

    /// Marks the folder as read-only, so that its database will be opened only for reading. The lock stays held.
    pub(crate) const fn forbid_writing(&mut self) {
        self.read_only = true;
    }

    pub(crate) fn lacks_room(&self) -> bool {
        self.lacks_room.load(Ordering::Acquire)
    }

    pub(crate) fn set_lacks_room(&self, lacks_room: bool) {
        self.lacks_room.store(lacks_room, Ordering::Release);
    }

    /// Notes whether the folder has a database and its disk is full. No process may have that database open to write.
    pub(crate) fn check_room(&self) {
        let has_database = self.database().metadata().is_ok_and(|file| file.len() > 0);
        self.set_lacks_room(!self.read_only && has_database && disk::is_disk_full(&self.dir));
    }

    /// Reads the number of the database's last commit from the lock file, if that is open and has one.
    pub(crate) fn last_commit(&self) -> Result<Option<u32>, OpenError> {
        let Some(lock) = &self.lock else { return Ok(None) };
        last_commit::read(lock).map_err(|e| OpenError::io(&self.dir.join(LOCK), "read the file", e))
    }

    /// Erases the number of the last commit from the lock file, before the folder gets another database. That database
    /// would otherwise seem to have lost commits.
    pub(crate) fn forget_last_commit(&self) -> Result<(), OpenError> {
        let (Some(lock), Some(_)) = (&self.lock, self.last_commit()?) else { return Ok(()) };
        let emptied = lock.set_len(0).and_then(|()| lock.sync_all());
        emptied.map_err(|e| OpenError::io(&self.dir.join(LOCK), "empty the file", e))
    }

    /// Returns the handle that records the number of each commit in the lock file. It shares the lock, so the folder
    /// stays locked until both are dropped.
    pub(crate) fn track_commits(&self) -> Result<LastCommit, OpenError> {
        let lock = self.lock.as_ref().ok_or_else(|| OpenError::in_use(&self.dir))?;
        lock.try_clone().map(LastCommit::new).map_err(|e| OpenError::io(&self.dir.join(LOCK), "open the file", e))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.dir
    }

    /// Returns the path of the folder's database file, `items.db`.
    pub(crate) fn database(&self) -> PathBuf {
        self.dir.join(DATABASE)
    }

    /// Returns the path of the database's write-ahead log, `items.db-wal`.
    pub(crate) fn log(&self) -> PathBuf {
        self.dir.join(LOG)
    }

    /// Returns the path of `registrar.db`, the database file of a folder that registrar 0.1.0 has made (format 1).
    pub(crate) fn first_database(&self) -> PathBuf {
        self.dir.join(FIRST_DATABASE)
    }

    /// Returns the URI by which `SQLite` reads a database of this folder. If the folder is read-only or full, and has
    /// no write-ahead log, the URI says `immutable`, so that `SQLite` does not try to create the files of a log.
    pub(crate) fn uri(&self, file: &Path) -> Result<String, OpenError> {
        let has_log = fs::metadata(file.with_extension("db-wal")).is_ok_and(|log| log.len() > 0);
        if self.lacks_room() && has_log {
            return Ok(uri_of(file, false)? + readers::PRIVATE_INDEX);
        }
        uri_of(file, (self.read_only || self.lacks_room()) && !has_log)
    }

    /// The URI by which `SQLite` reads the database file alone, even if a log lies beside it.
    pub(crate) fn uri_without_log(&self) -> Result<String, OpenError> {
        uri_of(&self.database(), true)
    }

    /// Makes the names of new files in the folder outlive a power failure.
    pub(crate) fn sync(&self) -> Result<(), OpenError> {
        sync_folder(&self.dir).map_err(|e| OpenError::path_io(&self.dir, "sync the folder", e))
    }

    /// Reads the format file of the data folder. A folder without that file and without data is set up as a new one, in
    /// the current format.
    pub(crate) fn format(&self) -> Result<Format, OpenError> {
        self.check_finished()?;

        let file = self.dir.join(FORMAT);
        let format = match fs::read_to_string(&file) {
            Ok(text) => check_format_text(&file, &self.dir, &text)?,
            Err(error) if error.kind() == io::ErrorKind::InvalidData => return Err(OpenError::unknown_format(&file)),
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                return Err(OpenError::io(&file, "read the format file", error));
            }
            // The format file is missing. A database without it belongs to another program.
            Err(_) if has_database(&self.dir)? => return Err(OpenError::no_format(&self.dir)),
            Err(_) if self.log().exists() => return Err(self.no_database()),
            Err(_) => {
                self.forget_last_commit()?;
                Marker::New.put(&self.dir)?;
                self.write_format()?;
                let folder = self.dir.components().as_path().display();
                tracing::warn!("{folder} is a new, empty data folder, because it held no registry");
                return Ok(Format::Current);
            }
        };

        // If an empty table replaced the missing database, it would assign every id again.
        if format == Format::Current && !self.database().exists() && self.first_database().exists() {
            return Err(OpenError::unusable(
                &self.dir,
                "was taken over from registrar 0.1.0, but its items.db is missing",
            ));
        }
        Ok(format)
    }

    /// Atomically writes the folder's format file, with the number of the current format.
    pub(crate) fn write_format(&self) -> Result<(), OpenError> {
        let text = format!("{FORMAT_NAME} {FORMAT_NUMBER}\n");
        replace_file(&self.dir.join(FORMAT), text.as_bytes(), FilePermissions::OwnerOnly)
            .map_err(|e| OpenError::path_io(&self.dir, "write the format file", e))?;
        tracing::trace!(step = "format written");
        Ok(())
    }
}

/// Returns the URI by which `SQLite` reads the database at an absolute path. With `is_fixed`, `SQLite` takes the file
/// as immutable, and neither reads nor creates a write-ahead log.
pub(crate) fn uri_of(file: &Path, is_fixed: bool) -> Result<String, OpenError> {
    let name = file.to_str().ok_or_else(|| OpenError::unusable(file, "has a name that is not UTF-8"))?;
    let escaped = name.replace('%', "%25").replace('?', "%3f").replace('#', "%23");
    Ok(format!("file://{escaped}?{}", if is_fixed { "immutable=1" } else { "mode=ro" }))
}

fn has_database(dir: &Path) -> Result<bool, OpenError> {
    let has = |name| dir.join(name).try_exists().map_err(|e| OpenError::path_io(dir, "look into the folder", e));
    Ok(has(DATABASE)? || has(FIRST_DATABASE)?)
}

fn check_format_text(file: &Path, dir: &Path, text: &str) -> Result<Format, OpenError> {
    let number = text.trim_end().strip_prefix(FORMAT_NAME).and_then(|rest| rest.strip_prefix(' '));
    match number.map(str::parse::<u32>) {
        Some(Ok(1)) => Ok(Format::First),
        Some(Ok(FORMAT_NUMBER)) => Ok(Format::Current),
        Some(Ok(newer)) if newer > FORMAT_NUMBER => {
            Err(OpenError::newer_format(dir, format!("format {newer}, this one reads {FORMAT_NUMBER}")))
        }
        _ => Err(OpenError::unknown_format(file)),
    }
}

/// Creates `dir` and its missing parents, and syncs them so that they survive a power failure.
pub(crate) fn create_durably(dir: &Path) -> Result<(), OpenError> {
    match fs::metadata(dir) {
        Ok(found) if found.is_dir() => return Ok(()),
        Ok(_) => return Err(OpenError::not_a_folder(dir)),
        Err(e) if e.kind() == io::ErrorKind::NotFound => {}
        Err(e) => return Err(OpenError::path_io(dir, "use the folder", e)),
    }
    let missing: Vec<&Path> = dir.ancestors().take_while(|folder| !folder.exists()).collect();
    private::create_folder(dir).map_err(|e| OpenError::path_io(dir, "create the folder", e))?;
    missing
        .iter()
        .filter_map(|folder| folder.parent())
        .try_for_each(sync_folder)
        .map_err(|e| OpenError::path_io(dir, "sync the folder", e))
}

/// Converts a failure to lock the folder into an `OpenError`. The lock is taken before the database is opened, because
/// `SQLite` lets a second process open it and wait for the first.
fn locked(dir: &Path, outcome: Result<(), TryLockError>) -> Result<(), OpenError> {
    outcome.map_err(|e| match e {
        TryLockError::WouldBlock => OpenError::in_use(dir),
        TryLockError::Error(e) => OpenError::io(&dir.join(LOCK), "lock the file", e),
    })
}

fn forbids_writing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::ReadOnlyFilesystem | io::ErrorKind::PermissionDenied)
}

#[cfg(unix)]
pub(crate) fn sync_folder(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

/// Does nothing, because systems other than Unix cannot open a folder as a file in order to sync it.
#[cfg(not(unix))]
pub(crate) fn sync_folder(_: &Path) -> io::Result<()> {
    Ok(())
}
