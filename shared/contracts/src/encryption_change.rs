//! Compares what clients encrypt before and after a change of data contract rules, without looking at any schema.

use crate::{EncryptionRule, Rules, has_type, rule_name, rule_tags};
use registrar_model::Rule;
use std::collections::BTreeSet;

/// The difference between what clients encrypt under two sets of metadata and rules.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct EncryptionChange {
    /// The names of the encryption rules that clients no longer run after a change, or that are no longer switched on.
    pub ended_rules: Vec<String>,
    /// The parts of records that are no longer encrypted although their rule still runs, each in words, such as
    /// "the tag PII".
    pub lost_selections: Vec<String>,
    /// Whether clients now encrypt something that they did not encrypt before.
    pub is_wider: bool,
}

/// A part of any record that rules select for encryption.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Selection<'a> {
    Payload,
    AllFields,
    Tag(&'a str),
    /// The fields at this path, which are encrypted because the metadata gives them a tag that a rule selects.
    Path(&'a str),
}

impl EncryptionChange {
    /// Compares what clients encrypt under the rules `before` with what they encrypt under the rules `after`.
    pub fn between(before: &Rules, after: &Rules) -> Self {
        let new_rules = after.encryption_rules();
        let is_renamed = |old: &EncryptionRule<'_>| {
            new_rules.iter().any(|new| before.namesake(new.rule).is_none() && continues_renamed(old, new))
        };

        let mut ended_rules = Vec::new();
        let mut continued_rules = Vec::new();
        for old in before.encryption_rules() {
            if has_ended(&old, &new_rules) && !is_renamed(&old) {
                ended_rules.push(rule_name(old.rule).to_owned());
            } else if old.runs_in_clients() {
                continued_rules.push(old.rule);
            }
        }

        let old_selections = selections(&before.client_encryption(), before);
        let new_selections = selections(&after.client_encryption(), after);
        let mut lost = selections(&continued_rules, before);
        lost.retain(|selection| !selection.is_within(&new_selections));
        Self {
            ended_rules,
            lost_selections: lost.into_iter().map(Selection::describe).collect(),
            is_wider: new_selections.iter().any(|selection| !selection.is_within(&old_selections)),
        }
    }

    /// Returns whether clients encrypt under `after` all that is encrypted under `before`, whatever the names and keys
    /// of the rules are.
    pub fn keeps_everything(before: &Rules, after: &Rules) -> bool {
        let is_comparable = before.encryption_rules().iter().all(|old| old.runs_in_clients() || !old.is_switched_on());
        let old_selections = selections(&before.client_encryption(), before);
        let new_selections = selections(&after.client_encryption(), after);
        is_comparable && old_selections.iter().all(|selection| selection.is_within(&new_selections))
    }

    /// Returns the parts of records, such as "the tag PII", that a client or a gateway encrypts under `before`, and that
    /// no rule of `after` encrypts. The names and keys of the rules do not count.
    pub fn proven_losses(before: &Rules, after: &Rules) -> Vec<String> {
        let [old_selections, new_selections] = [before, after].map(|rules| {
            let running = rules.encryption_rules().into_iter().filter(EncryptionRule::runs_anywhere);
            selections(&running.map(|found| found.rule).collect::<Vec<_>>(), rules)
        });
        let lost = old_selections.into_iter().filter(|selection| !selection.is_within(&new_selections));
        lost.map(Selection::describe).collect()
    }

    /// Returns whether something that was encrypted may now be plain text.
    pub fn is_narrower(&self) -> bool {
        !self.ended_rules.is_empty() || !self.lost_selections.is_empty()
    }
}

/// Returns whether `new` is the rule `old` under another name. It may have another description and further tags.
fn continues_renamed(old: &EncryptionRule<'_>, new: &EncryptionRule<'_>) -> bool {
    let Rule { name, doc, tags, .. } = old.rule.clone();
    let is_same_otherwise = Rule { name, doc, tags, ..new.rule.clone() } == *old.rule;
    let has_tags = |rule| rule_tags(rule).next().is_some();
    let keeps_tags = rule_tags(old.rule).all(|tag| rule_tags(new.rule).any(|kept| kept == tag));
    is_same_otherwise && new.obstacle == old.obstacle && keeps_tags && has_tags(old.rule) == has_tags(new.rule)
}

fn has_ended(old: &EncryptionRule<'_>, new_rules: &[EncryptionRule<'_>]) -> bool {
    let mut successors = new_rules.iter().filter(|new| new.rule.name == old.rule.name);
    if old.runs_in_clients() {
        !successors.any(EncryptionRule::runs_in_clients)
    } else {
        old.is_switched_on() && !successors.any(EncryptionRule::is_switched_on)
    }
}

/// Returns the parts of a record that `rules` encrypt, such as the fields with a tag. It includes the field paths to
/// which the metadata of `contract` gives such a tag.
fn selections<'a>(rules: &[&'a Rule], contract: &'a Rules) -> BTreeSet<Selection<'a>> {
    let mut selected = BTreeSet::new();
    for &rule in rules {
        if has_type(rule, "ENCRYPT_PAYLOAD") {
            selected.insert(Selection::Payload);
        } else if rule_tags(rule).next().is_none() {
            selected.insert(Selection::AllFields);
        } else {
            selected.extend(rule_tags(rule).map(Selection::Tag));
        }
    }

    for (path, tags) in contract.metadata.iter().flat_map(|metadata| &metadata.tags) {
        if tags.iter().any(|tag| selected.contains(&Selection::Tag(tag.as_str()))) {
            selected.insert(Selection::Path(path.as_str()));
        }
    }
    selected
}

impl Selection<'_> {
    fn is_within(self, others: &BTreeSet<Self>) -> bool {
        let is_covered_by_fields = self != Self::Payload && others.contains(&Self::AllFields);
        others.contains(&self) || others.contains(&Self::Payload) || is_covered_by_fields
    }

    fn describe(self) -> String {
        match self {
            Self::Payload => "whole records".to_owned(),
            Self::AllFields => "fields without tags".to_owned(),
            Self::Tag(tag) => format!("the tag {tag}"),
            Self::Path(path) => format!("the path {path}"),
        }
    }
}
