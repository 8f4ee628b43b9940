//! Why a declared encryption rule or tag is not in force, with the remedy.

use super::Case;
use crate::project::PROJECT_FILE;
use crate::rule_layer::{RuleLayer, list_of};
use registrar_model::{Rule, Subject};
use std::fmt;

const SUBJECT_CONFIG: &str = "a narrower configuration";

/// The place that declares a rule or a tag.
#[derive(Clone, Copy)]
pub(super) enum Origin<'a> {
    /// A table of `registrar.toml`, with the tables that are narrower than it.
    Project { layer: &'a RuleLayer, narrower: &'a [RuleLayer] },
    /// The request that registers the version.
    Request,
    /// An option of the configuration that is in force for the subject.
    Config { option: &'static str },
    /// An option of the configuration of the subject's context, or of the whole registry.
    Enclosing { scope: &'a Subject, option: &'static str },
}

/// Why a declared rule or tag is not in force. It prints as a clause that can follow "because", and then the remedy.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cause {
    /// The named place drops the rule or tag on purpose: by an empty list, or by a disabled rule of the same name.
    OnPurpose { place: String },
    /// The named place of `registrar.toml` has a list of its own, which lacks the rule or has another of its name.
    ReplacedList { place: String, list: &'static str },
    /// The rule belongs to a `[[subjects]]` entry that does not apply, because the named one comes first.
    OtherEntry { place: String },
    /// The subject or its context has a configuration of its own, which lacks the rule.
    NotInherited { option: &'static str },
    /// The registry's `overrideRuleSet` replaces the declared rule with another of the same name.
    Overridden,
    /// A rule that is sent with the schema replaces the declared rule, because it has the same name.
    ReplacedByOwn,
    /// In place of the declared rule, a new version inherits one of the same name from the latest version.
    KeptFromLatest,
    /// The version gets the rule, but clients do not run it there, for this reason.
    NotRun { reason: String },
    /// A new version would get the rule, but the schema is unchanged.
    NoNewVersion,
    /// The named place replaces the declared tags of a field path with other tags.
    ReplacedTags { place: String },
    /// The tag belongs to a `[[subjects]]` entry that does not apply, because the named one comes first.
    TagsOfOtherEntry { place: String },
    /// In place of the declared tags of a field path, a new version inherits those of the latest version.
    TagsKeptFromLatest,
}

impl Cause {
    /// Returns whether the remedy ends in a new version, so that the commands which register one can follow it.
    pub(super) fn needs_new_version(&self) -> bool {
        matches!(self, Self::KeptFromLatest | Self::NoNewVersion)
    }

    /// Explains why a new version would not be encrypted by `rule`, which `origin` declares.
    pub(super) fn of(rule: &Rule, origin: Origin<'_>, case: &Case<'_>) -> Self {
        let own_namesake = case.own.namesake(rule);
        if let Origin::Project { layer, narrower } = origin
            && own_namesake != Some(rule)
        {
            return Self::within_project(rule, layer, narrower);
        }
        if own_namesake.is_some_and(|own| own.disabled) {
            return Self::OnPurpose { place: "the schema's own list of rules".to_owned() };
        }
        if let Origin::Enclosing { option, .. } = origin {
            return Self::within_registry(rule, option, case);
        }

        let in_force = case.expected.encryption_rules().into_iter().find(|found| found.rule == rule);
        if let Some(obstacle) = in_force.and_then(|found| found.obstacle) {
            Self::NotRun { reason: obstacle.to_string() }
        } else if case.config.overrides.namesake(rule).is_some() {
            Self::Overridden
        } else if own_namesake.is_some() {
            Self::ReplacedByOwn
        } else {
            Self::KeptFromLatest
        }
    }

    /// Explains why the rule of a table in `registrar.toml` is not among those that are sent.
    fn within_project(rule: &Rule, layer: &RuleLayer, narrower: &[RuleLayer]) -> Self {
        let mut applied_layers = narrower.iter().filter(|other| !other.is_passed_over);
        if let Some(dropping) = applied_layers.clone().find(|other| other.drops_on_purpose(rule)) {
            return Self::OnPurpose { place: dropping.place.clone() };
        }

        let winner = applied_layers.rfind(|other| layer.is_passed_over || other.replaces(rule)).unwrap_or(layer);
        let place = winner.place.clone();
        if layer.is_passed_over {
            Self::OtherEntry { place }
        } else {
            Self::ReplacedList { place, list: list_of(rule) }
        }
    }

    /// Explains why the rule of an enclosing scope is not in the configuration that is in force for the subject.
    fn within_registry(rule: &Rule, option: &'static str, case: &Case<'_>) -> Self {
        for (own_option, rules) in case.config.rule_sets() {
            let is_emptied = own_option == option && rules.rule_set.is_some() && rules.all().next().is_none();
            if is_emptied || rules.namesake(rule).is_some_and(|own| own.disabled) {
                return Self::OnPurpose { place: SUBJECT_CONFIG.to_owned() };
            }
        }
        Self::NotInherited { option }
    }
}

impl fmt::Display for Origin<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Project { layer, .. } => write!(f, "{} in {PROJECT_FILE}", layer.place),
            Self::Request => f.write_str("the new version"),
            Self::Config { option } => write!(f, "the registry's {option}"),
            Self::Enclosing { scope, option } => write!(f, "the {option} of :{}:", scope.context().as_str()),
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const KEEP_OR_DROP: &str = "to keep the rule, repeat it there, once the consumers can decrypt; to drop it on \
                                    purpose, repeat it there with `disabled = true`";
        const KEEP_OR_DROP_TAG: &str = "to keep the tag, repeat it there for that path, once the consumers can decrypt; \
                                        to drop it on purpose, give the path an empty list there";
        const REGISTER: &str = "give the subject a new version";
        match self {
            Self::OnPurpose { place } => write!(f, "{place} drops it on purpose"),
            Self::ReplacedList { place, list } => write!(f, "{place} replaces the whole list {list}; {KEEP_OR_DROP}"),
            Self::OtherEntry { place } => write!(f, "{place} comes first; {KEEP_OR_DROP}"),
            Self::NotInherited { option } => write!(
                f,
                "{SUBJECT_CONFIG} replaces that one; add the rule to the {option} of the subject or its context, or \
                 drop it there on purpose by setting {option}={{}}"
            ),
            Self::Overridden => f.write_str(
                "the registry's overrideRuleSet replaces it with another rule of that name; correct that rule, or rename one of them",
            ),
            Self::ReplacedByOwn => f.write_str(
                "the schema's own rule of that name replaces it; give that rule the missing tags, or another name",
            ),
            Self::KeptFromLatest => write!(
                f,
                "the subject keeps the rule of that name from its latest version; put the rule into overrideRuleSet, and {REGISTER}"
            ),
            Self::NotRun { reason } => f.write_str(reason),
            Self::NoNewVersion => write!(f, "only new versions get it, and the file is unchanged; {REGISTER}"),
            Self::ReplacedTags { place } => write!(f, "{place} replaces the tags of that path; {KEEP_OR_DROP_TAG}"),
            Self::TagsOfOtherEntry { place } => write!(f, "{place} comes first; {KEEP_OR_DROP_TAG}"),
            Self::TagsKeptFromLatest => write!(
                f,
                "the subject keeps the tags of that path from its latest version; list all tags of the path under metadata.tags in {PROJECT_FILE}"
            ),
        }
    }
}
