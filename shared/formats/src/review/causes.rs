//! From the differences of a check to the changes behind them.

use super::{links, pairing};
use crate::avro::causes::{OldName, OldNames};
use crate::cause::{Cause, Direction, UNKNOWN_SYMBOL};
use crate::{Budget, Difference, NamedText, Schema, SchemaType, avro::AvroSchema, json};
use std::collections::HashSet;

/// The steps that a server spends on the sentence about one refusal, with reading both schemas.
pub const ADVICE_STEPS: u64 = 200_000;

/// A schema with the texts of its references. Without those, a change within one is named less exactly.
pub type Version<'a> = (&'a Schema, &'a [NamedText]);

/// What happens to the messages of one version when the other reads them.
#[derive(Debug, Default)]
pub struct Causes {
    /// The causes of the differences, each once. It is empty only if they are.
    pub breaks: Vec<Cause>,
    /// The compatible changes after which a value reads differently or vanishes.
    pub losses: Vec<Cause>,
    /// Whether the reader lacks a symbol of an enum that provides for this. That is no mistake, but it decides the order of upgrades.
    pub has_unknown_symbols: bool,
}

/// Explains the `differences` that a check has found in one direction.
pub fn causes(
    new: Version<'_>,
    old: Version<'_>,
    direction: Direction,
    differences: &[Difference],
    budget: &mut Budget,
) -> Causes {
    let mut all = match (new.0, old.0) {
        (Schema::Avro(after), Schema::Avro(before)) => {
            let found = after.causes(before, direction, &old_names(before, after), budget);
            in_references(found, new.1)
        }
        (Schema::Json(after), Schema::Json(before)) => {
            json::causes::of((after.text(), new.1), (before.text(), old.1), direction, differences, budget)
        }
        (Schema::Protobuf(after), Schema::Protobuf(before)) => {
            after.causes(before, (new.1, old.1), direction, differences)
        }
        _ => Vec::new(),
    };
    let has_unknown_symbols = all.iter().any(|one| one.kind == UNKNOWN_SYMBOL);
    all.retain(|one| one.kind != UNKNOWN_SYMBOL);
    let mut seen = HashSet::new();
    // A definition of JSON Schema has another name at each use.
    let detail = |one: &Cause| (!one.site.owner.starts_with('#')).then(|| one.sentence.clone());
    all.retain(|one| seen.insert((one.kind, one.site.clone(), detail(one))));
    let (mut breaks, mut losses): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| one.difference.is_some());
    if breaks.is_empty() || differences.is_empty() {
        breaks = differences.iter().map(|one| Cause::plain(one, direction)).collect();
    }
    let broken: HashSet<_> = breaks.iter().map(|one| &one.site).collect();
    losses.retain(|one| !broken.contains(&one.site));
    Causes { breaks, losses, has_unknown_symbols }
}

/// A field that has become optional or wider under its new name counts as renamed, too.
fn old_names(old: &AvroSchema, new: &AvroSchema) -> OldNames {
    let (Ok(old), Ok(new)) = (old.outline(), new.outline()) else { return OldNames::new() };
    let entry = |one: pairing::Rename<'_>| {
        let old = OldName { name: one.old_name.to_owned(), is_doubtful: one.likeness == pairing::Likeness::Position };
        ((one.owner.head.name.clone(), one.field.map(|field| field.name.clone())), old)
    };
    pairing::renames(&old, &new, |field| match &*field.facts.plain_type {
        "int" => "long",
        "float" => "double",
        other => other,
    })
    .into_iter()
    .map(entry)
    .collect()
}

fn in_references(mut causes: Vec<Cause>, references: &[NamedText]) -> Vec<Cause> {
    if causes.is_empty() {
        return causes;
    }
    for NamedText { name, text } in references {
        let defined: HashSet<_> = links(SchemaType::Avro, text).into_iter().flat_map(|links| links.defined).collect();
        for cause in causes.iter_mut().filter(|cause| defined.contains(&cause.site.owner)) {
            cause.site.reference = Some(name.clone());
        }
    }
    causes
}
