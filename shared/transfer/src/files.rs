//! Helpers that read and replace whole files, with errors that name the file.

use registrar_text::{FilePermissions, explain_denial, replace_file};
use sha2::{Digest, Sha256};
use std::fmt::Display;
use std::path::Path;
use std::{fs, io};

/// The size of the largest file that is read. It is so high because a dump or bundle holds a whole registry.
const MAX_BYTES: u64 = 16 << 30;

/// Returns a function that puts the path in front of an error.
pub(crate) fn at<E: Display>(path: &Path) -> impl Fn(E) -> String {
    move |error| format!("{}: {error}", path.display())
}

/// Returns a function that turns a failed write into a message, which names the path and explains a denied permission.
pub(crate) fn unwritable(path: &Path) -> impl Fn(io::Error) -> String {
    move |error| at(path)(explain_denial(error, path, None))
}

pub(crate) fn read(path: &Path) -> Result<String, String> {
    registrar_text::read(path, MAX_BYTES).map_err(at(path))
}

/// Returns whether a path is `-`, which stands for stdin or stdout.
pub(crate) fn is_stream(path: &Path) -> bool {
    path == Path::new("-")
}

pub(crate) fn read_or_stdin(path: &Path) -> Result<String, String> {
    if is_stream(path) {
        return registrar_text::read_from(io::stdin().lock(), MAX_BYTES).map_err(at(Path::new("stdin")));
    }
    read(path)
}

/// Replaces a file in one step that survives a crash. Only the owner may read the new file.
pub(crate) fn replace(path: &Path, text: &str) -> Result<(), String> {
    if fs::symlink_metadata(path).is_ok_and(|found| !found.is_file()) {
        return Err(at(path)("this is not a regular file"));
    }
    replace_file(path, text.as_bytes(), FilePermissions::OwnerOnly).map_err(unwritable(path))
}

/// Returns the SHA-256 hash of a text in lower-case hexadecimal, as `sha256sum` prints it.
pub(crate) fn checksum(text: &str) -> String {
    let digits = Sha256::digest(text).into_iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}
