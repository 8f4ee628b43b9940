//! The marker file that a folder has while an export renames and removes its files.

use crate::files::{self, at};
use registrar_model::SubjectGlob;
use registrar_text::{Command, FilePermissions, WriteError, replace_file};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::fs;
use std::path::Path;

/// The marker's name. Earlier releases refuse the folder too, because they take this for a misplaced schema.
const MARKER: &str = "export-unfinished.json";

/// The options of an export that has begun to change a folder. They are the content of the marker.
#[derive(Serialize, Deserialize)]
pub(super) struct UnfinishedExport {
    replace: bool,
    only: Vec<String>,
}

impl UnfinishedExport {
    pub(super) fn new(replace: bool, only: &[SubjectGlob]) -> Self {
        Self { replace, only: only.iter().map(|glob| glob.0.clone()).collect() }
    }

    /// Reads the marker of a folder, if it has one.
    pub(super) fn find(root: &Path) -> Result<Option<Self>, String> {
        let path = root.join(MARKER);
        if !path.exists() {
            return Ok(None);
        }
        let unreadable = |_| at(&path)("an export into this folder is unfinished; remove this file, and export again");
        serde_json::from_str(&files::read(&path)?).map(Some).map_err(unreadable)
    }

    /// Returns whether this export writes everything that an `earlier` one may have left half done.
    pub(super) fn finishes(&self, earlier: &Self) -> bool {
        let has_its_patterns = !earlier.only.is_empty() && earlier.only.iter().all(|glob| self.only.contains(glob));
        (self.replace || !earlier.replace) && (self.only.is_empty() || has_its_patterns)
    }

    /// Returns the error for a folder that has this marker.
    pub(super) fn refusal(&self, root: &Path) -> String {
        let mut export = Command::new("export", &[]).flag("--folder", &root.to_string_lossy());
        export = export.flags(self.replace.then_some("--replace"));
        export = export.flags(self.only.iter().flat_map(|glob| ["--only", glob]));
        at(root)(format!(
            "an export into this folder is unfinished, as {MARKER} shows; to finish it, run this against the same registry: {export}"
        ))
    }

    pub(super) fn mark(&self, root: &Path) -> Result<(), WriteError> {
        let path = root.join(MARKER);
        let text = format!("{:#}\n", json!(self));
        replace_file(&path, text.as_bytes(), FilePermissions::Kept).map_err(WriteError::at(&path))
    }
}

pub(super) fn unmark(root: &Path) -> Result<(), String> {
    let path = root.join(MARKER);
    fs::remove_file(&path).map_err(at(&path))
}

/// Fails if an export into the folder is unfinished.
pub(super) fn refuse(root: &Path) -> Result<(), String> {
    UnfinishedExport::find(root)?.map_or(Ok(()), |export| Err(export.refusal(root)))
}
