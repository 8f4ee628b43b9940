//! Compares the configured owners of the pulled subjects with those that the project gives them.
//!
//! A pull records no owner, because a later push would undo the renaming of a team, and would need the role operator.

use super::Pull;
use super::destination::Destination;
use crate::project::config::contract::ContractTables;
use crate::project::config::{PROJECT_FILE, toml_text};
use crate::review::{count_and_name, registered};
use std::collections::BTreeMap;

impl Pull<'_> {
    /// Reads the configured owners of the selected subjects whose metadata name an owner too, which may be outdated.
    pub(super) async fn read_overriding_owners(&mut self) {
        let owned = self.contracts.iter().filter(|(_, contract)| !contract.owners().is_empty());
        let subjects: Vec<_> = owned.map(|(subject, _)| subject).collect();
        if subjects.is_empty() {
            return;
        }
        let read = async |subject: &String| {
            let config = registered::config(self.client, subject).await?;
            Ok(config.owner().map(|owner| (subject.clone(), owner.to_owned())))
        };
        let owners = self.workers().each("owners", subjects, read).await;
        match owners {
            Ok(owners) => self.owners = owners.into_iter().flatten().collect(),
            Err(why) => {
                self.reporter.warn(&format!("the owners of the subjects are not compared with {PROJECT_FILE}: {why}"));
            }
        }
    }

    /// Warns of the subjects whose owner a push would replace, and names those whose owner a promotion would not carry.
    pub(super) fn report_configured_owners(&self, destination: &Destination) {
        let mut unrecorded = Vec::new();
        let mut outdated = BTreeMap::<_, Vec<_>>::new();
        let mut replaced = BTreeMap::<_, Vec<_>>::new();
        for (path, file) in &self.files {
            for (subject, owner) in file.subjects.iter().filter_map(|subject| self.owners.get_key_value(subject)) {
                let settings = destination.search.project.settings(&destination.folder.join(path), &destination.folder);
                match &settings.owner {
                    None if settings.is_own() => {
                        let named =
                            ContractTables { metadata: settings.for_subject(subject).metadata, rules: None }.owners();
                        if named.iter().all(|name| name == owner) {
                            unrecorded.push(subject);
                        } else {
                            outdated.entry((owner, named.join(", "))).or_default().push(subject);
                        }
                    }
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
        for ((owner, named), subjects) in outdated {
            self.reporter.warn(&format!(
                "the owner of {} is in the registry's configuration, so a push to another context or registry would show {named} from the metadata in place of {owner}; to prevent that, add `owner = {}` to their entries in {PROJECT_FILE}",
                count_and_name(&subjects, "subjects", self.reporter),
                toml_text::string(owner)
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
