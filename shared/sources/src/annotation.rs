//! A warning about the project as a whole, which a CI job also shows at its file.

/// A warning with its place.
pub struct Annotation {
    /// The path from the working directory.
    pub file: String,
    /// The first line is 1.
    pub line: Option<usize>,
    /// A name such as `UNUSED_RULE`.
    pub kind: &'static str,
    /// What is wrong, and what to do.
    pub message: String,
}
