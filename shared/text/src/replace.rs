//! The one way in which registrar writes a file. The content goes to a temporary file, which is synced and then renamed,
//! so that a kill or a full disk leaves either the whole old file or the whole new one.
//!
//! A writer holds a shared lock on the folder of its temporary files. A later writer that can lock the folder alone
//! therefore knows that the temporary files there are left from a killed process, and removes them.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::{fmt, thread};
use tempfile::{NamedTempFile, TempPath};

/// The Unix mode of a file that only its owner may read and write.
#[cfg(unix)]
const OWNER_ONLY: u32 = 0o600;
/// The start of a temporary file's name. The search for schemas skips a name that begins with a dot.
const PREFIX: &str = ".registrar-";
const SUFFIX: &str = ".tmp";
/// How many threads sync the files of a large batch. A file system serves simultaneous syncs with one write.
const SYNC_THREADS: usize = 16;
const LEAST_SYNCS_PER_THREAD: usize = 32;

/// The permissions of a file that is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FilePermissions {
    /// The permissions of the file that is replaced, or the usual ones of a new file if there is none.
    Kept,
    /// Only the owner may read and write the file, whatever its permissions were.
    OwnerOnly,
}

/// A failed write, with the file or folder that could not be written.
#[derive(Debug)]
pub struct WriteError {
    /// The file or folder.
    pub path: PathBuf,
    /// The error of the operating system.
    pub cause: io::Error,
}

impl WriteError {
    /// Returns a function that makes the error of a failed write of `path`.
    pub fn at(path: &Path) -> impl Fn(io::Error) -> Self {
        move |cause| Self { path: path.to_owned(), cause }
    }
}

impl fmt::Display for WriteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path.display(), self.cause)
    }
}

impl std::error::Error for WriteError {}

/// Writes a file in one step, whether it exists or not.
///
/// A symbolic link or a read-only file at `path` is replaced too, so a caller that wants otherwise must check first.
/// If the file system refuses to set `permissions`, as a mounted Windows share may, the file is replaced all the same.
/// It is then private, or has the permissions that the file system gives all files.
///
/// # Errors
/// If the folder cannot be written or synced. The temporary file does not stay.
pub fn replace_file(path: &Path, content: &[u8], permissions: FilePermissions) -> io::Result<()> {
    write_one(path, content, permissions, rename)
}

/// Writes a new file in one step, like [`replace_file`].
///
/// # Errors
/// Also [`ErrorKind::AlreadyExists`], if the file exists or another process creates it first.
pub fn create_file(path: &Path, content: &[u8], permissions: FilePermissions) -> io::Result<()> {
    write_one(path, content, permissions, |temporary, path| Ok(temporary.persist_noclobber(path)?))
}

fn write_one(
    path: &Path,
    content: &[u8],
    permissions: FilePermissions,
    publish: impl FnOnce(TempPath, &Path) -> io::Result<()>,
) -> io::Result<()> {
    let path = std::path::absolute(path)?;
    let folder = StagingFolder::claim(path.parent().ok_or(ErrorKind::IsADirectory)?);

    let file = folder.write(content, permissions_for(&path, permissions))?;
    sync_file(file.as_file())?;
    publish(file.into_temp_path(), &path)?;

    sync_if_possible(&folder.path)
}

/// Several files that are all written under temporary names before the first gets its own. A full disk therefore
/// changes none of them. Dropping the batch removes the temporary files.
#[derive(Debug)]
pub struct FileBatch {
    /// Each temporary file with its target. They are dropped before the folder's lock.
    files: Vec<(TempPath, PathBuf)>,
    folder: StagingFolder,
}

impl FileBatch {
    /// Begins a batch whose temporary files are in `folder`, which is created if it is missing.
    pub fn begin(folder: &Path) -> Result<Self, WriteError> {
        fs::create_dir_all(folder).map_err(WriteError::at(folder))?;
        Ok(Self { files: Vec::new(), folder: StagingFolder::claim(folder) })
    }

    /// Writes the content of `path` under a temporary name, unless the file has that content already.
    pub fn add(&mut self, path: &Path, content: &[u8]) -> Result<(), WriteError> {
        self.add_with(path, content, FilePermissions::Kept)
    }

    /// Does what [`Self::add`] does, for a file that is to have these `permissions`.
    pub fn add_with(&mut self, path: &Path, content: &[u8], permissions: FilePermissions) -> Result<(), WriteError> {
        if fs::read(path).is_ok_and(|old| old == content) {
            return Ok(());
        }
        let file = self.folder.write(content, permissions_for(path, permissions));
        self.files.push((file.map_err(WriteError::at(path))?.into_temp_path(), path.to_owned()));
        Ok(())
    }

    /// Returns whether the batch changes no file.
    pub fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// Gives the files their names in the order in which they were added, and creates the folders that they need.
    pub fn commit(self) -> Result<(), WriteError> {
        self.commit_after(|| Ok(()))
    }

    /// Commits like [`Self::commit`], and calls `prepare` when all files are on the disk and none has its name yet.
    pub fn commit_after(self, prepare: impl FnOnce() -> Result<(), WriteError>) -> Result<(), WriteError> {
        sync_all(&self.files, |(temporary, path)| sync_if_possible(temporary).map_err(WriteError::at(path)))?;
        prepare()?;

        let mut folders = BTreeSet::from([self.folder.path.clone()]);
        for (temporary, path) in self.files {
            if let Some(parent) = path.parent().filter(|parent| !parent.as_os_str().is_empty()) {
                fs::create_dir_all(parent).map_err(WriteError::at(parent))?;
                folders.insert(parent.to_owned());
            }
            rename(temporary, &path).map_err(WriteError::at(&path))?;
        }
        sync_all(&Vec::from_iter(folders), |folder| sync_if_possible(folder).map_err(WriteError::at(folder)))
    }
}

/// A folder in which this process makes temporary files.
#[derive(Debug)]
struct StagingFolder {
    path: PathBuf,
    /// The shared lock of the folder, or `None` if the file system or the folder's permissions allow none.
    _lock: Option<File>,
}

impl StagingFolder {
    fn claim(path: &Path) -> Self {
        remove_leftovers(path);
        let lock = File::open(path).ok().filter(|folder| folder.try_lock_shared().is_ok());
        Self { path: path.to_owned(), _lock: lock }
    }

    /// Writes a temporary file. If it is to have `permissions`, no other user can open it before it has them.
    fn write(&self, content: &[u8], permissions: Option<fs::Permissions>) -> io::Result<NamedTempFile> {
        let mut options = File::options();
        options.write(true).create_new(true);
        if permissions.is_some() {
            #[cfg(unix)]
            std::os::unix::fs::OpenOptionsExt::mode(&mut options, OWNER_ONLY);
        }
        let mut file =
            tempfile::Builder::new().prefix(PREFIX).suffix(SUFFIX).make_in(&self.path, |path| options.open(path))?;

        if let Some(permissions) = permissions {
            ignore_unsupported(file.as_file().set_permissions(permissions))?;
        }
        file.as_file_mut().write_all(content)?;
        Ok(file)
    }
}

/// Returns whether two names that differ only in case mean one file in `folder`, or in its nearest ancestor if it is
/// missing. It tries that with a temporary file, and returns `false` if it can create none.
pub fn ignores_case(folder: &Path) -> bool {
    let existing = folder.ancestors().find(|ancestor| ancestor.is_dir()).unwrap_or(Path::new("."));
    let Ok(probe) = tempfile::Builder::new().prefix(PREFIX).suffix(SUFFIX).tempfile_in(existing) else { return false };
    probe.path().with_extension("TMP").exists()
}

/// Returns whether a file has the name of one of this module's temporary files.
pub fn is_temporary_file(path: &Path) -> bool {
    path.file_name()
        .and_then(|name| name.to_str())
        .is_some_and(|name| name.starts_with(PREFIX) && name.ends_with(SUFFIX))
}

/// Removes the temporary files that killed processes have left in `folder`, unless another process is writing there.
fn remove_leftovers(folder: &Path) {
    // The list is made before the lock, so it has no file of a writer that begins while the lock keeps it out.
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let leftovers: Vec<_> = entries.map(|entry| entry.path()).filter(|path| is_temporary_file(path)).collect();
    if leftovers.is_empty() {
        return;
    }

    if let Ok(lock) = File::open(folder)
        && lock.try_lock().is_ok()
    {
        for file in leftovers {
            // A file that stays, such as another user's, hinders no write.
            let _ = fs::remove_file(file);
        }
    }
}

/// Renames a temporary file to `path`. If that is on another file system, it writes the file there once more.
fn rename(mut temporary: TempPath, path: &Path) -> io::Result<()> {
    match fs::rename(&temporary, path) {
        Err(error) if error.kind() == ErrorKind::CrossesDevices && temporary.parent() != path.parent() => {
            replace_file(path, &fs::read(&temporary)?, FilePermissions::Kept)
        }
        renamed => renamed.map(|()| temporary.disable_cleanup(true)),
    }
}

/// Returns the permissions for the new file at `path`, or `None` if it gets the usual ones.
fn permissions_for(path: &Path, wanted: FilePermissions) -> Option<fs::Permissions> {
    match wanted {
        #[cfg(unix)]
        FilePermissions::OwnerOnly => Some(std::os::unix::fs::PermissionsExt::from_mode(OWNER_ONLY)),
        _ => fs::metadata(path).ok().filter(fs::Metadata::is_file).map(|old| old.permissions()),
    }
}

/// Calls `sync` for each item, on several threads if there are many, and returns the first error.
fn sync_all<T: Sync>(items: &[T], sync: impl Fn(&T) -> Result<(), WriteError> + Sync) -> Result<(), WriteError> {
    if items.len() <= LEAST_SYNCS_PER_THREAD {
        return items.iter().try_for_each(sync);
    }
    let parts = items.chunks(items.len().div_ceil(SYNC_THREADS).max(LEAST_SYNCS_PER_THREAD));
    thread::scope(|scope| {
        let threads: Vec<_> = parts.map(|part| scope.spawn(|| part.iter().try_for_each(&sync))).collect();
        threads
            .into_iter()
            .try_for_each(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

/// Makes a file, or the names in a folder, survive a power failure, unless the file system or the permissions allow no
/// sync.
fn sync_if_possible(path: &Path) -> io::Result<()> {
    ignore_unsupported(File::open(path).and_then(|opened| sync_file(&opened)))
}

/// Makes an open file or folder survive a power failure, as far as its file system can.
///
/// On macOS, `sync_all` asks the device to flush its cache, which a network share refuses. A plain `fsync` may still work
/// there.
fn sync_file(file: &File) -> io::Result<()> {
    match file.sync_all() {
        Err(error) if is_unsupported(&error) => ignore_unsupported(rustix::fs::fsync(file).map_err(Into::into)),
        result => result,
    }
}

/// Turns the failure of an optional step into success, if the file system does not support or allow that step.
fn ignore_unsupported(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if is_unsupported(&error) => Ok(()),
        result => result,
    }
}

fn is_unsupported(error: &io::Error) -> bool {
    /// `ENOTSUP` of macOS and the BSDs, to which Rust gives no kind. Elsewhere, no call on a file returns this number.
    const NOT_SUPPORTED: i32 = 45;

    let kinds = [ErrorKind::PermissionDenied, ErrorKind::InvalidInput, ErrorKind::Unsupported];
    kinds.contains(&error.kind())
        || [NOT_SUPPORTED, rustix::io::Errno::NOTTY.raw_os_error()].map(Some).contains(&error.raw_os_error())
}
