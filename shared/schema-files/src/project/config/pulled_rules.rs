//! Reads and writes a `registrar.toml` as `pull` creates it. `init` takes over the rules of such a file.

use super::contract::{ContractTables, read_metadata, read_rules};
use super::settings::Ownership;
use super::settings::PolicyName;
use super::toml_text::{self, RuleText};
use super::{Context, LevelName};
use glob::Pattern;
use registrar_model::{ContextName, Level, Policy, Subject};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

const HEADING: &str =
    "# These rules keep the pulled files on their subjects. `pull` updates them until you edit this file.\n";
const COPY_HINT: &str =
    "# `copy` marks another team's file, which is pushed only if imported, and without this project's settings.\n";
const CHECKS_HINT: &str = "\
# `pulled_level` and `pulled_policy` are what the registry had. `check` uses them unless you set `level` or `policy`,
# and `push` never writes them.
";

/// The content of a `registrar.toml` that `pull` writes: a context, exclusions, and a rule for each pulled file. Each
/// pattern begins with `//`, so that it matches only from the folder of that file.
#[derive(Default)]
pub(crate) struct PulledRules {
    /// The project's context, unless that is the default one. Its subjects are written without it, so that an
    /// environment can choose another.
    pub(crate) context: Option<ContextName>,
    /// The `exclude` patterns for the files of built-in Protobuf imports, which must get no subject.
    pub(crate) exclude: BTreeSet<String>,
    subjects: BTreeMap<String, PulledRule>,
}

/// What `pull` records about one file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PulledRule {
    /// The file's subjects, each with its context.
    pub(crate) subjects: Vec<String>,
    pub(crate) ownership: Ownership,
    pub(crate) checks: PulledChecks,
    /// The Avro types that the pulled version refers to, and that its file has inside.
    pub(crate) references: Vec<String>,
    /// The metadata and rules of those subjects that have some.
    pub(crate) contracts: BTreeMap<String, ContractTables>,
}

/// The level and policy of a file's subjects in the registry, where they differ from BACKWARD and STRICT.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PulledChecks {
    pub(crate) level: Option<Level>,
    pub(crate) policy: Option<Policy>,
}

#[derive(Deserialize)]
struct RulesFile {
    context: Option<Context>,
    #[serde(default)]
    exclude: BTreeSet<String>,
    subjects: Vec<Rule>,
}

#[derive(Deserialize)]
struct Rule {
    files: String,
    subjects: Vec<String>,
    #[serde(default)]
    copy: bool,
    pulled_level: Option<LevelName>,
    pulled_policy: Option<PolicyName>,
    #[serde(default)]
    pulled_references: Vec<String>,
    #[serde(default, deserialize_with = "read_metadata")]
    metadata: Option<Map<String, Value>>,
    #[serde(default, deserialize_with = "read_rules")]
    rules: Option<Map<String, Value>>,
    #[serde(default)]
    contracts: BTreeMap<String, ContractTables>,
}

impl PulledRule {
    /// Returns whether the rule says more than the file's subjects.
    pub(crate) fn has_settings(&self) -> bool {
        self.ownership != Ownership::Own
            || self.checks != PulledChecks::default()
            || !self.contracts.is_empty()
            || !self.references.is_empty()
    }

    /// Returns the metadata and rules of the file's subjects, if all have the same.
    fn common_contract(&self) -> Option<&ContractTables> {
        let first = self.contracts.values().next()?;
        self.subjects.iter().all(|subject| self.contracts.get(subject) == Some(first)).then_some(first)
    }
}

/// Returns a line for each member of the metadata and rules, and a further one for each rule. `prefix` begins the keys.
fn lines_of(prefix: &str, contract: &ContractTables) -> String {
    let mut lines = Vec::new();
    for (name, table) in [("metadata", &contract.metadata), ("rules", &contract.rules)] {
        let mut table = Value::from(table.clone());
        table.sort_all_objects();
        for (key, value) in table.as_object().into_iter().flatten() {
            let start = format!("{prefix}{name}.{} = ", toml_text::key(key));
            let Some(rules) = value.as_array().filter(|_| name == "rules") else {
                lines.push(format!("{start}{}\n", toml_text::inline(value)));
                continue;
            };
            lines.push(format!("{start}[\n"));
            lines.extend(rules.iter().map(|rule| format!("  {},\n", toml_text::inline(rule))));
            lines.push("]\n".to_owned());
        }
    }
    lines.concat()
}

fn pattern_of(file: &str) -> String {
    format!("//{}", Pattern::escape(file))
}

impl PulledRules {
    /// Parses a `registrar.toml` that is exactly as `pull` writes it. Returns `None` for any other text, because
    /// rewriting an edited file would lose the edits.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let rules = Self::of(toml::from_str(text).ok()?);
        let is_anchored = rules.exclude.iter().chain(rules.subjects.keys()).all(|pattern| pattern.starts_with("//"));
        (is_anchored && rules.to_text() == text).then_some(rules)
    }

    fn of(file: RulesFile) -> Self {
        let mut rules =
            Self { context: file.context.map(|context| context.0), exclude: file.exclude, ..Self::default() };
        for rule in file.subjects {
            let subjects: Vec<_> = rule.subjects.iter().map(|name| rules.full_name(name)).collect();
            let common = ContractTables { metadata: rule.metadata, rules: rule.rules };
            let mut contracts: BTreeMap<_, _> =
                rule.contracts.into_iter().map(|(name, own)| (rules.full_name(&name), own)).collect();
            if !common.is_empty() {
                contracts.extend(subjects.iter().map(|subject| (subject.clone(), common.clone())));
            }

            let level = rule.pulled_level.map(|level| level.0);
            let policy = rule.pulled_policy.map(|policy| policy.0);
            let checks = PulledChecks { level, policy };
            rules.subjects.insert(
                rule.files,
                PulledRule {
                    subjects,
                    ownership: if rule.copy { Ownership::PulledCopy } else { Ownership::Own },
                    checks,
                    references: rule.pulled_references,
                    contracts,
                },
            );
        }
        rules
    }

    /// Returns whether the text of a `registrar.toml`, which may have other settings too, has all of these rules.
    pub(crate) fn are_all_in(&self, text: &str) -> bool {
        let Ok(mut table) = text.parse::<toml::Table>() else { return false };
        if let Some(toml::Value::Array(rules)) = table.get_mut("subjects") {
            rules.retain(|rule| rule.clone().try_into::<Rule>().is_ok());
        }
        let Ok(other) = table.try_into().map(Self::of) else { return false };
        self.exclude.is_subset(&other.exclude)
            && self.subjects.iter().all(|(files, rule)| other.subjects.get(files) == Some(rule))
    }

    /// Returns the subject that a rule means by `written`, with its context.
    fn full_name(&self, written: &str) -> String {
        match &self.context {
            None => written.to_owned(),
            Some(_) if written.starts_with(":.") => Subject::parse(written).to_string(),
            Some(context) => Subject::new(context.clone(), written).to_string(),
        }
    }

    /// Returns the name by which a rule lists `subject`, which has a context only if it is not the project's.
    fn written_name(&self, subject: &str) -> String {
        let Some(context) = &self.context else { return subject.to_owned() };
        let parsed = Subject::parse(subject);
        if parsed.context() == context && !parsed.name().starts_with(":.") {
            return parsed.name().to_owned();
        }
        format!(":{}:{}", parsed.context().as_str(), parsed.name())
    }

    /// Adds the rule for the file at `path`. A file without subjects is excluded instead.
    pub(crate) fn add_file(&mut self, path: &str, rule: PulledRule) {
        if rule.subjects.is_empty() {
            self.exclude.insert(pattern_of(path));
        } else {
            self.subjects.insert(pattern_of(path), rule);
        }
    }

    /// Replaces the level and policy in the rule for the file at `path`, if it has a rule.
    pub(crate) fn set_checks(&mut self, path: &str, checks: PulledChecks) {
        if let Some(rule) = self.subjects.get_mut(&pattern_of(path)) {
            rule.checks = checks;
        }
    }

    /// Replaces the referenced Avro types in the rule for the file at `path`, if it has a rule.
    pub(crate) fn set_references(&mut self, path: &str, references: &[String]) {
        if let Some(rule) = self.subjects.get_mut(&pattern_of(path)) {
            references.clone_into(&mut rule.references);
        }
    }

    /// Replaces the metadata and rules of these subjects, in each entry that has one and is not for a copy.
    pub(crate) fn set_contracts(&mut self, contracts: &BTreeMap<String, ContractTables>) {
        for rule in self.subjects.values_mut().filter(|rule| rule.ownership == Ownership::Own) {
            let pulled = rule.subjects.iter().filter_map(|subject| contracts.get_key_value(subject));
            rule.contracts.extend(pulled.map(|(subject, contract)| (subject.clone(), contract.clone())));
            rule.contracts.retain(|_, contract| !contract.is_empty());
        }
    }

    /// Adds the rules and exclusions of `other`, whose patterns are relative to `folder`. That folder is a path
    /// relative to this `registrar.toml`, or `.`.
    pub(crate) fn merge(&mut self, other: Self, folder: &str) {
        let prefix = if folder == "." { "//".to_owned() } else { format!("//{}/", Pattern::escape(folder)) };
        self.exclude.extend(other.exclude.iter().map(|pattern| pattern.replacen("//", &prefix, 1)));
        for (pattern, rule) in other.subjects {
            self.add_rule(pattern.replacen("//", &prefix, 1), rule);
        }
    }

    /// Adds a rule. If the pattern has one already, that only gains the subjects, with their metadata and rules.
    fn add_rule(&mut self, pattern: String, mut rule: PulledRule) {
        let mut subjects = std::mem::take(&mut rule.subjects);
        let contracts = std::mem::take(&mut rule.contracts);
        let known = self.subjects.entry(pattern).or_insert(rule);
        subjects.retain(|subject| !known.subjects.contains(subject));
        known.subjects.extend(subjects);
        if known.ownership == Ownership::Own {
            known.contracts.extend(contracts);
        }
    }

    /// Moves the subjects that these rules give the file at the path `from` to the file at the path `to`.
    pub(crate) fn move_subjects(&mut self, from: &str, to: &str) {
        if let Some(rule) = self.subjects.remove(&pattern_of(from)) {
            self.add_rule(pattern_of(to), rule);
        }
    }

    /// Returns the line that sets the project's context, or an empty text if there is none.
    pub(crate) fn context_line(&self) -> String {
        let Some(context) = &self.context else { return String::new() };
        // The leading dot may be left out, unless another follows it.
        let name = context.as_str().strip_prefix('.').filter(|name| !name.starts_with('.'));
        toml_text::line("context", toml_text::string(name.unwrap_or(context.as_str())))
    }

    pub(crate) fn subject_tables(&self) -> String {
        let mut text = String::new();
        if self.subjects.values().any(|rule| rule.ownership != Ownership::Own) {
            text += COPY_HINT;
        }
        if self.subjects.values().any(|rule| rule.checks != PulledChecks::default()) {
            text += CHECKS_HINT;
        }
        if !text.is_empty() {
            text.insert(0, '\n');
        }

        for (files, rule) in &self.subjects {
            text.push('\n');
            text += &self.table_of(files, rule).into_text();
            text += &self.contract_lines(rule);
        }
        text
    }

    fn table_of(&self, files: &str, rule: &PulledRule) -> RuleText {
        let names = rule.subjects.iter().map(|subject| self.written_name(subject));
        let mut table = RuleText::new(files).with("subjects", toml_text::list(names));
        if rule.ownership != Ownership::Own {
            table = table.with("copy", true);
        }
        if let Some(level) = rule.checks.level {
            table = table.with("pulled_level", level.name());
        }
        if let Some(policy) = rule.checks.policy {
            table = table.with("pulled_policy", policy.name());
        }
        if !rule.references.is_empty() {
            table = table.with("pulled_references", toml_text::list(&rule.references));
        }
        table
    }

    /// Returns the lines of an entry's metadata and rules. Dotted keys leave the entry open for lines that are appended.
    fn contract_lines(&self, rule: &PulledRule) -> String {
        if let Some(common) = rule.common_contract() {
            return lines_of("", common);
        }
        let prefix = |subject: &str| format!("contracts.{}.", toml_text::string(&self.written_name(subject)));
        rule.contracts.iter().map(|(subject, contract)| lines_of(&prefix(subject), contract)).collect()
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = format!("{HEADING}{}", self.context_line());
        if !self.exclude.is_empty() {
            text += &toml_text::line("exclude", toml_text::list(&self.exclude));
        }
        text + &self.subject_tables()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PULLED: &str = r#"# These rules keep the pulled files on their subjects. `pull` updates them until you edit this file.
exclude = ["//confluent/meta.proto","//google/type/date.proto"]

[[subjects]]
files = "//a[*].avsc"
subjects = ["a*",":.shop:b"]

[[subjects]]
files = "//q\"_'ü.json"
subjects = ["q\"\\'ü\u001B\n"]
"#;

    #[test]
    fn the_file_of_a_pull_is_recognized_and_written_alike() {
        let rules = PulledRules::parse(PULLED).unwrap();
        assert_eq!(rules.to_text(), PULLED);
    }

    #[test]
    fn an_edited_file_is_not_taken_for_that_of_a_pull() {
        for (part, edited) in
            [("exclude", "# ours\nexclude"), ("b\"]", "b\"] # ours"), ("b\"]", "b\"]\nnormalize = true"), ("//a", "a")]
        {
            assert!(PulledRules::parse(&PULLED.replace(part, edited)).is_none(), "{edited}");
        }
    }

    #[test]
    fn any_subject_is_read_back_as_it_was_written() {
        const LETTERS: [char; 12] = ['a', '"', '\'', '\\', '\n', '\t', '\u{7f}', '\0', '#', ']', 'ü', '\u{1f600}'];
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..300 {
            let subject: String = (0..random.usize(1..8)).map(|_| LETTERS[random.usize(..LETTERS.len())]).collect();
            let context = random.choice([None, ContextName::parse(".a"), ContextName::parse("..b")]).unwrap();
            let subjects = ["", ":.a:", ":..b:"].map(|prefix| format!("{prefix}{subject}")).to_vec();
            let checks = PulledChecks { level: random.choice(Level::ALL).copied(), policy: None };
            let mut rules = PulledRules { context, ..PulledRules::default() };
            rules.add_file(
                &subject,
                PulledRule {
                    subjects,
                    ownership: [Ownership::Own, Ownership::PulledCopy][random.usize(..2)],
                    checks,
                    ..PulledRule::default()
                },
            );

            let read = PulledRules::parse(&rules.to_text()).unwrap_or_else(|| panic!("{subject:?}"));
            assert_eq!(read.subjects, rules.subjects);
        }
    }
}
