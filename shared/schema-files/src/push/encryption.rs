//! The warnings and notes of a push about encryption: rules without effect, missing key encryption keys, and newly
//! encrypted fields.

use super::foreign_rules::ForeignRuleSearch;
use super::step::ReadBack;
use super::{Action, Push, Step};
use crate::project::config::Project;
use crate::project::graph::SchemaNode;
use crate::review::{IdleRules, RegistryRules, SubjectRules, UnappliedRules};
use registrar_api::ErrorCode;
use registrar_client::view::{self, Absence, ConfigRules, Rules, ScopeConfig, rule_name};
use registrar_client::{ErrorKind, Failure, Transport, calls, scopes_above};
use registrar_explain::hazards::{Contract, encryption_note, encryption_note_on, find_ignored_tags};
use registrar_explain::{REGISTRY_FLAGS, SOURCE_FLAGS};
use registrar_model::{ContextName, JavaString, Rule, Subject};
use registrar_text::{Command, name_some};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

const KEK_NAME: &str = "encrypt.kek.name";
/// The parameters of an encryption rule that name a KMS key. If a rule has both, the first producer creates the key
/// encryption key (KEK) if that is missing.
const KMS_PARAMETERS: [&str; 2] = ["encrypt.kms.type", "encrypt.kms.key.id"];

/// Returns a rule's parameter as clients find it: in the rule, or else in the properties of the metadata. An empty
/// value gives `None`.
fn parameter<'a>(rules: &'a Rules, rule: &'a Rule, name: &str) -> Option<&'a str> {
    let own = rule.params.as_ref().and_then(|params| params.get(&JavaString::from(name)));
    let value = own.map(String::as_str).or_else(|| rules.metadata.as_ref()?.property(name));
    value.filter(|value| !value.is_empty())
}

/// Returns the data contract rules of a subject's `config` and of its `latest` version, and those that a new version of
/// the file would get.
///
/// Returns `None` if any of these rules cannot be parsed. The review of a new version reports that, and it must not
/// stop the push of an unchanged file.
pub(super) fn registry_rules(
    unit: &SchemaNode,
    latest: Option<&Value>,
    config: &ScopeConfig,
) -> Option<Box<RegistryRules>> {
    let latest = latest.map(Rules::from_json).transpose().ok()?;
    let config = config.rules().ok()?;
    let expected = config.apply(&unit.settings.own_rules().ok()?, latest.as_ref());
    Some(Box::new(RegistryRules { config, expected, latest }))
}

/// Returns the phrase for a warning that says what producers do if they cannot run an encryption rule. The rule's
/// action `onFailure` decides whether they fail or write plain text.
fn failure_effect(rule: &Rule) -> &'static str {
    // With two actions, the first is the one for writing.
    let action = rule.on_failure.as_deref().and_then(|actions| actions.split(',').next());
    if action == Some("NONE") { "will write plain text, because its onFailure is NONE" } else { "will fail" }
}

impl Push<'_> {
    /// Names each sensitive field that the clients of a subject which carries records would write as plain text. For
    /// the plan of a whole project, it also warns of the rules in force that select no field at all.
    pub async fn review_encryption(
        &self,
        plan: &[Step],
        project: &Project,
        is_whole_project: bool,
    ) -> Result<(), Failure> {
        let renewed_subjects: HashSet<_> = plan.iter().filter(|step| step.adds_version()).map(Step::target).collect();
        let carries_records = self.record_carriers(plan);
        let mut foreign = ForeignRuleSearch::new(self, project, plan)?;
        let mut enclosing_rules = HashMap::new();
        let mut denied_scopes = BTreeSet::new();
        let mut unapplied = UnappliedRules::default();
        let mut idle = IdleRules::default();

        for step in plan {
            let unit = &self.graph.units[step.unit];
            let in_registry = step.registry_rules.as_deref();
            // Clients encrypt an imported field by the rules of the importer, which is compared with all its imports.
            let is_only_imported = !carries_records(step);
            let has_unselected_tag = idle.add_file(&unit.schema, &unit.settings, in_registry, is_only_imported)?;
            // The subject of a copy belongs to another team, whose project declares its rules.
            if unit.settings.is_copy || is_only_imported {
                continue;
            }

            let target = step.target();
            if has_unselected_tag && !enclosing_rules.contains_key(target.context()) {
                let rules = self.read_enclosing_rules(target.context(), &mut denied_scopes).await;
                enclosing_rules.insert(target.context().clone(), rules);
            }
            let register = self.register_command(step);
            let keeps_latest = step.action == Action::Unchanged && !renewed_subjects.contains(&target);
            let foreign = foreign.for_step(step, has_unselected_tag, is_whole_project).await;
            let place = in_registry.map(|rules| SubjectRules {
                rules,
                keeps_latest,
                enclosing: enclosing_rules.get(target.context()).map_or(&[][..], Vec::as_slice),
                register: register.as_ref(),
                foreign: &foreign,
            });
            unapplied.add_file(&unit.schema, &unit.settings, place)?;
            if keeps_latest && step.version() == step.latest() {
                self.warn_of_ignored_tags(step);
            }
        }

        unapplied.report(self.options.reporter);
        if is_whole_project {
            idle.warn(&unapplied, self.options.reporter);
        }
        if !denied_scopes.is_empty() {
            self.options.reporter.note(&format!(
                "the encryption rules of {} are not compared with the tagged fields, because you may not read that configuration",
                name_some(&Vec::from_iter(denied_scopes))
            ));
        }
        Ok(())
    }

    /// Returns a test of whether producers write records under a step's subject, or whether it only serves importers.
    fn record_carriers(&self, plan: &[Step]) -> impl Fn(&Step) -> bool {
        let imports = plan.iter().flat_map(|step| self.graph.units[step.unit].schema.imports.iter());
        let imported: HashSet<_> = imports.map(|import| import.schema.identity()).collect();
        move |step| {
            let unit = &self.graph.units[step.unit];
            unit.settings.is_for_records(&step.subject) || !imported.contains(&unit.schema.own.identity())
        }
    }

    /// Warns of the tags in an unchanged file that clients ignore. A new version has those warnings in its report.
    fn warn_of_ignored_tags(&self, step: &Step) {
        let latest = step.registry_rules.as_ref().and_then(|rules| rules.latest.as_ref());
        let Some(rules) = latest.filter(|rules| rules.has_field_encryption()) else { return };
        let Ok(schema) = self.graph.units[step.unit].schema.parsed() else { return };
        for hazard in find_ignored_tags(Contract::new(&schema, &[]).with_rules(rules)) {
            self.options.reporter.warn(&format!("{}: {}", step.file, hazard.message));
        }
    }

    /// Returns the command that registers a step's file again, so that its subject inherits the rules of the
    /// configuration. Returns `None` if that would make an older schema the latest, or if the file is refused.
    fn register_command(&self, step: &Step) -> Option<Command> {
        let unit = &self.graph.units[step.unit];
        let is_earlier_in_series = unit.settings.version.is_some() && step.version() != step.latest();
        if is_earlier_in_series || matches!(step.action, Action::Older | Action::Refused) {
            return None;
        }

        let given_flags = self.options.reporter.given_flags(&[&REGISTRY_FLAGS[..], &SOURCE_FLAGS[..]].concat());
        let command = Command::new("register", &[&step.subject, &step.file]);
        Some(command.flags(unit.is_normalized().then_some("--normalize")).flags(given_flags))
    }

    /// Reads the rules of a context and of the whole registry, which a subject with its own configuration does not get.
    /// If the caller may not read one of those two configurations, its name is added to `denied`.
    async fn read_enclosing_rules(
        &self,
        context: &ContextName,
        denied: &mut BTreeSet<String>,
    ) -> Vec<(Subject, ConfigRules)> {
        let mut found = Vec::new();
        for scope in scopes_above(&Subject::new(context.clone(), "")) {
            match self.client.call(view::config_in_force(&scope)).await.and_then(|config| config.rules()) {
                Ok(rules) => found.push((scope, rules)),
                Err(why) if Absence::is_missing(&why) => {}
                Err(why) if why.is_forbidden() => {
                    denied.insert(format!(":{}:", scope.context().as_str()));
                }
                Err(why) => self.options.reporter.note(&format!(
                    "it is not known whether the encryption rules of :{}: reach these subjects: {why}",
                    scope.context().as_str()
                )),
            }
        }
        found
    }

    /// Warns of each encryption rule of the plan that names no key encryption key (KEK), and of each KEK that the
    /// registry lacks and that clients cannot create.
    pub async fn warn_of_missing_keks(&self, plan: &[Step]) {
        let mut rule_by_kek = BTreeMap::new();
        let mut without_kek = BTreeSet::new();
        for rules in plan.iter().filter_map(|step| Some(&step.registry_rules.as_ref()?.expected)) {
            for rule in rules.client_encryption() {
                let Some(kek) = parameter(rules, rule, KEK_NAME) else {
                    without_kek.insert((rule_name(rule), failure_effect(rule)));
                    continue;
                };
                if KMS_PARAMETERS.iter().any(|name| parameter(rules, rule, name).is_none()) {
                    rule_by_kek.insert((kek, failure_effect(rule)), rule_name(rule));
                }
            }
        }

        for (rule, effect) in without_kek {
            let warning =
                format!("the rule {rule} names no KEK, so producers {effect}; add \"{KEK_NAME}\" to its params");
            self.options.reporter.warn(&warning);
        }
        for ((kek, effect), rule) in rule_by_kek {
            self.check_kek(kek, rule, effect).await;
        }
    }

    /// Warns if the registry lacks `kek`, the key encryption key that `rule` names. `effect` says what producers then
    /// do.
    async fn check_kek(&self, kek: &str, rule: &str, effect: &str) {
        let reporter = self.options.reporter;
        match self.client.call(calls::key_registry::kek(kek)).await {
            Ok(_) => {}
            Err(Failure { kind: ErrorKind::Refused { code: Some(ErrorCode::KekOrDekNotFound), .. }, .. }) => {
                let create = Command::new("keks create", &[kek])
                    .flag("--kms-type", "TYPE")
                    .flag("--kms-key-id", "KEY")
                    .flags(reporter.given_flags(&REGISTRY_FLAGS));
                reporter.warn(&format!(
                    "the KEK {kek} of the rule {rule} does not exist, so producers {effect}; create it with `{create}`"
                ));
            }
            Err(why) => reporter.note(&format!("it is not known whether the KEK {kek} exists: {why}")),
        }
    }

    /// Returns the note on the fields that the steps of `plan` which `count` start to encrypt in some topic. With
    /// `--verbose`, it names every field.
    fn note_on(&self, plan: &[Step], count: impl Fn(&Step) -> bool) -> Option<String> {
        let carries_records = self.record_carriers(plan);
        let steps = plan.iter().filter(|step| count(step) && carries_records(step));
        let distinct_fields: BTreeSet<_> = steps.flat_map(|step| &step.newly_encrypted).cloned().collect();
        let fields = Vec::from_iter(distinct_fields);
        if self.options.reporter.is_verbose() && !fields.is_empty() {
            return Some(encryption_note_on(&fields.join(", ")));
        }
        encryption_note(&fields)
    }

    pub(super) fn note_planned_encryption(&self, plan: &[Step]) {
        if plan.iter().all(|step| step.action != Action::Refused)
            && let Some(note) = self.note_on(plan, |_| true)
        {
            let condition = if self.is_known_registrar.get() { "" } else { "if this registry keeps rules, " };
            self.options.reporter.note(&format!("{condition}{note}"));
        }
    }

    /// Prints a note with the fields that the stored versions newly encrypt. It is also printed after a push that has
    /// failed half way, because the next one finds these fields encrypted already.
    pub(super) fn note_stored_encryption(&self, plan: &[Step]) {
        if let Some(note) = self.note_on(plan, |step| matches!(step.read_back, ReadBack::Confirmed)) {
            self.options.reporter.note(&note);
        }
    }
}
