//! Reads files with secrets and certificates, refuses secret files with unsafe permissions, and detects when a file has
//! changed.

use registrar_text::{MAX_BYTES, explain_denial, how_to_protect};
use std::fs::{File, Metadata};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

const WRITABLE_BY_GROUP_OR_OTHERS: u32 = 0o022;
/// The permission bit that lets all users read a file. The group may read, since Kubernetes shares secrets that way.
const READABLE_BY_OTHERS: u32 = 0o004;

/// Reads a secret from a file, without a final line end. Fails if all users may read the file, or if its group or all
/// users may write it. The error names the file.
pub fn read_secret_file(path: &Path) -> Result<Vec<u8>, String> {
    read_unless(path, WRITABLE_BY_GROUP_OR_OTHERS | READABLE_BY_OTHERS)
        .map(|(bytes, _)| registrar_text::secret_bytes(&bytes))
}

/// Reads a secret text that may have several lines and `#` comments. The file needs the same permissions as for
/// [`read_secret_file`].
pub fn read_secret_text(path: &Path) -> Result<String, String> {
    text_of(path, &read_unless(path, WRITABLE_BY_GROUP_OR_OTHERS | READABLE_BY_OTHERS)?.0)
}

fn text_of(path: &Path, bytes: &[u8]) -> Result<String, String> {
    registrar_text::decode(bytes).map_err(|error| format!("cannot read {}: {error}", path.display()))
}

/// Reads a file of encryption keys or of webhooks, and fails if the group or others may write it. Such a file grants no
/// access to the registry, so it only logs a warning if others may read it, as Kubernetes mounts a secret by default.
pub fn read_key_file(path: &Path) -> Result<String, String> {
    let (bytes, metadata) = read_unless(path, WRITABLE_BY_GROUP_OR_OTHERS)?;
    let mode = mode_of(&metadata);
    if mode & READABLE_BY_OTHERS != 0 {
        let name = path.display();
        tracing::warn!("other users may read the key file {name} (mode {mode:o}); {}", how_to_protect(path, &metadata));
    }
    text_of(path, &bytes)
}

/// Returns the content and the metadata of a file that has none of the `forbidden` permissions.
fn read_unless(path: &Path, forbidden: u32) -> Result<(Vec<u8>, Metadata), String> {
    let name = path.display();
    let unreadable = |error| format!("cannot read {name}: {}", explain_denial(error, path, Some(path)));
    let file = File::open(path).map_err(unreadable)?;
    let metadata = file.metadata().map_err(unreadable)?;
    let mode = mode_of(&metadata);
    if mode & forbidden != 0 {
        return Err(format!(
            "other users may read or change {name} (mode {mode:o}); {}",
            how_to_protect(path, &metadata)
        ));
    }
    Ok((registrar_text::read_bytes(file, MAX_BYTES).map_err(unreadable)?, metadata))
}

/// Returns the permission bits of a regular file, and 0 for anything else. The mode of a pipe, as in `<(command)`, says
/// nothing about who can open it.
fn mode_of(metadata: &Metadata) -> u32 {
    if metadata.is_file() { metadata.mode() & 0o777 } else { 0 }
}

pub(crate) fn read_file(path: &Path) -> Result<Vec<u8>, String> {
    registrar_text::read(path, MAX_BYTES)
        .map(String::into_bytes)
        .map_err(|error| format!("cannot read {}: {error}", path.display()))
}

/// A value that changes when a file is written, replaced or given other permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileStamp {
    inode: u64,
    bytes: u64,
    changed: (i64, i64),
}

impl FileStamp {
    /// Returns the current stamp of the file at `path`, following symbolic links. Returns `None` if the file is missing
    /// or cannot be reached.
    pub fn of(path: &Path) -> Option<Self> {
        let file = std::fs::metadata(path).ok()?;
        Some(Self { inode: file.ino(), bytes: file.len(), changed: (file.ctime(), file.ctime_nsec()) })
    }
}
