//! What a push says about encryption beyond a single file: rules that select nothing, missing KEKs, and new fields.

use super::graph::SchemaNode;
use super::{Action, Push, Step};
use crate::review::{IdleRules, effective_rules};
use registrar_api::ErrorCode;
use registrar_client::{Error, ErrorKind, Transport, calls};
use registrar_explain::REGISTRY_FLAGS;
use registrar_explain::hazards::{Rules, encryption_note, is_encryption, rule_name};
use registrar_model::{JavaString, Rule};
use registrar_text::Command;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const KEK_NAME: &str = "encrypt.kek.name";
/// The rule parameters that name a KMS key. If a rule has both, the first producer creates a missing KEK.
const KMS_PARAMETERS: [&str; 2] = ["encrypt.kms.type", "encrypt.kms.key.id"];

/// Returns a rule's parameter as clients find it: in the rule, or else in the properties of the metadata. An empty
/// value gives `None`.
fn parameter<'a>(rules: &'a Rules, rule: &'a Rule, name: &str) -> Option<&'a str> {
    let own = rule.params.as_ref().and_then(|params| params.get(&JavaString::from(name)));
    let value = own.map(String::as_str).or_else(|| rules.metadata.as_ref()?.property(name));
    value.filter(|value| !value.is_empty())
}

/// Returns the metadata and rules that a new version of this file would have, including those that it inherits from the
/// `latest` version and the subject's `config`.
///
/// Returns `None` for rules of the registry that cannot be read. The review of a new version reports those, and they
/// must not stop the push of an unchanged file.
pub(super) fn expected_rules(unit: &SchemaNode, latest: Option<&Value>, config: Option<Value>) -> Option<Rules> {
    let inherited = latest.map(Rules::from_json).transpose().ok()?;
    effective_rules(&unit.settings.complete(json!({})), inherited.as_ref(), &config.unwrap_or_default()).ok()
}

fn note_on<'s>(steps: impl Iterator<Item = &'s Step>) -> Option<String> {
    let fields: BTreeSet<_> = steps.flat_map(|step| &step.newly_encrypted).cloned().collect();
    encryption_note(&Vec::from_iter(fields))
}

impl Push<'_> {
    /// Warns of each ENCRYPT rule of `registrar.toml` that selects no field. The plan must be that of a whole project.
    pub fn warn_of_idle_rules(&self, plan: &[Step]) -> Result<(), Error> {
        let mut rules = IdleRules::default();
        for step in plan {
            let unit = &self.graph.units[step.unit];
            rules.add_file(&unit.schema, &unit.settings, step.expected_rules.as_ref())?;
        }
        rules.warn(self.options.reporter);
        Ok(())
    }

    /// Warns of each KEK that the registry lacks and that clients cannot create. It makes one request for each KEK.
    pub async fn warn_of_missing_keks(&self, plan: &[Step]) {
        let mut rule_by_kek = BTreeMap::new();
        let mut without_kek = BTreeSet::new();
        for rules in plan.iter().filter_map(|step| step.expected_rules.as_ref()) {
            for rule in rules.all().filter(|rule| is_encryption(rule) && !rule.disabled) {
                let Some(kek) = parameter(rules, rule, KEK_NAME) else {
                    without_kek.insert(rule_name(rule));
                    continue;
                };
                if KMS_PARAMETERS.iter().any(|name| parameter(rules, rule, name).is_none()) {
                    rule_by_kek.insert(kek, rule_name(rule));
                }
            }
        }

        for rule in without_kek {
            let warning =
                format!("the rule {rule} names no KEK, so producers will fail; add \"{KEK_NAME}\" to its params");
            self.options.reporter.warn(&warning);
        }
        for (kek, rule) in rule_by_kek {
            self.check_kek(kek, rule).await;
        }
    }

    async fn check_kek(&self, kek: &str, rule: &str) {
        let reporter = self.options.reporter;
        match self.client.typed().call(calls::key_registry::kek(kek)).await {
            Ok(_) => {}
            Err(Error { kind: ErrorKind::Refused { code: Some(ErrorCode::KekOrDekNotFound), .. }, .. }) => {
                let create = Command::new("keks create", &[kek])
                    .flag("--kms-type", "TYPE")
                    .flag("--kms-key-id", "KEY")
                    .flags(reporter.given_flags(&REGISTRY_FLAGS));
                reporter.warn(&format!(
                    "the KEK {kek} of the rule {rule} does not exist, so producers will fail; create it with `{create}`"
                ));
            }
            Err(why) => reporter.note(&format!("it is not known whether the KEK {kek} exists: {why}")),
        }
    }

    pub(super) fn note_planned_encryption(&self, plan: &[Step]) {
        if plan.iter().all(|step| step.action != Action::Refused)
            && let Some(note) = note_on(plan.iter())
        {
            let condition = if self.is_known_registrar.get() { "" } else { "if this registry keeps rules, " };
            self.options.reporter.note(&format!("{condition}{note}"));
        }
    }

    /// Prints a note with the fields that the stored versions newly encrypt. It is also printed after a push that has
    /// failed half way, because the next one finds these fields encrypted already.
    pub(super) fn note_stored_encryption(&self, plan: &[Step]) {
        if let Some(note) = note_on(plan.iter().filter(|step| step.is_read_back)) {
            self.options.reporter.note(&note);
        }
    }
}
