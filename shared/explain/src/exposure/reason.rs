//! Why a declared encryption rule or tag is not in force, with the remedy.

use super::rule_layer::{RuleLayer, disables, list_of};
use super::sensitivity::Sensitivity;
use super::surroundings::ForeignOwner;
use registrar_model::{Rule, Subject};
use std::fmt;

const PROJECT_FILE: &str = "registrar.toml";
const SUBJECT_CONFIG: &str = "a narrower configuration";

/// The place that declares an encryption rule or a field's tag: `registrar.toml`, a request, or a configuration in the
/// registry.
#[derive(Clone, Copy)]
pub(super) enum Origin<'a> {
    /// The rule or tag is declared in the part `layer` of `registrar.toml`. `narrower` has the more specific parts,
    /// which may replace it.
    Project { layer: &'a RuleLayer, narrower: &'a [RuleLayer] },
    /// The rule is declared in the request that registers the version.
    Request,
    /// The rule or tag is declared in an option, such as `defaultRuleSet`, of the configuration that is in force for
    /// the subject.
    Config { option: &'static str },
    /// The rule is declared in an option, such as `defaultRuleSet`, of the configuration of the subject's context or of
    /// the whole registry.
    Enclosing { scope: &'a Subject, option: &'static str },
}

/// Why a declared rule or tag is not in force. It prints as a clause that can follow "because", and then the remedy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the comment of each variant names its fields")]
pub enum UnappliedReason {
    /// The declared encryption rule or tag is dropped on purpose at `place`: by an empty list, or by a disabled rule of
    /// the same name.
    OnPurpose { place: String },
    /// A more specific `place` in `registrar.toml` has its own `list` of rules, which lacks the declared encryption
    /// rule or has another of its name.
    ReplacedList { place: String, list: &'static str },
    /// The encryption rule belongs to a `[[subjects]]` entry that does not apply, because the entry at `place` comes
    /// first.
    OtherEntry { place: String },
    /// The subject or its context has a configuration of its own, so it does not inherit the encryption rule from the
    /// `option` of a wider scope.
    NotInherited { option: &'static str },
    /// The encryption rule, or the tag that it selects, belongs to another file or subject.
    OfOtherSubject,
    /// The encryption rule belongs to another environment of `registrar.toml`.
    OfOtherEnvironment,
    /// The project declares the encryption rule, but the command does not send it.
    NotSent,
    /// Another version encrypts the field, and the text says what would make this one do so.
    NotKept { remedy: String },
    /// Another version or subject encrypts the field, and this one has no encryption rule at all.
    NoRule,
    /// A CEL rule rewrites the field, so its value may never be written.
    Masked,
    /// The registry's `overrideRuleSet` replaces the declared rule with another of the same name.
    Overridden,
    /// A rule that is sent with the schema replaces the declared rule, because it has the same name.
    ReplacedByOwn,
    /// In place of the declared rule, a new version inherits one of the same name from the latest version.
    KeptFromLatest,
    /// The version gets the encryption rule, but clients do not run it, and `reason` says why.
    NotRun { reason: String },
    /// A new version would get the encryption rule, but the schema is unchanged, so no version is added.
    NoNewVersion,
    /// The tags that are declared for a field path are replaced with other tags at `place`.
    ReplacedTags { place: String },
    /// The tag belongs to a `[[subjects]]` entry that does not apply, because the entry at `place` comes first.
    TagsOfOtherEntry { place: String },
    /// In place of the declared tags of a field path, a new version inherits those of the latest version.
    TagsKeptFromLatest,
}

impl UnappliedReason {
    /// Returns whether the remedy for this cause is to give the subject a new version. The warning then ends with the
    /// commands that register one.
    pub fn needs_new_version(&self) -> bool {
        matches!(self, Self::KeptFromLatest | Self::NoNewVersion)
    }

    /// Explains why a new version would not be encrypted by `rule`, which `origin` declares.
    pub(super) fn of(rule: &Rule, origin: Origin<'_>, case: &Sensitivity<'_>) -> Self {
        let own_namesake = case.own.namesake(rule);
        if let Origin::Project { layer, narrower } = origin
            && own_namesake != Some(rule)
        {
            let is_held_back = case.own.rule_set.is_none() && !layer.is_passed_over;
            return match Self::within_project(rule, layer, narrower) {
                Self::ReplacedList { .. } if is_held_back => Self::NotSent,
                reason => reason,
            };
        }
        if let Some(on_purpose) = Self::opt_out(rule, case).filter(|_| own_namesake != Some(rule)) {
            return on_purpose;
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

    /// Returns the reason for a subject that does without `rule` on purpose, by an empty list or a disabled rule.
    pub(super) fn opt_out(rule: &Rule, case: &Sensitivity<'_>) -> Option<Self> {
        if case.expected.contains(rule) {
            return None;
        }
        if let Some(dropping) = case.layers.iter().rfind(|layer| !layer.is_passed_over && layer.drops_on_purpose(rule))
        {
            return Some(Self::OnPurpose { place: dropping.place.clone() });
        }
        let is_emptied = case.own.rule_set.is_some() && case.own.all().next().is_none();
        let is_inherited = disables(case.expected, rule) && !disables(&case.config.overrides, rule);
        let is_dropped = is_emptied || disables(case.own, rule) || is_inherited;
        is_dropped.then(|| Self::OnPurpose { place: "the schema's own list of rules".to_owned() })
    }

    /// Explains why a subject lacks the encryption of `rule`, which belongs to another file, subject or environment.
    pub(super) fn of_foreign(rule: &Rule, owner: ForeignOwner, case: &Sensitivity<'_>) -> Self {
        let has_other_tags = |own: &Rule| own.tags != rule.tags;
        match Self::opt_out(rule, case).unwrap_or_else(|| Self::within_registry(rule, "defaultRuleSet", case)) {
            Self::NotInherited { .. } if owner == ForeignOwner::Environment => Self::OfOtherEnvironment,
            Self::NotInherited { .. } if case.own.namesake(rule).is_some_and(has_other_tags) => Self::ReplacedByOwn,
            Self::NotInherited { .. } => Self::OfOtherSubject,
            on_purpose => on_purpose,
        }
    }

    /// Explains why `rule`, which the part `layer` of `registrar.toml` declares, is not sent with the schema.
    /// `narrower` has the more specific parts of that file.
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

    /// Explains why `rule`, which the subject's context or the whole registry declares, is not in the configuration
    /// that is in force for the subject.
    fn within_registry(rule: &Rule, option: &'static str, case: &Sensitivity<'_>) -> Self {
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

impl fmt::Display for UnappliedReason {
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
            Self::OfOtherSubject => write!(
                f,
                "clients run only the rules of a topic's own subject, with the tags of its own metadata; to encrypt, repeat \
                 the rule and such tags in the [[subjects]] entry of each such file in {PROJECT_FILE}, once the consumers \
                 can decrypt; to do without on purpose, repeat the whole rule there with `disabled = true`"
            ),
            Self::OfOtherEnvironment => write!(
                f,
                "this environment lacks the rule; to encrypt here too, repeat it in {PROJECT_FILE}; to do without on purpose, \
                 write `rules.domainRules = []` for this environment"
            ),
            Self::NotSent => f.write_str("only `registrar push` adds it to a subject that has such fields already"),
            Self::NotKept { remedy } => write!(f, "the new version lacks what selects the field there; {remedy}"),
            Self::NoRule => write!(
                f,
                "the new version has no such rule; repeat it in {PROJECT_FILE}, or write `rules.domainRules = []` there to \
                 do without on purpose"
            ),
            Self::Masked => f.write_str("a CEL rule rewrites it instead; check that this hides the value"),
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
