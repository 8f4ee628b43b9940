//! Reads and decodes a whole text file, and refuses one that exceeds a size limit.

use crate::encoding::{decode, decode_latin1};
use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// The size limit for files that people write, 32 MiB. It stops a wrong path, such as that of a device or a backup,
/// before memory runs out.
pub const MAX_BYTES: u64 = 32 << 20;

/// Reads a text file of at most `max_bytes`, and decodes it with [`decode`].
pub fn read(path: &Path, max_bytes: u64) -> io::Result<String> {
    read_from(open(path, max_bytes)?, max_bytes)
}

/// Reads and decodes at most `max_bytes` of text like [`read`], but from a reader, such as stdin or an open file.
pub fn read_from(reader: impl Read, max_bytes: u64) -> io::Result<String> {
    decode(&read_bytes(reader, max_bytes)?)
}

/// Reads a text file like [`read`], but as ISO 8859-1 if it is not valid UTF-8. That suits Java's properties files.
pub fn read_latin1(path: &Path, max_bytes: u64) -> io::Result<String> {
    decode_latin1(&read_bytes(open(path, max_bytes)?, max_bytes)?)
}

/// Replaces a leading `~` by the home folder, as a shell would have done if the path were not in a file.
pub fn expand_home(path: &Path) -> io::Result<PathBuf> {
    let Ok(rest) = path.strip_prefix("~") else { return Ok(path.to_owned()) };
    let home =
        std::env::home_dir().ok_or_else(|| io::Error::other("~ stands for the home folder, but HOME is not set"))?;
    Ok(home.join(rest))
}

fn open(path: &Path, max_bytes: u64) -> io::Result<File> {
    let opened = File::open(path);
    #[cfg(unix)]
    let opened = opened.map_err(|error| crate::explain_denial(error, path, Some(path)));
    let file = opened?;
    if file.metadata()?.len() > max_bytes { Err(too_large(max_bytes)) } else { Ok(file) }
}

/// Reads all bytes without decoding them, and fails if there are more than `max_bytes`. It counts while it reads, since
/// pipes and devices have no length that could be checked before.
pub fn read_bytes(reader: impl Read, max_bytes: u64) -> io::Result<Vec<u8>> {
    // One byte beyond the limit is read, to tell input that is too large from input of exactly that size.
    let mut reader = reader.take(max_bytes.saturating_add(1));
    let mut bytes = Vec::new();
    reader.read_to_end(&mut bytes)?;
    if reader.limit() == 0 { Err(too_large(max_bytes)) } else { Ok(bytes) }
}

fn too_large(max_bytes: u64) -> io::Error {
    io::Error::new(ErrorKind::FileTooLarge, format!("it has more than {max_bytes} bytes"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endless_input_ends_at_the_limit() {
        assert_eq!(read_from(io::repeat(b'a'), 3).unwrap_err().kind(), ErrorKind::FileTooLarge);
        assert_eq!(read_from(&b"abc"[..], 3).unwrap(), "abc");
    }
}
