//! Why a text is not a regular expression of Java.

use std::fmt;

/// The error for a pattern that `java.util.regex` refuses, or that nests too deeply for this crate. Its message reads
/// "… near index 3 in the pattern".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    message: String,
}

impl SyntaxError {
    pub(crate) fn new(message: String) -> Self {
        Self { message }
    }

    /// Returns the error message, which says what is wrong and near which index of the pattern.
    pub fn message(&self) -> &str {
        &self.message
    }
}

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for SyntaxError {}
