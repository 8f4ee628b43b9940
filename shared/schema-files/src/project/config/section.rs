//! The keys of `registrar.toml`, and how the section of an environment is applied on top of them.

use super::accept::Acceptance;
use super::contract;
use super::globs::Glob;
use super::rule::SubjectRule;
use super::settings::{LintExemptions, OwnerName, PolicyName};
use registrar_explain::exposure::RuleLayer;
use registrar_model::{ContextName, Level};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::path::PathBuf;
use toml::Spanned;

/// The keys at the top level of `registrar.toml`, or those in the section of one environment.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Section {
    pub(super) roots: Vec<PathBuf>,
    pub(super) include: Vec<PathBuf>,
    pub(super) exclude: Vec<Glob>,
    pub(super) context: Option<Context>,
    pub(super) level: Option<Spanned<LevelName>>,
    pub(super) policy: Option<Spanned<PolicyName>>,
    #[serde(default)]
    pub(super) lint: LintExemptions,
    pub(super) normalize: Option<bool>,
    pub(super) owner: Option<OwnerName>,
    pub(super) inline: Option<bool>,
    pub(super) unwrap_type_lists: Option<bool>,
    #[serde(deserialize_with = "contract::read_metadata")]
    pub(super) metadata: Option<Map<String, Value>>,
    #[serde(deserialize_with = "contract::read_rules")]
    pub(super) rules: Option<Map<String, Value>>,
    /// The rules and metadata of the top level and of the chosen environment, before they were merged. `None` without
    /// an environment.
    #[serde(skip)]
    pub(super) unmerged_layers: Option<Vec<RuleLayer>>,
    /// The context that the chosen environment itself names.
    #[serde(skip)]
    pub(super) chosen_context: Option<ContextName>,
    /// How many of the `subjects` entries are those of the chosen environment. They come first.
    #[serde(skip)]
    pub(super) environment_entries: usize,
    pub(super) subjects: Vec<SubjectRule>,
    pub(super) accept: Vec<Acceptance>,
    pub(super) environments: BTreeMap<String, Self>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct LevelName(pub(super) Level);

#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(super) struct Context(pub(super) ContextName);

impl TryFrom<String> for LevelName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        Level::parse(&text.to_uppercase()).map(Self).ok_or_else(|| format!("{text} is not a compatibility level"))
    }
}

impl TryFrom<String> for Context {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        ContextName::parse_lenient(&text).map(Self).ok_or_else(|| format!("{text} is not a valid context name"))
    }
}

impl Section {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let mut section: Self = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let is_misplaced = text[before.len()..].starts_with("accept");
            let advice = if is_misplaced { "; keep one list `accept`, above the first [table]" } else { "" };
            let line = before.matches('\n').count();
            let hint = text.lines().nth(line).and_then(registrar_text::describe_lookalike).unwrap_or_default();
            format!("line {}: {}{advice}{hint}", line + 1, error.message())
        })?;

        section.collect_accept_lists();
        section.environments.values().chain([&section]).try_for_each(Self::check)?;
        Ok(section)
    }

    /// Moves the `accept` entries of each rule up into its section. TOML puts a list that is appended to the file into
    /// the last `[[subjects]]` rule.
    fn collect_accept_lists(&mut self) {
        for rule in &mut self.subjects {
            self.accept.append(&mut rule.accept);
        }
        self.environments.values_mut().for_each(Self::collect_accept_lists);
    }

    /// Returns this section with `over`, the section of the environment `name`, applied on top. Where the environment
    /// sets them, it replaces single values, `roots`, a list under `rules`, and the tags of a field path. It adds to
    /// the other lists and tables, and its `[[subjects]]` entries are tried first.
    pub(super) fn overlaid(mut self, over: Self, name: &str) -> Self {
        self.unmerged_layers = Some(self.layers_with(&over, name));
        self.include.extend(over.include);
        self.exclude.extend(over.exclude);
        self.accept.extend(over.accept);
        Self {
            roots: if over.roots.is_empty() { self.roots } else { over.roots },
            chosen_context: over.context.as_ref().map(|context| context.0.clone()),
            environment_entries: over.subjects.len(),
            context: over.context.or(self.context),
            level: over.level.or(self.level),
            policy: over.policy.or(self.policy),
            lint: self.lint.and(Some(&over.lint)),
            normalize: over.normalize.or(self.normalize),
            owner: over.owner.or(self.owner),
            inline: over.inline.or(self.inline),
            unwrap_type_lists: over.unwrap_type_lists.or(self.unwrap_type_lists),
            metadata: merged(self.metadata, over.metadata),
            rules: merged(self.rules, over.rules),
            subjects: over.subjects.into_iter().chain(self.subjects).collect(),
            ..self
        }
    }

    fn check(&self) -> Result<(), String> {
        let check = |rule: &SubjectRule| {
            rule.templates().map(drop).map_err(|why| format!("the entry for {} {why}", rule.files().glob))
        };
        self.subjects.iter().try_for_each(check)
    }
}

pub(super) fn merged(base: Option<Map<String, Value>>, over: Option<Map<String, Value>>) -> Option<Map<String, Value>> {
    let Some(mut base) = base else { return over };
    for (key, value) in over.into_iter().flatten() {
        match (base.get_mut(&key), value) {
            (Some(Value::Object(inner)), Value::Object(more)) => inner.extend(more),
            (_, value) => drop(base.insert(key, value)),
        }
    }
    Some(base)
}
