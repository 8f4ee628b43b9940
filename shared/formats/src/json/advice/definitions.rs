//! Compares the definitions of a JSON Schema that exists only to be imported. Its root uses none of them, so no
//! comparison of records would reach them.

use super::losses::{self, Listing, LossSearch};
use crate::advice::cause::{Cause, brief};
use crate::advice::loss_kind::LossKind;
use crate::direction::Direction;
use crate::json::model::Graph;
use crate::json::parsing::parse::load_with_definitions;
use crate::json::written::DocumentCursor;
use crate::json_text::Value;
use crate::{Budget, Exceeded, NamedText};
use registrar_model::Policy;
use std::collections::HashSet;

const DEFINITION_MAPS: [&str; 2] = ["definitions", "$defs"];
/// The keywords by which a root describes records of its own.
const OF_RECORDS: [&str; 10] =
    ["properties", "patternProperties", "items", "$ref", "allOf", "anyOf", "oneOf", "if", "enum", "const"];

/// A version's model, and the texts of its references.
type Version<'a> = (&'a Graph, &'a [NamedText]);

/// Returns the changes of definitions after which an importer refuses records. There are none if `old` describes records.
pub(super) fn find_losses(
    new: Version<'_>,
    old: Version<'_>,
    direction: Direction,
    budget: &mut Budget,
) -> Result<Vec<Cause>, Exceeded> {
    let has = |keyword: &&str| DocumentCursor::root(old.0).get(keyword).is_some();
    if OF_RECORDS.iter().any(has) || !DEFINITION_MAPS.iter().any(has) {
        return Ok(Vec::new());
    }

    let (whole_new, whole_old) = (with_definitions(new), with_definitions(old));
    compare(whole_new.as_ref().unwrap_or(new.0), whole_old.as_ref().unwrap_or(old.0), direction, budget)
}

/// Returns a model in which the references of unused definitions are resolved, or `None` if a definition is invalid. The
/// usual model then serves, and leaves a change that depends on such a reference undecided.
fn with_definitions((graph, references): Version<'_>) -> Option<Graph> {
    let json = &graph.documents[0];
    let maps = DEFINITION_MAPS.into_iter().filter_map(|map| json.root().get(map));
    load_with_definitions(json, references, maps.flat_map(Value::members).map(|(_, definition)| definition)).ok()
}

fn compare(new: &Graph, old: &Graph, direction: Direction, budget: &mut Budget) -> Result<Vec<Cause>, Exceeded> {
    let [new_root, old_root] = [new, old].map(DocumentCursor::root);
    let mut found = Vec::new();
    for map in DEFINITION_MAPS {
        for name in old_root.names_in(map) {
            let [after, before] = [&new_root, &old_root].map(|root| root.child(map).child(name));
            let (new_text, old_text) = (after.text(), before.text());
            budget.spend_reading(old_text.as_ref().map_or(0, String::len))?;

            if new_text.is_none() {
                found.extend((direction == Direction::Backward).then(|| removal(name, &before)));
            } else if new_text != old_text {
                let versions = direction.arrange(after, before).into();
                // Whether a new optional property harms depends on the policy of each importer, which is checked there.
                let (policy, listing) = (Policy::Lenient, Listing::OfDefinition(name, &versions));
                losses::find(
                    LossSearch { new, old, former_reader: None, direction, policy, listing },
                    budget,
                    &mut found,
                )?;
            }
        }
    }

    // A changed definition is also reached through the changed ones that use it.
    let mut sites = HashSet::new();
    found.retain(|cause| sites.insert(cause.site.clone()));
    for cause in &mut found {
        cause.sentence = cause.sentence.replacen("The property ", "The definition ", 1);
    }
    Ok(found)
}

fn removal(name: &str, definition: &DocumentCursor<'_>) -> Cause {
    Cause {
        kind: LossKind::RecordRefused.name(),
        sentence: format!("The definition {} is removed, so the schemas that import it cannot follow.", brief(name)),
        name: name.to_owned(),
        site: definition.site(),
        ..Cause::default()
    }
}
