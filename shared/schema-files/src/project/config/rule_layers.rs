//! Lists the places of `registrar.toml` that declare data contract rules or metadata for one schema.

use super::rule::RuleTarget;
use super::settings::Settings;
use super::{PROJECT_FILE, Project, Section};
use registrar_explain::exposure::{ForeignOwner, ForeignRules, RuleLayer};
use serde_json::Value;
use std::collections::HashSet;
use std::path::Path;

const TOP_LEVEL: &str = "the top level";

/// The encryption rules that a project declares anywhere. They make their tags sensitive in all its files.
#[derive(Default)]
pub(crate) struct ProjectRules {
    /// The rules of the `[[subjects]]` entries. Of those that select the same tags, only the first is kept.
    pub(crate) of_entries: Vec<ForeignRules>,
    /// The rules that only an environment other than the chosen one declares.
    pub(crate) of_other_environments: Vec<ForeignRules>,
}

impl Project {
    /// Returns the places in `registrar.toml` that declare data contract rules or metadata for a schema, the most
    /// general first: the top level, the environment, and the matching `[[subjects]]` entries. The entry that applies,
    /// if any, is last. The result is empty if no place declares either.
    pub(super) fn rule_layers(&self, target: RuleTarget<'_>, root: &Path) -> Vec<RuleLayer> {
        let mut layers = match &self.section.unmerged_layers {
            Some(layers) => layers.clone(),
            None => Vec::from_iter(self.section.layer(TOP_LEVEL)),
        };

        for (rank, position) in self.matching_rules(target, root).into_iter().enumerate().rev() {
            let entry = &self.section.subjects[position];
            let is_passed_over = rank > 0;
            if entry.rules.is_some() || entry.metadata.is_some() || (!is_passed_over && !layers.is_empty()) {
                let article = if is_passed_over { "the unused" } else { "the" };
                layers.push(RuleLayer {
                    place: format!("{article} [[subjects]] entry for {}", entry.files().glob),
                    table: entry.rules.clone().unwrap_or_default(),
                    metadata: entry.metadata.clone(),
                    is_passed_over,
                });
            }
        }
        layers
    }

    /// Returns the settings of a registration with this `body` that comes from no file, such as a draft. All rules of
    /// the project make their tags sensitive for it.
    pub(crate) fn settings_of_request(&self, body: &Value) -> Settings {
        let rules = self.project_rules();
        let general =
            self.section.unmerged_layers.clone().unwrap_or_else(|| Vec::from_iter(self.section.layer(TOP_LEVEL)));
        Settings { project_rules: rules.into(), rule_layers: general, ..Settings::of_request(body) }
    }

    /// Collects the encryption rules of all entries and of the other environments.
    pub(super) fn project_rules(&self) -> ProjectRules {
        let mut rules = ProjectRules {
            of_entries: self.section.foreign_entries(ForeignOwner::Schema, ""),
            ..ProjectRules::default()
        };
        for (name, other) in &self.section.environments {
            let layer = other.layer(&format!("the environment {name}"));
            rules.of_other_environments.extend(layer.and_then(|layer| foreign(&layer, ForeignOwner::Environment)));
            rules
                .of_other_environments
                .extend(other.foreign_entries(ForeignOwner::Environment, &format!(" of the environment {name}")));
        }
        rules
    }
}

fn foreign(layer: &RuleLayer, owner: ForeignOwner) -> Option<ForeignRules> {
    // The tables were read when the file was loaded.
    ForeignRules::new(format!("{} in {PROJECT_FILE}", layer.place), owner, layer.rules().ok()?)
}

impl Section {
    /// Returns the rules of those entries that select a tag which no earlier one does. `suffix` ends each one's name.
    fn foreign_entries(&self, owner: ForeignOwner, suffix: &str) -> Vec<ForeignRules> {
        let mut known_tags = HashSet::new();
        let mut found = Vec::new();
        for entry in &self.subjects {
            let of_subjects = entry.contracts.values().filter_map(|contract| contract.rules.as_ref());
            for table in entry.rules.iter().chain(of_subjects) {
                let place = format!("the [[subjects]] entry for {}{suffix}", entry.files().glob);
                let layer = RuleLayer { place, table: table.clone(), metadata: None, is_passed_over: false };
                let Some(rules) = foreign(&layer, owner) else { continue };

                let known_count = known_tags.len();
                known_tags.extend(rules.tags().into_iter().map(str::to_owned));
                if known_tags.len() > known_count {
                    found.push(rules);
                }
            }
        }
        found
    }

    /// Returns the data contract rules and metadata of the top level (`self`), followed by those of the `environment`
    /// called `name`. A section that has neither is left out.
    pub(super) fn layers_with(&self, environment: &Self, name: &str) -> Vec<RuleLayer> {
        self.layer(TOP_LEVEL).into_iter().chain(environment.layer(&format!("the environment {name}"))).collect()
    }

    /// Returns the data contract rules and metadata of this section of `registrar.toml`, or `None` if it has neither.
    /// `place` names the section in messages.
    fn layer(&self, place: &str) -> Option<RuleLayer> {
        (self.rules.is_some() || self.metadata.is_some()).then(|| RuleLayer {
            place: place.to_owned(),
            table: self.rules.clone().unwrap_or_default(),
            metadata: self.metadata.clone(),
            is_passed_over: false,
        })
    }
}
