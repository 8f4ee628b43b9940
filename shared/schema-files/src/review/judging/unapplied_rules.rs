//! Names the sensitive fields that a subject's clients would write as plain text. A field is sensitive if an encryption
//! rule would select it that is declared in the project, in the subject's scopes, or in a subject that the file has left.
//!
//! Every way to lose a rule shows as the same difference: the declared rule would encrypt a field that stays plain
//! text. [`UnappliedReason`] only explains that difference afterwards.

mod case;
mod lost_tags;
mod reason;

use crate::files::text::LinkedSchema;
use crate::project::config::rule_layer::RuleLayer;
use crate::project::config::settings::Settings;
use case::Case;
use reason::{Origin, UnappliedReason};
use registrar_client::view::{ConfigRules, Rules, rule_name};
use registrar_client::{Failure, Reporter};
use registrar_model::{Rule, Subject};
use registrar_text::{Command, name_some};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The metadata and rules that a registry has for the subject of a schema.
pub(crate) struct RegistryRules {
    /// The rules of the configuration that is in force for the subject.
    pub(crate) config: ConfigRules,
    /// The rules that a new version of the schema would get.
    pub(crate) expected: Rules,
    /// The rules of the subject's latest version. They are needed only if the schema may get no new version.
    pub(crate) latest: Option<Rules>,
}

/// What a push knows about the data contract rules of a file's subject, of its context, and of the whole registry.
#[derive(Clone, Copy)]
pub(crate) struct SubjectRules<'a> {
    pub(crate) rules: &'a RegistryRules,
    /// Whether the push adds no version, so that producers go on using the rules of the latest one.
    pub(crate) keeps_latest: bool,
    /// The rules of the subject's context and of the whole registry, as far as they were read.
    pub(crate) enclosing: &'a [(Subject, ConfigRules)],
    /// The command that gives the subject a new version of the file, if there is one to advise.
    pub(crate) register: Option<&'a Command>,
    /// The rules of other files and subjects that make tags sensitive for this subject too.
    pub(crate) foreign: &'a [&'a ForeignRules],
}

/// Encryption rules that are not declared for a subject, but show which of its fields are sensitive.
pub(crate) struct ForeignRules {
    /// Whose rules these are, such as "the former subject orders-value".
    pub(crate) owner: String,
    /// The rules, and the metadata whose tags count beside the subject's own.
    pub(crate) rules: Rules,
}

/// Collects, schema by schema, the declared encryption rules that leave a field as plain text.
#[derive(Default)]
pub(crate) struct UnappliedRules {
    /// The fields that stay unencrypted, by a description of the rule or tag that is not in force, and by the cause.
    plain_fields: BTreeMap<(String, UnappliedReason), PlainFields>,
    /// The encryption rules that need no further warning that they select no field. They are reported as not in force,
    /// or are disabled in order to drop another rule.
    explained: HashSet<Rule>,
    /// The fields that are recorded for the file which was added last.
    named: HashSet<String>,
}

#[derive(Default)]
struct PlainFields {
    fields: BTreeSet<String>,
    files: BTreeSet<String>,
    /// The commands that would register new versions of the files with unencrypted fields, each in backticks for the
    /// warning.
    register_commands: BTreeSet<String>,
}

/// Returns whether a field of `file` or of its imports may have a tag. Most files have none, and need not be parsed again.
pub(crate) fn may_have_tags(file: &LinkedSchema, rules: &Rules) -> bool {
    let mentions_tags = |text: &str| text.contains("confluent:tags") || text.contains("field_meta");
    mentions_tags(&file.own.text)
        || file.imports.iter().any(|import| mentions_tags(&import.schema.text))
        || rules.metadata.as_ref().is_some_and(|metadata| !metadata.tags.is_empty())
}

impl UnappliedRules {
    /// Records the encryption rules and tags that `registrar.toml` or the registry declares for a file, but that leave
    /// one of its fields as plain text. Without a `subject`, only `registrar.toml` counts.
    pub(crate) fn add_file(
        &mut self,
        schema: &LinkedSchema,
        settings: &Settings,
        subject: Option<SubjectRules<'_>>,
    ) -> Result<(), Failure> {
        self.named.clear();
        let own = settings.own_rules()?;
        let no_config = ConfigRules::default();
        let mut case = Case { schema, own: &own, config: &no_config, expected: &own, in_force: &own, register: None };
        if let Some(SubjectRules { rules, keeps_latest, register, .. }) = subject {
            case.register = register;
            case.config = &rules.config;
            case.expected = &rules.expected;
            case.in_force = if keeps_latest { rules.latest.as_ref().unwrap_or(case.expected) } else { case.expected };
        }

        let layers = &settings.rule_layers;
        for (position, layer) in layers.iter().enumerate() {
            let declared = layer.rules().map_err(|error| error.to_string())?;
            self.compare(&case, &declared, Origin::Project { layer, narrower: &layers[position + 1..] }, &[]);
        }

        for lost in lost_tags::find(&case, layers).map_err(|error| error.to_string())? {
            self.record(&case, lost.description, lost.cause, lost.fields);
            self.explained.extend(lost.rules);
        }

        let mut compared = self.compare_with_config(&case);
        for (scope, config) in subject.map_or(&[][..], |subject| subject.enclosing) {
            for (option, declared) in config.rule_sets() {
                self.compare(&case, declared, Origin::Enclosing { scope, option }, &compared);
                compared.push(declared);
            }
        }

        for foreign in subject.map_or(&[][..], |subject| subject.foreign) {
            self.compare_with_foreign(&case, foreign, layers);
        }
        Ok(())
    }

    /// Records the fields that the `foreign` rules would encrypt, unless a rule of the schema's own has named them.
    fn compare_with_foreign(&mut self, case: &Case<'_>, foreign: &ForeignRules, layers: &[RuleLayer]) {
        let all_metadata = [&case.expected.metadata, &foreign.rules.metadata];
        let metadata = all_metadata.into_iter().flatten().cloned().reduce(|own, more| own.merged(&more));
        let is_same = metadata == case.in_force.metadata
            && foreign.rules.client_encryption().iter().all(|rule| case.in_force.client_encryption().contains(rule));
        if is_same {
            return;
        }

        for (rule, mut fields) in case.plain_fields(&foreign.rules, metadata.as_ref(), case.in_force) {
            self.explained.extend(case.expected.namesake(&rule).filter(|namesake| namesake.disabled).cloned());
            fields.retain(|field| !self.named.contains(field));
            if !fields.is_empty() {
                let cause = UnappliedReason::of_foreign(&rule, layers, case);
                self.record(case, format!("the rule {} of {}", rule_name(&rule), foreign.owner), cause, fields);
            }
        }
    }

    /// Records the encryption rules that a registration request (`own`) or its subject's configuration declares, but
    /// that leave a field of `schema` as plain text.
    pub(crate) fn add_request(&mut self, schema: &LinkedSchema, own: &Rules, in_registry: &RegistryRules) {
        let expected = &in_registry.expected;
        let case = Case { schema, own, config: &in_registry.config, expected, in_force: expected, register: None };
        self.compare(&case, own, Origin::Request, &[]);
        self.compare_with_config(&case);
    }

    /// Records the encryption rules of the subject's configuration that leave a field as plain text. Returns the
    /// configuration's rule sets, so that the caller does not report their rules again.
    fn compare_with_config<'a>(&mut self, case: &Case<'a>) -> Vec<&'a Rules> {
        let mut compared = Vec::new();
        for (option, declared) in case.config.rule_sets() {
            self.compare(case, declared, Origin::Config { option }, &compared);
            compared.push(declared);
        }
        compared
    }

    /// Records each rule of `declared` that leaves a field as plain text, unless a `compared` set has that rule too.
    fn compare(&mut self, case: &Case<'_>, declared: &Rules, origin: Origin<'_>, compared: &[&Rules]) {
        for rule in declared.client_encryption() {
            let own_namesake = case.own.namesake(rule);
            self.explained.extend(own_namesake.filter(|own| own.disabled).cloned());
        }

        for (rule, fields) in case.unapplied(declared, case.in_force) {
            if compared.iter().any(|rules| rules.contains(&rule)) {
                continue;
            }
            let is_cured_by_new_version = case.in_force != case.expected
                && case.unapplied(declared, case.expected).iter().all(|(other, _)| *other != rule);
            let cause = if is_cured_by_new_version {
                UnappliedReason::NoNewVersion
            } else {
                UnappliedReason::of(&rule, origin, case)
            };

            self.record(case, format!("the rule {} of {origin}", rule_name(&rule)), cause, fields);
            self.explained.extend(case.expected.namesake(&rule).filter(|namesake| namesake.disabled).cloned());
            self.explained.insert(rule);
        }
    }

    /// Records that the rule or lost tag of this `description` leaves `fields` of a schema as plain text.
    fn record(&mut self, case: &Case<'_>, description: String, cause: UnappliedReason, fields: Vec<String>) {
        let plain = self.plain_fields.entry((description, cause)).or_default();
        self.named.extend(fields.iter().cloned());
        plain.fields.extend(fields);
        plain.files.insert(case.schema.own.label.clone());
        plain.register_commands.extend(case.register.map(|command| format!("`{command}`")));
    }

    /// Returns whether an encryption rule is already accounted for here, so that it needs no separate warning that it
    /// selects no field.
    pub(crate) fn explains(&self, rule: &Rule) -> bool {
        self.explained.contains(rule)
    }

    /// Prints a warning for each encryption rule or tag that leaves fields as plain text, one for each cause. A rule or
    /// tag that is dropped on purpose gets a note instead.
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
            if matches!(cause, UnappliedReason::OnPurpose { .. }) {
                reporter.note(&line);
            } else {
                reporter.warn(&line);
            }
        }
    }
}
