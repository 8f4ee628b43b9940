//! Lists the places of `registrar.toml` that declare data contract rules or metadata for one schema.

use super::rule::RuleTarget;
use super::rule_layer::RuleLayer;
use super::{Project, Section};
use serde_json::{Map, Value};
use std::path::Path;

const TOP_LEVEL: &str = "the top level";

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

    /// Returns the `[[subjects]]` entries that declare data contract rules, for any file.
    pub(crate) fn entries_with_rules(&self) -> impl Iterator<Item = RuleLayer> {
        self.section.subjects.iter().filter_map(|entry| {
            let place = format!("the [[subjects]] entry for {}", entry.files().glob);
            Some(RuleLayer { place, table: entry.rules.clone()?, metadata: None, is_passed_over: false })
        })
    }

    /// Returns the tables of data contract rules that only an environment other than the chosen one declares.
    pub(crate) fn rules_of_other_environments(&self) -> impl Iterator<Item = &Map<String, Value>> {
        self.section
            .environments
            .values()
            .flat_map(|other| other.rules.iter().chain(other.subjects.iter().filter_map(|entry| entry.rules.as_ref())))
    }
}

impl Section {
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
