//! Explains a "Permission denied" error with the file's owner and a command that fixes it, and advises how to protect a
//! file from other users. In a container, the user of the process is seldom the owner of what is mounted.

use crate::shell_word;
use std::fs::{File, Metadata};
use std::io::{self, ErrorKind};
use std::os::fd::OwnedFd;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

const AS_ROOT: &str = "as root (for a container, on the host and with the host's path)";

/// Extends a "Permission denied" error with the user of this process, the owner of `path`, and a command that mends it.
/// Other errors stay as they are.
///
/// `wanted` is what the user should own: the path itself, or its data folder. It is `None` for output, whose folder
/// may be shared with others.
pub fn explain_denial(error: io::Error, path: &Path, wanted: Option<&Path>) -> io::Error {
    if error.kind() != ErrorKind::PermissionDenied {
        return error;
    }
    match explanation(path, wanted) {
        Some(explanation) => io::Error::new(error.kind(), format!("{error}; {explanation}")),
        None => error,
    }
}

fn explanation(path: &Path, wanted: Option<&Path>) -> Option<String> {
    let user = process_user()?;
    let path = std::path::absolute(path).ok()?;
    let (obstacle, metadata) = path.ancestors().find_map(|path| Some((path, path.metadata().ok()?)))?;
    let owner = metadata.uid();

    let cure = match wanted {
        Some(wanted) => how_to_hand_over(wanted, user, owner),
        None => format!("write into a folder of that user, which `install -d -o {user} FOLDER` makes {AS_ROOT}"),
    };
    let alternative = if [user, 0].contains(&owner) {
        String::new()
    } else {
        format!(", or run registrar as the owner (in Docker, with --user {owner})")
    };

    Some(format!(
        "this process runs as user {user}, and {} belongs to user {owner} with mode {:o}; {cure}{alternative}",
        obstacle.display(),
        metadata.mode() & 0o777
    ))
}

fn how_to_hand_over(path: &Path, user: u32, owner: u32) -> String {
    let name = shell_word(&path.to_string_lossy());
    match path.try_exists() {
        Ok(true) if owner == user => format!("run `chmod -R u+rwX {name}`"),
        Ok(true) => format!("run `chown -R {user} {name}` {AS_ROOT}"),
        Ok(false) => format!("run `install -d -o {user} {name}` {AS_ROOT}"),
        Err(_) => format!("let user {user} enter that folder"),
    }
}

/// Returns advice, with a shell command, on how to keep other users out of a file so that this process can still read
/// it.
pub fn how_to_protect(path: &Path, metadata: &Metadata) -> String {
    let name = shell_word(&path.to_string_lossy());
    match process_user() {
        Some(user) if user != 0 && user != metadata.uid() => format!(
            "this process runs as user {user}, and the file belongs to user {}; \
             run `chmod 600 {name} && chown {user} {name}` {AS_ROOT}; in Kubernetes, set fsGroup and defaultMode 0440",
            metadata.uid()
        ),
        _ => format!("run: chmod 600 {name}"),
    }
}

/// Returns the user id of this process. The standard library has no `geteuid`, so it reads the owner of a new pipe.
fn process_user() -> Option<u32> {
    let (reader, _writer) = io::pipe().ok()?;
    Some(File::from(OwnedFd::from(reader)).metadata().ok()?.uid())
}
