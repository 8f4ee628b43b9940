//! Decides which encryption rules of a data contract clients really run. It needs no schema, so it also works on a
//! configuration.
//!
//! No other code decides which encryption rules clients run.

use registrar_model::{EnableAt, JavaString, Rule, RuleKind, RuleMode, RuleSet};
use std::fmt;

/// A data contract rule whose type begins with ENCRYPT, with the reason why clients do not encrypt with it, if any.
#[derive(Clone, Copy, Debug)]
pub struct EncryptionRule<'a> {
    /// The encryption rule's definition, unchanged from its rule set.
    pub rule: &'a Rule,
    /// Why clients do not encrypt with the rule, or `None` if they do.
    pub obstacle: Option<Obstacle<'a>>,
}

/// Why clients do not encrypt with a rule. It prints as a clause that can follow "because".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle<'a> {
    /// The rule is switched off with `disabled: true`.
    Disabled,
    /// The rule set's `enableAt` has this value, which is neither CLIENT nor ALL, so clients do not run its rules.
    EnabledAt(EnableAt),
    /// The rule's mode is neither WRITE nor WRITEREAD, so it does not run when a record is serialized.
    NotOnWrite,
    /// The rule's kind is CONDITION instead of TRANSFORM, so clients discard its result.
    Condition,
    /// The rule's type begins with `ENCRYPT`, but is neither `ENCRYPT` nor `ENCRYPT_PAYLOAD`.
    UnknownType,
    /// The rule is in the wrong list of its rule set. The value names the right one: `domainRules` for `ENCRYPT`, or
    /// `encodingRules` for `ENCRYPT_PAYLOAD`.
    WrongList(&'static str),
    /// A disabled rule with this name comes earlier and has the same kind, mode, type and tags. Clients skip such a
    /// repetition without asking whether the first rule has run.
    AfterDisabled(&'a str),
}

impl fmt::Display for Obstacle<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Disabled => f.write_str("it is disabled"),
            Self::EnabledAt(place) => write!(f, "its rule set has enableAt {}, and not CLIENT or ALL", place.name()),
            Self::NotOnWrite | Self::Condition => f.write_str("it needs the kind TRANSFORM and the mode WRITEREAD"),
            Self::UnknownType => f.write_str("its type is neither ENCRYPT nor ENCRYPT_PAYLOAD"),
            Self::WrongList(list) => write!(f, "a rule of its type belongs in {list}"),
            Self::AfterDisabled(name) => write!(
                f,
                "the disabled rule {name} comes before it with the same tags, so that clients skip both; remove that rule or its tags"
            ),
        }
    }
}

impl EncryptionRule<'_> {
    /// Returns whether clients encrypt with the rule when they write.
    pub fn runs_in_clients(&self) -> bool {
        self.obstacle.is_none()
    }

    /// Returns whether the rule encrypts in clients, or else in a gateway or a server.
    pub fn runs_anywhere(&self) -> bool {
        matches!(self.obstacle, None | Some(Obstacle::EnabledAt(EnableAt::Gateway | EnableAt::Server)))
    }

    /// Returns whether the rule is switched on for writing, even if it has a mistake that keeps it from working.
    pub fn is_switched_on(&self) -> bool {
        !matches!(self.obstacle, Some(Obstacle::Disabled | Obstacle::EnabledAt(EnableAt::None) | Obstacle::NotOnWrite))
    }
}

/// Returns the rules of a set whose type begins with ENCRYPT, in the order in which clients come to them.
pub fn encryption_rules(rule_set: Option<&RuleSet>) -> Vec<EncryptionRule<'_>> {
    let Some(rule_set) = rule_set else { return Vec::new() };
    let place = rule_set.enable_at.unwrap_or(EnableAt::All);

    let mut found = Vec::new();
    for (list, fitting_type) in [(&rule_set.domain_rules, "ENCRYPT"), (&rule_set.encoding_rules, "ENCRYPT_PAYLOAD")] {
        for (position, rule) in list.iter().enumerate() {
            if rule.rule_type.as_deref().is_some_and(|name| name.to_uppercase().starts_with("ENCRYPT")) {
                let obstacle = find_obstacle(rule, &list[..position], fitting_type, place);
                found.push(EncryptionRule { rule, obstacle });
            }
        }
    }
    found
}

/// Returns why clients do not encrypt with `rule`, which follows the `earlier` rules in the list for `fitting_type`.
/// If several reasons apply, one that switches the rule off wins, and an `enableAt` of a gateway or server counts last.
/// The methods of [`EncryptionRule`] rely on that order.
fn find_obstacle<'a>(rule: &Rule, earlier: &'a [Rule], fitting_type: &str, place: EnableAt) -> Option<Obstacle<'a>> {
    if rule.disabled {
        return Some(Obstacle::Disabled);
    }
    if place == EnableAt::None {
        return Some(Obstacle::EnabledAt(place));
    }
    if !matches!(rule.mode, RuleMode::Write | RuleMode::WriteRead) {
        return Some(Obstacle::NotOnWrite);
    }

    if rule.kind != RuleKind::Transform {
        return Some(Obstacle::Condition);
    }
    if !is_encryption(rule) {
        return Some(Obstacle::UnknownType);
    }
    if !has_type(rule, fitting_type) {
        return Some(Obstacle::WrongList(if has_type(rule, "ENCRYPT") { "domainRules" } else { "encodingRules" }));
    }
    if let Some(first) = earlier.iter().find(|other| repeats(rule, other))
        && first.disabled
    {
        return Some(Obstacle::AfterDisabled(rule_name(first)));
    }

    (!matches!(place, EnableAt::All | EnableAt::Client)).then_some(Obstacle::EnabledAt(place))
}

/// Returns whether clients skip `rule` as a duplicate of `other`: both are ENCRYPT rules with the same kind, mode and
/// tags, and they have at least one tag.
fn repeats(rule: &Rule, other: &Rule) -> bool {
    let is_tagged_field_rule = has_type(rule, "ENCRYPT") && rule_tags(rule).next().is_some();
    let has_same_form = rule.kind == other.kind && rule.mode == other.mode && rule.rule_type == other.rule_type;
    is_tagged_field_rule && has_same_form && rule.tags == other.tags
}

/// Returns whether a rule is about the encryption of fields or of whole records.
pub fn is_encryption(rule: &Rule) -> bool {
    has_type(rule, "ENCRYPT") || has_type(rule, "ENCRYPT_PAYLOAD")
}

/// Returns a rule's name for messages, or "without a name", so that either can follow "the rule".
pub fn rule_name(rule: &Rule) -> &str {
    rule.name.as_deref().unwrap_or("without a name")
}

/// Returns the tags by which a rule selects fields. A rule without tags selects every field.
pub fn rule_tags(rule: &Rule) -> impl Iterator<Item = &str> {
    rule.tags.iter().flatten().map(JavaString::as_str)
}

/// Returns whether a rule has this type. Case is ignored, since serializers look an executor up by the upper-case type.
pub fn has_type(rule: &Rule, rule_type: &str) -> bool {
    rule.rule_type.as_deref().is_some_and(|given| given.eq_ignore_ascii_case(rule_type))
}
