//! Prints the exposed fields that refuse no write, in one line for each rule and cause.

use registrar_client::Reporter;
use registrar_explain::exposure::{Exposures, UnappliedReason};
use registrar_model::Rule;
use registrar_text::{Command, name_some};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// Collects, schema by schema, the sensitive fields that stay plain text.
#[derive(Default)]
pub(crate) struct StandingExposures {
    /// The fields, by a description of the rule or tag that is not in force, and by the cause.
    plain_fields: BTreeMap<(String, UnappliedReason), PlainFields>,
    /// The encryption rules that need no further warning that they select no field.
    explained: HashSet<Rule>,
    denied_scopes: BTreeSet<String>,
}

#[derive(Default)]
struct PlainFields {
    fields: BTreeSet<String>,
    files: BTreeSet<String>,
    /// The commands that would register new versions of the files, each in backticks.
    register_commands: BTreeSet<String>,
}

impl StandingExposures {
    /// Records the standing `exposures` of a `file`. `register` is the command that gives its subject a new version.
    pub(crate) fn add(&mut self, file: &str, exposures: &Exposures, register: Option<&Command>) {
        for exposure in &exposures.standing {
            let plain = self.plain_fields.entry((exposure.description.clone(), exposure.reason.clone())).or_default();
            plain.fields.insert(exposure.field.clone());
            plain.files.insert(file.to_owned());
            plain.register_commands.extend(register.map(|command| format!("`{command}`")));
        }
        self.explained.extend(exposures.explained.iter().cloned());
        self.denied_scopes.extend(exposures.denied_scopes.iter().cloned());
    }

    /// Returns whether an encryption rule is accounted for here, so that it needs no warning that it selects no field.
    pub(crate) fn explains(&self, rule: &Rule) -> bool {
        self.explained.contains(rule)
    }

    /// Prints a warning for each rule or tag and cause. One that is dropped on purpose gets a note instead.
    pub(crate) fn report(&self, reporter: &dyn Reporter) {
        let list = |names: &BTreeSet<String>| {
            let names: Vec<_> = names.iter().map(String::as_str).collect();
            if reporter.is_verbose() { names.join(", ") } else { name_some(&names) }
        };
        for ((description, cause), plain) in &self.plain_fields {
            let fields = format!("{} in {}", list(&plain.fields), list(&plain.files));
            let commands = if !cause.needs_new_version() {
                String::new()
            } else if plain.register_commands.is_empty() {
                " with `registrar register SUBJECT FILE`".to_owned()
            } else {
                format!(" with {}", list(&plain.register_commands))
            };

            let line = format!("{description} leaves {fields} as plain text, because {cause}{commands}");
            match cause {
                UnappliedReason::OnPurpose { .. } => reporter.note(&line),
                UnappliedReason::Masked => reporter.warn(&format!("{description} does not encrypt {fields}; {cause}")),
                _ => reporter.warn(&line),
            }
        }

        if !self.denied_scopes.is_empty() {
            let scopes = list(&self.denied_scopes);
            reporter.note(&format!("the rules of {scopes} are not compared with the tagged fields, because you may not read that configuration"));
        }
    }
}
