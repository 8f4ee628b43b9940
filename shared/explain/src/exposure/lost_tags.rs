//! Finds the tags that some `metadata` declares for a path, that a version does not get, and that would encrypt a field.

use super::reason::{Origin, UnappliedReason};
use super::rule_layer::RuleLayer;
use super::sensitivity::Sensitivity;
use registrar_client::view::{Rules, rule_tags};
use registrar_model::{JavaString, Metadata, Rule};
use std::collections::BTreeSet;

/// The tags that are declared for one field path, and that a new version does not get, with one rule that needs them.
pub(super) struct LostTags {
    /// The phrase that begins the message. It names the tags, their field path and the place that declares them.
    pub(super) description: String,
    pub(super) cause: UnappliedReason,
    /// Metadata with just those tags.
    pub(super) tags: Metadata,
    pub(super) rule: Rule,
}

/// One part of `registrar.toml`, such as the top level or an environment, together with its parsed metadata and rules.
pub(super) type ReadLayer<'a> = (&'a RuleLayer, Rules);

/// Returns the declared tags that a new version does not get, and that an encryption rule selects. The tags come from
/// the parts of `registrar.toml` in `layers`, and from the registry's `defaultMetadata`.
pub(super) fn find(case: &Sensitivity<'_>, layers: &[ReadLayer<'_>]) -> Vec<LostTags> {
    let mut declarations = vec![(Origin::Config { option: "defaultMetadata" }, &case.config.defaults)];
    for (position, (layer, declared)) in layers.iter().enumerate() {
        declarations.push((Origin::Project { layer, narrower: &case.layers[position + 1..] }, declared));
    }

    // A `[[subjects]]` entry that does not apply loses its tags and rules together.
    let of_layers = layers.iter().flat_map(|(_, declared)| declared.client_encryption());
    let mut rules: Vec<_> = of_layers.chain(case.expected.client_encryption()).collect();
    rules.retain(|rule| UnappliedReason::opt_out(rule, case).is_none());

    let mut found = Vec::new();
    for (origin, declared) in declarations {
        for (path, tags) in declared.metadata.iter().flat_map(|metadata| &metadata.tags) {
            let lost = tags_of(case.expected, path).map_or_else(|| tags.clone(), |kept| tags - kept);
            for &rule in &rules {
                let names: Vec<_> = rule_tags(rule).filter(|tag| lost.contains(&JavaString::from(*tag))).collect();
                if names.is_empty() {
                    continue;
                }
                let names = names.join(", ");
                found.push(LostTags {
                    description: format!("the loss of the tag {names}, which {origin} gives to {},", path.as_str()),
                    cause: cause_of_loss(case, layers, origin, path),
                    tags: Metadata { tags: [(path.clone(), lost.clone())].into(), ..Metadata::default() },
                    rule: rule.clone(),
                });
            }
        }
    }
    found
}

fn tags_of<'a>(rules: &'a Rules, path: &JavaString) -> Option<&'a BTreeSet<JavaString>> {
    rules.metadata.as_ref()?.tags.get(path)
}

/// Explains why a new version does not get the tags that `origin` declares for `path`.
fn cause_of_loss(
    case: &Sensitivity<'_>,
    layers: &[ReadLayer<'_>],
    origin: Origin<'_>,
    path: &JavaString,
) -> UnappliedReason {
    let replaced_by = |place: &str| {
        let place = place.to_owned();
        let is_emptied = tags_of(case.expected, path).is_some_and(BTreeSet::is_empty);
        if is_emptied { UnappliedReason::OnPurpose { place } } else { UnappliedReason::ReplacedTags { place } }
    };
    if tags_of(&case.config.overrides, path).is_some() {
        return replaced_by("the registry's overrideMetadata");
    }

    if matches!(origin, Origin::Project { layer, .. } if !layer.is_passed_over) && case.own.metadata.is_none() {
        return UnappliedReason::NotSent;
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
