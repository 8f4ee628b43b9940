//! Warns where a checkout has other files than its repository: an empty submodule, or ignored files that Git cannot
//! name.

use crate::files::annotation::Annotation;
use crate::files::git;
use crate::files::tree::{is_skipped, relative};
use crate::project::search::FileSearch;
use registrar_client::Reporter;
use std::collections::BTreeSet;
use std::path::PathBuf;

impl FileSearch {
    /// Warns of each empty submodule below the absolute `paths`, and of a failure to run Git there. Returns the
    /// warnings as CI annotations.
    pub(crate) fn report_checkout(&self, paths: &[PathBuf], reporter: &dyn Reporter) -> Vec<Annotation> {
        let here = std::env::current_dir().unwrap_or_default();
        let mut warnings = Vec::new();
        for root in paths.iter().filter(|path| path.is_dir()) {
            let is_read = |folder: &&PathBuf| {
                !self.project.excludes(folder, root) && !folder.strip_prefix(root).into_iter().flatten().any(is_skipped)
            };
            match git::empty_submodules(root) {
                Ok(empty) => {
                    warnings.extend(empty.iter().filter(is_read).map(|folder| of_submodule(relative(folder, &here))));
                }
                Err(why) => warnings.push(of_failure(relative(root, &here), &why.message)),
            }
        }

        let mut seen = BTreeSet::new();
        warnings.retain(|warning| seen.insert(warning.message.clone()));
        for warning in &warnings {
            reporter.warn(&warning.message);
        }
        warnings
    }
}

fn of_submodule(file: String) -> Annotation {
    let message = format!(
        "the submodule {file} is empty, so its schemas are not read; run `git submodule update --init --recursive`, or exclude it"
    );
    Annotation { file, line: None, kind: "EMPTY_SUBMODULE", message }
}

fn of_failure(file: String, why: &str) -> Annotation {
    let why = why.split_whitespace().collect::<Vec<_>>().join(" ");
    let message =
        format!("the files that Git ignores are read too, such as build output, because Git cannot be asked: {why}");
    Annotation { file, line: None, kind: "GIT_FAILED", message }
}
