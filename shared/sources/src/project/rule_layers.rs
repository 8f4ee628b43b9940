//! The places of `registrar.toml` that declare data contract rules for one schema.

use super::Project;
use super::rule::RuleTarget;
use crate::rule_layer::RuleLayer;
use std::path::Path;

impl Project {
    /// Returns the tables `rules` that are declared for a schema, the most general first. The last is that of the
    /// `[[subjects]]` entry which applies, if any. The result is empty if no place declares rules.
    pub(super) fn rule_layers(&self, target: RuleTarget<'_>, root: &Path) -> Vec<RuleLayer> {
        let (general, of_environment) = match &self.section.unmerged_rules {
            Some([general, of_environment]) => (general.as_ref(), of_environment.as_ref()),
            None => (self.section.rules.as_ref(), None),
        };

        let mut layers = Vec::new();
        if let Some(table) = general {
            layers.push(RuleLayer { place: "the top level".to_owned(), table: table.clone(), is_passed_over: false });
        }
        if let Some(table) = of_environment {
            let place = format!("the environment {}", self.environment().unwrap_or_default());
            layers.push(RuleLayer { place, table: table.clone(), is_passed_over: false });
        }

        for (rank, position) in self.matching_rules(target, root).into_iter().enumerate().rev() {
            let entry = &self.section.subjects[position];
            let is_passed_over = rank > 0;
            if entry.rules.is_some() || (!is_passed_over && !layers.is_empty()) {
                let article = if is_passed_over { "the unused" } else { "the" };
                let place = format!("{article} [[subjects]] entry for {}", entry.files().glob);
                layers.push(RuleLayer { place, table: entry.rules.clone().unwrap_or_default(), is_passed_over });
            }
        }
        layers
    }
}
