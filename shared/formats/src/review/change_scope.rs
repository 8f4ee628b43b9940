//! Which older versions a change can harm at all, so that the cost of a review follows the change and not the history.
//!
//! A new description or a removed field reads every old record as the latest version does. A new field `weight = 7` can
//! misread only the versions whose text has that name or number, and a search of the text is far cheaper than parsing
//! it. The scope only saves work: comparing a version outside of it would find nothing.

use super::{outline, pairing};
use crate::cause::{Direction, Step};
use crate::declared_type::TypeCategory;
use crate::json::JsonSchema;
use crate::outline::{Declaration, Outline, TypeOutline};
use crate::{Budget, Policy, Schema, SchemaType};
use std::collections::{BTreeSet, HashSet};

/// Searching a text for more snippets than this takes as long as parsing it.
const MAX_SNIPPETS: usize = 64;
/// The ways in which a JSON Schema describes a property without naming it.
const UNNAMED_PROPERTIES: [&str; 3] =
    ["\"patternProperties\"", "\"additionalProperties\":{", "\"unevaluatedProperties\":{"];

type Snippets = BTreeSet<String>;

/// The older versions that one step can affect. The imports of a Protobuf file are not regarded.
#[derive(Debug)]
pub struct ChangeScope {
    /// An affected version has one of these in its stored text. `None` if any version may be affected.
    snippets: Option<Snippets>,
}

impl ChangeScope {
    /// Returns the scope of the step from `latest` to `new`.
    pub fn of(new: &Schema, latest: &Schema, budget: &mut Budget) -> Self {
        let snippets = match (new, latest) {
            _ if new.schema_type() != latest.schema_type() => None,
            (Schema::Json(new), Schema::Json(latest)) => narrowed_properties(new, latest, budget),
            _ => outline(new).ok().zip(outline(latest).ok()).and_then(|(new, latest)| additions(&new, &latest)),
        };
        Self { snippets: snippets.filter(|snippets| snippets.len() <= MAX_SNIPPETS) }
    }

    /// Whether the step can affect no older version.
    pub fn is_empty(&self) -> bool {
        self.snippets.as_ref().is_some_and(BTreeSet::is_empty)
    }

    pub(super) fn includes(&self, stored_text: &str) -> bool {
        self.snippets.as_ref().is_none_or(|snippets| snippets.iter().any(|snippet| stored_text.contains(snippet)))
    }
}

/// Returns a name as a JSON string, unless it may be written with escapes.
fn quoted(name: &str) -> Option<String> {
    let is_plain = name.chars().all(|letter| letter.is_ascii_alphanumeric() || "_-.@$: ".contains(letter));
    is_plain.then(|| format!("\"{name}\""))
}

/// Returns the properties in which `new` refuses a value that `latest` accepts, declared or not.
fn narrowed_properties(new: &JsonSchema, latest: &JsonSchema, budget: &mut Budget) -> Option<Snippets> {
    let mut narrowed = Vec::new();
    let mut share = budget.at_most(budget.left() / 4);
    let searched = new.find_losses(latest, None, Direction::Backward, Policy::Strict, &mut share, &mut narrowed);
    *budget = budget.after(share);
    searched.ok()?;

    let mut snippets = Snippets::new();
    let routes = || narrowed.iter().map(|cause| &cause.probe.route);
    let is_outermost = |route: &&Vec<Step>| routes().all(|other| other == *route || !route.starts_with(other));
    for route in routes().filter(is_outermost) {
        let Step::Member(name) = route.iter().rfind(|step| matches!(step, Step::Member(_)))? else { return None };
        snippets.insert(quoted(name)?);
        snippets.extend(UNNAMED_PROPERTIES.map(str::to_owned));
    }
    Some(snippets)
}

/// Returns the names and numbers that Avro or Protobuf has gained; `None` if something that stays has changed.
fn additions(new: &Outline, latest: &Outline) -> Option<Snippets> {
    let mut snippets = Snippets::new();
    let types = pairing::types(latest, new);
    if new.schema_type == SchemaType::Protobuf {
        // A type that is removed here may have moved.
        let names = types.added.iter().chain(&types.removed).filter_map(|named| named.head.name.rsplit('.').next());
        snippets.extend(names.map(|name| format!(" {name} ")));
    }

    for (before, after) in types.kept.into_iter().filter(|(_, after)| after.category() != TypeCategory::Service) {
        let fields = pairing::fields(before, after);
        let keeps_fields = fields.kept.iter().all(|(old, new)| reads_alike(old, new));
        if !keeps_fields || !reads_alike(&before.head, &after.head) || !keeps_reservations(before, after) {
            return None;
        }

        for field in fields.added {
            for name in field.aliases.iter().chain([&field.name]) {
                snippets.insert(quoted(name)?);
            }
            if let Some(number) = field.number {
                snippets.extend([";", ",", " "].map(|end| format!(" {number}{end}")));
                // A reserved range can cover the number without naming it.
                snippets.extend([format!(" {}", field.name), " to ".to_owned()]);
            }
        }
    }
    Some(snippets)
}

fn reads_alike(old: &Declaration, new: &Declaration) -> bool {
    let matters = |(name, _): &(&String, &String)| !matches!(name.as_str(), "doc" | "reserved" | "imports");
    old.name == new.name
        && old.number == new.number
        && old.kind == new.kind
        && old.aliases == new.aliases
        && old.attributes.iter().filter(matters).eq(new.attributes.iter().filter(matters))
}

fn keeps_reservations(old: &TypeOutline, new: &TypeOutline) -> bool {
    let reserved: HashSet<_> = new.reserved_numbers.iter().collect();
    old.reserved_numbers.iter().all(|range| reserved.contains(range))
}
