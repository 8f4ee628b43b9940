//! The ENCRYPT rules of `registrar.toml` that select no field in any file of the project.

use super::hazards::rules_of;
use crate::project::PROJECT_FILE;
use crate::search::{FileSearch, SchemaSet};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use crate::tree::real_path;
use registrar_client::{Error, Reporter};
use registrar_explain::hazards::{Contract, Rules, is_encryption, rule_name, why_rule_is_idle};
use registrar_model::Rule;
use serde_json::json;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::PathBuf;

/// Collects, file by file, the ENCRYPT rules of `registrar.toml` that select no field.
#[derive(Default)]
pub(crate) struct IdleRules {
    /// The rules that have selected nothing so far, each with the reason.
    idle: HashMap<Rule, String>,
    /// The rules that select a field, or that apply to a file which cannot be analysed.
    settled: HashSet<Rule>,
}

impl IdleRules {
    /// Records which ENCRYPT rules in `settings` select a field of `file`. `in_registry` has the metadata and rules
    /// that the file gets in the registry, which may add further tags.
    pub(crate) fn add_file(
        &mut self,
        file: &LinkedSchema,
        settings: &Settings,
        in_registry: Option<&Rules>,
    ) -> Result<(), Error> {
        let own = rules_of(&settings.complete(json!({})), PROJECT_FILE)?;
        for rule in own.all().filter(|rule| is_encryption(rule)) {
            if self.settled.contains(rule) {
                continue;
            }
            if let Some(why) = why_idle_in(file, in_registry.unwrap_or(&own), rule) {
                self.idle.insert(rule.clone(), why);
            } else {
                self.idle.remove(rule);
                self.settled.insert(rule.clone());
            }
        }
        Ok(())
    }

    pub(crate) fn warn(&self, reporter: &dyn Reporter) {
        let sorted: BTreeSet<_> = self.idle.iter().map(|(rule, why)| (rule_name(rule), why)).collect();
        for (name, why) in sorted {
            reporter.warn(&format!(
                "the rule {name} of {PROJECT_FILE} encrypts no field in any of its files, because {why}"
            ));
        }
    }
}

/// Returns why `rule` selects no field of `file`, or `None` if it selects one. A file that cannot be analysed gives
/// `None` too, since it has a report of its own and may have such a field.
fn why_idle_in(file: &LinkedSchema, rules: &Rules, rule: &Rule) -> Option<String> {
    let schema = file.parsed().ok()?;
    why_rule_is_idle(Contract::new(&schema, &[]).with_rules(rules), rule).ok()?
}

impl SchemaSet {
    /// Warns of each ENCRYPT rule that selects no field. The set must be a whole project.
    pub fn warn_of_idle_rules(&self, reporter: &dyn Reporter) -> Result<(), Error> {
        let mut rules = IdleRules::default();
        for entry in self.entries.values() {
            rules.add_file(&entry.schema, &entry.settings, None)?;
        }
        rules.warn(reporter);
        Ok(())
    }
}

impl FileSearch {
    /// Returns whether there is a `registrar.toml`, and a search of the paths finds all its schemas.
    pub fn reads_whole_project(&self, paths: &[PathBuf]) -> bool {
        // A source such as stdin has no real path, and contains no root.
        let given: Vec<_> = paths.iter().filter_map(|path| real_path(path).ok()).collect();
        let is_given =
            |root: &PathBuf| real_path(root).is_ok_and(|root| given.iter().any(|path| root.starts_with(path)));
        self.language.is_none() && self.project.exists() && self.project.default_paths().iter().all(is_given)
    }
}
