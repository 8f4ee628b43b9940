//! Why a database could not be opened.

use registrar_text::explain_denial;
use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

/// Why a database could not be opened. [`Display`](fmt::Display) is one line that names the place and the cause.
#[derive(Debug)]
pub struct OpenError {
    place: Option<PathBuf>,
    kind: OpenErrorKind,
}

#[derive(Debug)]
enum OpenErrorKind {
    InUse,
    NotAFolder,
    NewerFormat(String),
    UnknownFormat,
    NoFormat,
    Io { doing: &'static str, cause: io::Error },
    Database(String),
    Unusable(String),
}

impl OpenError {
    /// Whether the cause is that another process has locked the data folder, so that a later attempt may succeed.
    pub const fn is_in_use(&self) -> bool {
        matches!(self.kind, OpenErrorKind::InUse)
    }

    pub(crate) fn in_use(dir: &Path) -> Self {
        Self::at(dir, OpenErrorKind::InUse)
    }

    pub(crate) fn not_a_folder(dir: &Path) -> Self {
        Self::at(dir, OpenErrorKind::NotAFolder)
    }

    pub(crate) fn newer_format(dir: &Path, found: impl Into<String>) -> Self {
        Self::at(dir, OpenErrorKind::NewerFormat(found.into()))
    }

    pub(crate) fn unknown_format(file: &Path) -> Self {
        Self::at(file, OpenErrorKind::UnknownFormat)
    }

    pub(crate) fn no_format(dir: &Path) -> Self {
        Self::at(dir, OpenErrorKind::NoFormat)
    }

    /// Creates the error for a failed operation on a file in a data folder. `doing` follows the word "cannot" in the
    /// message, as in "cannot read the file".
    pub(crate) fn io(file: &Path, doing: &'static str, cause: io::Error) -> Self {
        let cause = explain_denial(cause, file, file.parent());
        Self::at(file, OpenErrorKind::Io { doing, cause })
    }

    /// Creates the error for a failed operation on a data folder itself, or on a file outside of data folders. `doing`
    /// follows the word "cannot" in the message, as in "cannot sync the folder".
    pub(crate) fn path_io(path: &Path, doing: &'static str, cause: io::Error) -> Self {
        Self::at(path, OpenErrorKind::Io { doing, cause: explain_denial(cause, path, Some(path)) })
    }

    /// Creates the error for a file or folder that cannot be used. Its message is the path, followed by `why`.
    pub(crate) fn unusable(place: &Path, why: &str) -> Self {
        Self::at(place, OpenErrorKind::Unusable(one_line(why)))
    }

    pub(crate) fn sqlite(place: Option<&Path>, error: &rusqlite::Error) -> Self {
        let cause = crate::disk::message(error).map_or_else(|| one_line(&error.to_string()), str::to_owned);
        Self { place: place.map(Path::to_owned), kind: OpenErrorKind::Database(cause) }
    }

    fn at(place: &Path, kind: OpenErrorKind) -> Self {
        Self { place: Some(place.to_owned()), kind }
    }
}

/// Collapses all white space to single spaces, because an error is shown as one line.
fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl fmt::Display for OpenError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.place {
            Some(place) => write!(f, "{}: ", place.display())?,
            None => f.write_str("in-memory database: ")?,
        }
        match &self.kind {
            OpenErrorKind::InUse => f.write_str("is in use by another registrar process; stop that one first"),
            OpenErrorKind::Unusable(why) => f.write_str(why),
            OpenErrorKind::NotAFolder => f.write_str("is not a folder"),
            OpenErrorKind::NewerFormat(found) => {
                write!(f, "was written by a newer registrar ({found}); this release cannot read it and left it alone")
            }
            OpenErrorKind::UnknownFormat => {
                f.write_str("does not say which format the data has; is this a registrar folder?")
            }
            OpenErrorKind::NoFormat => f.write_str("holds a database but no format file; is this a registrar folder? If it is a copy that SQLite or Litestream \
                 has made, run `registrar restore FOLDER --data NEW` with --old or --first-id"),
            OpenErrorKind::Io { doing, cause } => write!(f, "cannot {doing}: {cause}"),
            OpenErrorKind::Database(cause) => write!(f, "cannot open the database: {cause}"),
        }
    }
}

impl std::error::Error for OpenError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match &self.kind {
            OpenErrorKind::Io { cause, .. } => Some(cause),
            _ => None,
        }
    }
}
