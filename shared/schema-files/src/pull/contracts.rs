//! Makes sure that the metadata and rules of the pulled subjects reach the project, so that a promotion carries them.

use super::Pull;
use super::destination::Destination;
use crate::project::config::PROJECT_FILE;
use crate::review::count_and_name;

impl Pull<'_> {
    /// Returns whether a selected subject has metadata or rules, which a promotion must carry.
    pub(super) fn has_contracts(&self) -> bool {
        self.contracts.values().any(|contract| !contract.is_empty())
    }

    /// Warns of the subjects whose metadata or rules the project does not declare. That happens where an author has
    /// edited `registrar.toml`, since a pull changes none of an author's entries.
    pub(super) fn warn_of_unrecorded_contracts(&self, destination: &Destination) {
        let mut unrecorded = Vec::new();
        for (path, file) in &self.files {
            for (subject, pulled) in file.subjects.iter().filter_map(|subject| self.contracts.get_key_value(subject)) {
                if pulled.is_empty() {
                    continue;
                }
                let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);
                let declared = settings.for_subject(subject);
                let lacks_metadata = pulled.metadata.is_some() && declared.metadata.is_none();
                if declared.is_own() && (lacks_metadata || (pulled.rules.is_some() && declared.rules.is_none())) {
                    unrecorded.push(subject);
                }
            }
        }

        if !unrecorded.is_empty() {
            self.reporter.warn(&format!(
                "the metadata and rules of {} are not in {PROJECT_FILE}: new versions of these subjects inherit them, but a push to another context or registry has none; to get entries that have them, pull with a pattern into an empty folder",
                count_and_name(&unrecorded, "subjects", self.reporter)
            ));
        }
    }
}
