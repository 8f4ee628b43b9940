//! `Place`: the line of a schema file that a finding points to.

use crate::files::text::SourceFile;
use registrar_text::shorten;
use serde::Serialize;
use std::path::PathBuf;

/// The most characters of a source line that a finding shows. A generated schema is often one line.
const MAX_EXCERPT: usize = 160;

/// The line of a schema file that a finding points to, with an excerpt of that line.
#[derive(Clone, Serialize)]
pub(crate) struct Place {
    pub(crate) file: String,
    pub(crate) line: usize,
    #[serde(skip)]
    pub(crate) excerpt: String,
    #[serde(skip)]
    pub(crate) path: PathBuf,
    /// Whether the file is one that the checked schema imports.
    #[serde(skip)]
    pub(crate) is_in_import: bool,
}

impl Place {
    pub(crate) fn new(file: &SourceFile, line: usize, text: &str) -> Self {
        let excerpt = shorten(text.trim(), MAX_EXCERPT).replace('\t', " ");
        Self { file: file.label.clone(), line, excerpt, path: file.path.clone(), is_in_import: false }
    }
}
