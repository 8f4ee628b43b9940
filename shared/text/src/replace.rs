//! Replaces a user's file in one step, so that a crash leaves either the old content or the new one.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::Path;
use tempfile::NamedTempFile;

/// The Unix mode of a file that only its owner may read and write.
#[cfg(unix)]
const OWNER_ONLY: u32 = 0o600;

/// The permissions that [`replace_file`] gives the new file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FilePermissions {
    /// The permissions of the file that is replaced, or the usual ones of a new file if there is none.
    Kept,
    /// Only the owner may read and write the file, whatever its permissions were.
    OwnerOnly,
}

/// Writes `content` to a new temporary file beside `path`, syncs it, and renames it to `path`. No other file is touched.
///
/// A symbolic link or a read-only file at `path` is replaced too, so a caller that wants otherwise must check first.
/// If the file system refuses to set `permissions`, as a mounted Windows share may, the file is replaced all the same.
/// It is then private, or has the permissions that the file system gives all files.
///
/// # Errors
/// If the folder cannot be written or synced. The temporary file does not stay.
pub fn replace_file(path: &Path, content: &[u8], permissions: FilePermissions) -> io::Result<()> {
    let path = std::path::absolute(path)?;
    let folder = path.parent().ok_or(ErrorKind::IsADirectory)?;
    let permissions = permissions_for(&path, permissions);
    let mut file = create_temporary_file(folder, permissions.is_some())?;

    if let Some(permissions) = permissions {
        ignore_unsupported(file.as_file().set_permissions(permissions))?;
    }
    file.as_file_mut().write_all(content)?;
    file.as_file().sync_all()?;
    file.persist(&path)?;

    sync_folder(folder)
}

/// Returns the permissions for the new file at `path`, or `None` if it gets the usual ones.
fn permissions_for(path: &Path, wanted: FilePermissions) -> Option<fs::Permissions> {
    match wanted {
        #[cfg(unix)]
        FilePermissions::OwnerOnly => Some(std::os::unix::fs::PermissionsExt::from_mode(OWNER_ONLY)),
        _ => fs::metadata(path).ok().filter(fs::Metadata::is_file).map(|old| old.permissions()),
    }
}

/// Creates a file under a name that nothing in `folder` has. With `is_private`, no other user can open it.
fn create_temporary_file(folder: &Path, is_private: bool) -> io::Result<NamedTempFile> {
    let mut options = File::options();
    options.write(true).create_new(true);
    if is_private {
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, OWNER_ONLY);
    }

    // The search for schemas skips a name that begins with a dot, in case a crash leaves the file behind.
    tempfile::Builder::new().prefix(".registrar-").suffix(".tmp").make_in(folder, |path| options.open(path))
}

/// Makes a rename in `folder` survive a crash, unless the file system or the folder's permissions allow no sync.
fn sync_folder(folder: &Path) -> io::Result<()> {
    ignore_unsupported(File::open(folder).and_then(|folder| folder.sync_all()))
}

/// Turns the failure of an optional step into success, if the file system does not support or allow that step.
fn ignore_unsupported(result: io::Result<()>) -> io::Result<()> {
    let unsupported = [ErrorKind::PermissionDenied, ErrorKind::InvalidInput, ErrorKind::Unsupported];
    match result {
        Err(error) if unsupported.contains(&error.kind()) => Ok(()),
        result => result,
    }
}
