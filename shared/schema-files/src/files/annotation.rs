//! `Annotation`: a warning about the project as a whole, which a CI job also shows at its file.

/// A warning about the project, with the file and line at which a CI job shows it.
pub struct Annotation {
    /// The file that the warning is about, relative to the working directory.
    pub file: String,
    /// The line that the warning is about, counted from 1, or `None` for the whole file.
    pub line: Option<usize>,
    /// The kind of warning, such as `UNUSED_RULE`.
    pub kind: &'static str,
    /// What is wrong, and what to do.
    pub message: String,
}
