//! Compares the configured owners of the pulled subjects with those that the project gives them.
//!
//! A pull records no owner, because a later push would undo the renaming of a team, and would need the role operator.

use super::Pull;
use super::destination::Destination;
use crate::project::config::PROJECT_FILE;
use crate::review::count_and_name;
use std::collections::BTreeMap;

impl Pull<'_> {
    /// Warns of the subjects whose owner a push would replace, and names those whose owner a promotion would not carry.
    pub(super) fn report_configured_owners(&self, destination: &Destination) {
        let mut unrecorded = Vec::new();
        let mut replaced = BTreeMap::<_, Vec<_>>::new();
        for (path, file) in &self.files {
            for (subject, owner) in file.subjects.iter().filter_map(|subject| self.owners.get_key_value(subject)) {
                let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);
                match &settings.owner {
                    None if settings.is_own() => unrecorded.push(subject),
                    Some(declared) if declared != owner => replaced.entry(owner).or_default().push(subject),
                    _ => {}
                }
            }
        }

        for (owner, subjects) in replaced {
            self.reporter.warn(&format!(
                "the registry has the owner {owner} for {}, which `push` would replace; to keep it, change `owner` in {PROJECT_FILE}",
                count_and_name(&subjects, "subjects", self.reporter)
            ));
        }
        if !unrecorded.is_empty() {
            self.reporter.note(&format!(
                "the owner of {} is in the registry's configuration; for a push to another context or registry to set it, add `owner` to {PROJECT_FILE}",
                count_and_name(&unrecorded, "subjects", self.reporter)
            ));
        }
    }
}
