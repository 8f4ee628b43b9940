//! Creates files and folders that only their owner can use, whatever the umask, because the data holds sensitive
//! metadata, wrapped encryption keys and audit events.

use std::fs::{self, DirBuilder, OpenOptions};
use std::io::{self, ErrorKind};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

/// Returns options that open a file for writing. On Unix, a file that they create has mode 0600.
pub(crate) fn file() -> OpenOptions {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    options.mode(0o600);
    options.write(true);
    options
}

/// Creates the empty file of a database unless it exists. `SQLite` gives its logs the mode of that file.
pub(crate) fn create_database(path: &Path) -> io::Result<()> {
    match file().create_new(true).open(path) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        _ => Ok(()),
    }
}

/// Creates a folder with mode 0700. Missing parents get the usual mode, since they may come to hold other things.
pub(crate) fn create_folder(dir: &Path) -> io::Result<()> {
    dir.parent().map_or(Ok(()), fs::create_dir_all)?;
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    builder.mode(0o700);
    builder.recursive(true).create(dir)
}

/// Removes the permissions of other users from a folder, if it is empty. A failure is only logged: a mount point may
/// belong to somebody else, and the files in it get private permissions anyway.
pub(crate) fn close_if_empty(dir: &Path) {
    #[cfg(unix)]
    if fs::read_dir(dir).is_ok_and(|mut files| files.next().is_none()) {
        let closed = fs::metadata(dir).and_then(|found| {
            fs::set_permissions(dir, fs::Permissions::from_mode(found.permissions().mode() & !0o077))
        });
        if let Err(error) = closed {
            tracing::debug!(%error, folder = %dir.display(), "the file permissions of the folder could not be changed");
        }
    }
}
