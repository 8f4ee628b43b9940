//! `Settings`: what `registrar.toml` sets for one schema, such as its level, its metadata and its lint exemptions.

use super::PROJECT_FILE;
use super::accept::{AcceptList, digest};
use super::contract::{ContractTables, VERSION_PROPERTY};
use super::rule_layers::ProjectRules;
use crate::files::text::LinkedSchema;
use crate::project::versions::FileVersion;
use registrar_client::Failure;
use registrar_client::view::Rules;
use registrar_explain::assess::Declared;
use registrar_explain::exposure::{RuleLayer, SubjectUse};
use registrar_explain::{AcceptEntry, SettingPlace};
use registrar_formats::advice::{DATA_LOSS_RULE, LintRule};
use registrar_model::{Config, ContextName, Level, Policy, SchemaType, Subject};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use strum::VariantNames;

/// The settings that `registrar.toml` gives one schema, such as its compatibility level, metadata and rules.
#[derive(Clone, Default)]
pub struct Settings {
    pub(crate) level: Option<Level>,
    /// The compatibility policy for JSON Schema, STRICT or LENIENT, if one is configured.
    pub policy: Option<Policy>,
    /// The level that `pull` has found in the registry. Checks without a registry use it unless `level` is set, and
    /// `push` never writes it, so that it weakens no other registry and undoes no administrator's change.
    pub(crate) pulled_level: Option<Level>,
    /// The policy that `pull` has found in the registry, which is used like `pulled_level`.
    pub(crate) pulled_policy: Option<Policy>,
    /// The option `owner` that a push gives the schema's subjects.
    pub(crate) owner: Option<String>,
    /// The Avro types that the pulled version has referred to, and that its file has inside.
    pub(crate) pulled_references: Vec<String>,
    pub(crate) ownership: Ownership,
    /// Where the compatibility level is configured, or could be. Advice on changing the level points there.
    pub(crate) level_place: Option<SettingPlace>,
    pub(crate) policy_place: Option<SettingPlace>,
    pub(crate) normalize: Option<bool>,
    /// Whether an Avro schema is registered with its imported types inlined. If it is `None`, references are
    /// registered, with a warning when a subject first gets them.
    pub(crate) inline: Option<bool>,
    /// The version number in the file's path, if its rule in `registrar.toml` has `versions = true`.
    pub(crate) version: Option<FileVersion>,
    pub(crate) metadata: Option<Map<String, Value>>,
    pub(crate) rules: Option<Map<String, Value>>,
    /// The metadata and rules of single subjects, by the names that the schema's entry gives those.
    pub(crate) contracts: BTreeMap<String, ContractTables>,
    /// Whether the schema's entry lists its subjects, as those of `pull` do.
    pub(crate) is_pulled: bool,
    pub(crate) project_rules: Arc<ProjectRules>,
    /// The context that `--env` or the URL has named, outside which the schema may change no subject.
    pub(crate) only_context: Option<ContextName>,
    /// The tables of `registrar.toml` that declare rules or metadata for the schema, the most general first.
    pub(crate) rule_layers: Vec<RuleLayer>,
    /// Whether the schema's rule in `registrar.toml` names its subjects by a naming strategy of Kafka's serializers.
    pub(crate) has_strategy: bool,
    pub(crate) lint: LintExemptions,
    pub(crate) accepted: Arc<AcceptList>,
    /// The fields that the change under review would no longer encrypt. They are hashed into the digest by which an
    /// `accept` entry approves that change.
    pub(crate) exposed_fields: BTreeSet<String>,
    /// How often the subject has had the revert under review already. It is hashed into the digest too, so that each
    /// approval works once.
    pub(crate) earlier_reverts: usize,
    /// The path of the schema's file relative to the folder of `registrar.toml`, or `None` without a `registrar.toml`.
    pub(crate) name: Option<String>,
}

/// Whose schema a file is. A push changes another team's subject for no copy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Ownership {
    /// The file is the project's own.
    #[default]
    Own,
    /// The file is a copy of another team's schema, and its entry lists its subjects, as after `pull`.
    PulledCopy,
    /// The file is a copy of another team's schema, and no entry lists its subjects, as in a folder under `include`.
    IncludedCopy,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct LintExemptions {
    allow: Vec<RuleName>,
    ignore: Vec<String>,
}

#[derive(Clone, Deserialize)]
#[serde(try_from = "String")]
struct RuleName(String);

#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct PolicyName(pub(crate) Policy);

#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct LanguageName(pub(crate) SchemaType);

impl TryFrom<String> for RuleName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if text == DATA_LOSS_RULE || LintRule::VARIANTS.contains(&text.as_str()) {
            return Ok(Self(text));
        }
        Err(format!("{text} is not a lint rule; the rules are {DATA_LOSS_RULE}, {}", LintRule::VARIANTS.join(", ")))
    }
}

#[derive(Clone, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct OwnerName(pub(crate) String);

impl TryFrom<String> for OwnerName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if text.trim().is_empty() || !Config::is_owner(&text) {
            return Err(format!("an owner has 1 to {} bytes, and no control character", Config::MAX_OWNER_BYTES));
        }
        Ok(Self(text))
    }
}

impl TryFrom<String> for PolicyName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        Policy::parse(&text.to_uppercase()).map(Self).ok_or_else(|| format!("{text} is not STRICT or LENIENT"))
    }
}

impl TryFrom<String> for LanguageName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        SchemaType::parse(&text.to_uppercase()).map(Self).ok_or_else(|| format!("{text} is not AVRO, PROTOBUF or JSON"))
    }
}

fn has_disabled_encryption(rules: &Rules) -> bool {
    rules.encryption_rules().iter().any(|found| found.rule.disabled)
}

impl LintExemptions {
    pub(crate) fn and(&self, more: Option<&Self>) -> Self {
        let both = || std::iter::once(self).chain(more);
        Self {
            allow: both().flat_map(|one| one.allow.clone()).collect(),
            ignore: both().flat_map(|one| one.ignore.clone()).collect(),
        }
    }
}

impl Settings {
    /// Returns these settings without the encryption rules that the project has for other files and environments.
    #[must_use]
    pub fn without_project_rules(self) -> Self {
        Self { project_rules: Arc::default(), ..self }
    }

    /// Returns settings that have only the metadata and rules in the request `body` of a registration or of a draft.
    pub fn of_request(body: &Value) -> Self {
        Self {
            metadata: body["metadata"].as_object().cloned(),
            rules: body["ruleSet"].as_object().cloned(),
            ..Self::default()
        }
    }

    /// Returns the level by which the schema is checked if no registry is asked.
    pub(crate) fn assumed_level(&self) -> Level {
        self.level.or(self.pulled_level).unwrap_or(Level::Backward)
    }

    /// Returns the policy by which the schema is checked if no registry is asked.
    pub(crate) fn assumed_policy(&self) -> Policy {
        self.policy.or(self.pulled_policy).unwrap_or(Policy::Strict)
    }

    /// Returns these settings with the level and the policy by which a new version is judged. Their own come before
    /// those of the subject, because a push sets them before it registers.
    pub(crate) fn in_force(&self, level: Option<Level>, policy: Option<Policy>) -> Self {
        Self { level: self.level.or(level), policy: self.policy.or(policy), ..self.clone() }
    }

    pub(crate) fn is_own(&self) -> bool {
        self.ownership == Ownership::Own
    }

    /// Marks the file as a copy of another team's schema, and drops the settings that only its owner may choose.
    pub(crate) fn make_copy(&mut self) {
        self.ownership = if self.is_pulled { Ownership::PulledCopy } else { Ownership::IncludedCopy };
        (self.level, self.policy, self.metadata, self.rules) = (None, None, None, None);
        self.owner = None;
        self.contracts.clear();
    }

    /// Returns the digest by which an `accept` entry approves the whole change from `old` to `new`.
    /// `check` takes `old` from Git and `push` from the registry, and both must get the same digest.
    pub(crate) fn digest(&self, old: Option<&LinkedSchema>, new: &LinkedSchema) -> String {
        let mut details = self.exposed_fields.clone();
        details.extend((self.earlier_reverts > 0).then(|| format!("after {} reverts", self.earlier_reverts)));
        if self.version.is_some() {
            // The file's name already says which step is meant.
            return digest(None, new, &details);
        }
        let inlined = if self.inline == Some(true) { old.and_then(LinkedSchema::inlined) } else { None };
        digest(inlined.as_ref().or(old), new, &details)
    }

    /// Returns whether an `accept` entry names the schema's file.
    pub(crate) fn has_entries(&self) -> bool {
        self.name.as_ref().is_some_and(|file| self.accepted.has_file(file))
    }

    /// Returns the reason of the `accept` entry whose digest approves exactly the change from `old` to `schema`.
    pub fn acceptance(&self, old: Option<&LinkedSchema>, schema: &LinkedSchema) -> Option<&str> {
        if !self.has_entries() {
            return None;
        }
        self.accepted.reason(self.name.as_ref()?, &self.digest(old, schema))
    }

    /// Returns the `accept` entry that would approve the whole change from `old` to `schema`, or `None` without a
    /// `registrar.toml`.
    pub(crate) fn accept_entry(&self, old: Option<&LinkedSchema>, schema: &LinkedSchema) -> Option<AcceptEntry> {
        Some(AcceptEntry { file: self.name.clone()?, change: self.digest(old, schema) })
    }

    /// Returns whether the `lint` settings in `registrar.toml` suppress a finding: they allow its lint `rule`, or
    /// ignore the type or field at `path` in `schema`.
    pub(crate) fn exempts_finding(&self, rule: &str, schema: &LinkedSchema, path: &str) -> bool {
        self.lint.ignore.iter().any(|ignored| schema.is_name_of(ignored, path))
            || self.lint.allow.iter().any(|allowed| allowed.0 == rule)
    }

    /// Returns whether producers write records under `subject`, as far as its name and the schema's entry tell.
    pub(crate) fn use_of(&self, subject: &str) -> SubjectUse {
        if self.has_strategy && !SubjectUse::is_import_path(subject) {
            SubjectUse::CarriesRecords
        } else {
            SubjectUse::of_name(subject)
        }
    }

    /// Returns these settings with the metadata and rules that the schema's entry has for just this `subject`.
    pub(crate) fn for_subject(&self, subject: &str) -> Self {
        let mut settings = self.clone();
        let wanted = Subject::parse(subject);
        let own = self.contracts.get(&format!(":{}:{}", wanted.context().as_str(), wanted.name()));
        if let Some(ContractTables { metadata, rules }) = own.or(self.contracts.get(wanted.name())).cloned() {
            let place = format!("the contract of {}", wanted.name());
            let table = rules.clone().unwrap_or_default();
            settings.rule_layers.push(RuleLayer { place, table, metadata: metadata.clone(), is_passed_over: false });
            settings.metadata = super::merged(settings.metadata, metadata);
            settings.rules = super::merged(settings.rules, rules);
        }
        settings
    }

    /// Adapts pulled metadata and rules to the subject's `latest` version. A part that it has already is left for a new
    /// version to inherit, since a pull omits some values. Other metadata get its values of sensitive properties.
    pub(crate) fn adapt_to_latest(&mut self, latest: &Value) {
        if !self.is_pulled || (self.metadata.is_none() && self.rules.is_none()) {
            return;
        }
        let declared = ContractTables { metadata: self.metadata.clone(), rules: self.rules.clone() }.parsed();
        let (Some(declared), Some(stored)) = (declared, ContractTables::of_version(latest).parsed()) else { return };
        if declared.rule_set == stored.rule_set {
            self.rules = None;
        }
        if declared.metadata == stored.metadata {
            self.metadata = None;
        }

        let Some(metadata) = &mut self.metadata else { return };
        for name in
            declared.metadata.iter().flat_map(|declared| &declared.sensitive).map(registrar_model::JavaString::as_str)
        {
            let value = &latest["metadata"]["properties"][name];
            if value.is_string() && name != VERSION_PROPERTY {
                let properties = metadata.entry("properties").or_insert_with(|| json!({}));
                if properties[name].is_null() {
                    properties[name] = value.clone();
                }
            }
        }
    }

    /// Returns these settings without the rules that only opt out of encryption, or `None` if they have none such.
    pub(crate) fn without_opt_outs(&self) -> Option<Self> {
        let is_opt_out = |rule: &Value| {
            let is_disabled = rule["disabled"] == true || rule["disabled"] == "true";
            is_disabled && rule["type"].as_str().is_some_and(|name| name.to_uppercase().starts_with("ENCRYPT"))
        };
        let mut rules = self.rules.clone()?;
        for list in rules.values_mut().filter_map(Value::as_array_mut) {
            list.retain(|rule| !is_opt_out(rule));
        }
        rules.retain(|_, list| list.as_array().is_none_or(|list| !list.is_empty()));

        let rules = (!rules.is_empty()).then_some(rules);
        (rules != self.rules).then(|| Self { rules, ..self.clone() })
    }

    /// Returns whether the schema's rules say that it does without encryption: by an empty list of domain rules, or by a
    /// disabled encryption rule.
    pub(crate) fn opts_out_of_encryption(&self) -> bool {
        let domain_rules = self.rules.as_ref().and_then(|rules| rules.get("domainRules")?.as_array());
        domain_rules.is_some_and(Vec::is_empty) || self.own_rules().is_ok_and(|rules| has_disabled_encryption(&rules))
    }

    /// Returns the metadata and rules that `push` sends with the schema.
    pub(crate) fn own_rules(&self) -> Result<Rules, Failure> {
        Rules::from_json(&self.complete(json!({})))
            .map_err(|error| format!("the rules of {PROJECT_FILE} cannot be read: {error}").into())
    }

    /// Returns the metadata and rules that the project declares for the schema, and those that it has for others.
    pub(crate) fn declared(&self) -> Result<Declared<'_>, Failure> {
        Ok(Declared {
            own: self.own_rules()?,
            layers: &self.rule_layers,
            of_entries: &self.project_rules.of_entries,
            of_other_environments: &self.project_rules.of_other_environments,
            has_pulled_rules: self.is_pulled && self.rules.is_some(),
        })
    }

    /// Returns the request `body` with the `metadata` and `ruleSet` of these settings added, where they are set.
    pub(crate) fn complete(&self, mut body: Value) -> Value {
        for (name, table) in [("metadata", &self.metadata), ("ruleSet", &self.rules)] {
            if let Some(table) = table {
                body[name] = json!(table);
            }
        }
        body
    }
}
