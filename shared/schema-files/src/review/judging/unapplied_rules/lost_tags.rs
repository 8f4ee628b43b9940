//! Finds the tags that some `metadata` declares for a path, that a version does not get, and that would encrypt a field.

use super::case::Case;
use super::reason::{Origin, UnappliedReason};
use crate::project::config::rule_layer::RuleLayer;
use registrar_client::view::{Rules, rule_tags};
use registrar_model::{JavaString, Rule};
use std::collections::BTreeSet;

/// The tags that are declared for one field path, but that a new version does not get, so that fields stay plain text.
pub(super) struct LostTags {
    /// The phrase that begins the warning. It names the tags, their field path and the place that declares them.
    pub(super) description: String,
    pub(super) cause: UnappliedReason,
    /// The full names of the fields that stay plain text.
    pub(super) fields: Vec<String>,
    /// The encryption rules that would encrypt the fields if the tags were not lost.
    pub(super) rules: Vec<Rule>,
}

/// One part of `registrar.toml`, such as the top level or an environment, together with its parsed metadata and rules.
type ReadLayer<'a> = (&'a RuleLayer, Rules);

/// Returns the declared tags that a new version does not get, and whose loss leaves fields as plain text. The tags come
/// from the parts of `registrar.toml` in `layers`, and from the registry's `defaultMetadata`.
pub(super) fn find(case: &Case<'_>, layers: &[RuleLayer]) -> Result<Vec<LostTags>, serde_json::Error> {
    let mut read_layers = Vec::new();
    for layer in layers {
        read_layers.push((layer, layer.rules()?));
    }

    let mut declarations = vec![(Origin::Config { option: "defaultMetadata" }, &case.config.defaults)];
    for (position, (layer, declared)) in read_layers.iter().enumerate() {
        declarations.push((Origin::Project { layer, narrower: &layers[position + 1..] }, declared));
    }

    let mut found = Vec::new();
    for (origin, declared) in declarations {
        for (path, tags) in declared.metadata.iter().flat_map(|metadata| &metadata.tags) {
            let lost_tags = tags_of(case.expected, path).map_or_else(|| tags.clone(), |kept| tags - kept);
            if lost_tags.is_empty() {
                continue;
            }
            let (rules, fields) = effect_of_loss(case, &read_layers, path, &lost_tags);
            if fields.is_empty() {
                continue;
            }

            let is_used = |tag: &&str| rules.iter().flat_map(rule_tags).any(|used| used == *tag);
            let names: Vec<_> = lost_tags.iter().map(JavaString::as_str).filter(is_used).collect();
            let description =
                format!("the loss of the tag {}, which {origin} gives to {},", names.join(", "), path.as_str());
            found.push(LostTags { description, cause: cause_of_loss(case, &read_layers, origin, path), fields, rules });
        }
    }
    Ok(found)
}

fn tags_of<'a>(rules: &'a Rules, path: &JavaString) -> Option<&'a BTreeSet<JavaString>> {
    rules.metadata.as_ref()?.tags.get(path)
}

/// Returns the rules that would encrypt more fields if `path` had the `lost_tags` too, and the names of those fields.
///
/// The rules of the `layers` count beside those in force, because a `[[subjects]]` entry that does not apply loses its
/// tags and rules together.
fn effect_of_loss(
    case: &Case<'_>,
    layers: &[ReadLayer<'_>],
    path: &JavaString,
    lost_tags: &BTreeSet<JavaString>,
) -> (Vec<Rule>, Vec<String>) {
    let mut restored = case.expected.metadata.clone().unwrap_or_default();
    restored.tags.entry(path.clone()).or_default().extend(lost_tags.iter().cloned());
    let is_dropped_on_purpose = |rule: &Rule| {
        !case.expected.contains(rule)
            && layers.iter().any(|(layer, _)| !layer.is_passed_over && layer.drops_on_purpose(rule))
    };

    let mut rules = Vec::new();
    let mut fields = Vec::new();
    for declared in layers.iter().map(|(_, declared)| declared).chain([case.expected]) {
        // The report on the rule itself names these fields.
        let plain_anyway: BTreeSet<_> =
            case.unapplied(declared, case.expected).into_iter().flat_map(|(_, names)| names).collect();

        for (rule, mut names) in case.plain_fields(declared, Some(&restored), case.expected) {
            names.retain(|name| !plain_anyway.contains(name));
            if !names.is_empty() && !is_dropped_on_purpose(&rule) {
                rules.push(rule);
                fields.extend(names);
            }
        }
    }
    (rules, fields)
}

/// Explains why a new version does not get the tags that `origin` declares for `path`.
fn cause_of_loss(case: &Case<'_>, layers: &[ReadLayer<'_>], origin: Origin<'_>, path: &JavaString) -> UnappliedReason {
    let replaced_by = |place: &str| {
        let place = place.to_owned();
        let is_emptied = tags_of(case.expected, path).is_some_and(BTreeSet::is_empty);
        if is_emptied { UnappliedReason::OnPurpose { place } } else { UnappliedReason::ReplacedTags { place } }
    };
    if tags_of(&case.config.overrides, path).is_some() {
        return replaced_by("the registry's overrideMetadata");
    }

    let mut applied_layers = layers.iter().filter(|(layer, _)| !layer.is_passed_over);
    if let Origin::Project { layer, .. } = origin
        && layer.is_passed_over
        && let Some((entry, declared)) = applied_layers.clone().next_back()
        && tags_of(declared, path).is_none()
    {
        return UnappliedReason::TagsOfOtherEntry { place: entry.place.clone() };
    }

    match applied_layers.rfind(|(_, declared)| tags_of(declared, path).is_some()) {
        Some((winner, _)) => replaced_by(&winner.place),
        None => UnappliedReason::TagsKeptFromLatest,
    }
}
