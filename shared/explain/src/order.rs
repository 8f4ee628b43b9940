//! The order of upgrades. It rests on what happens to messages, which is stricter than any level or policy.

use crate::explanation::{Explained, Explainer, Version};
use registrar_formats::review::{Change, Direction, first_changes, outline};
use registrar_formats::{Policy, SchemaType, compatibility};
use serde::Serialize;

const CHANGE_BYTES: usize = 1 << 20;
/// A validator obeys these keywords of JSON Schema, although the check passes over them, or over some of their changes.
const UNCHECKED: [&str; 16] = [
    "required",
    "requires",
    "if",
    "then",
    "else",
    "not",
    "oneOf",
    "const",
    "contains",
    "minContains",
    "maxContains",
    "propertyNames",
    "patternProperties",
    "unevaluatedProperties",
    "unevaluatedItems",
    "dependentRequired",
];

/// The safe order of upgrades.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum UpgradeOrder {
    /// Each version reads the other.
    Any,
    /// Only the new version reads the other.
    ConsumersFirst,
    /// Only the old version reads the other.
    ProducersFirst,
    /// Neither reads the other.
    None,
}

impl UpgradeOrder {
    /// The order for people.
    pub fn sentence(self) -> &'static str {
        match self {
            Self::Any => "Upgrade consumers and producers in any order.",
            Self::ConsumersFirst => "Upgrade consumers first, then producers.",
            Self::ProducersFirst => "Upgrade producers first, then consumers once they have read all old records.",
            Self::None => "No order of upgrades is safe: change the schema, or use a new topic.",
        }
    }
}

/// The directions in which a consumer fails or loses a value, over all comparisons of a schema.
#[derive(Clone, Copy, Debug, Default)]
pub struct Safety {
    harms_new_readers: bool,
    harms_old_readers: bool,
    is_undecided: bool,
}

impl Safety {
    /// Notes that a direction is not safe.
    pub fn harm(&mut self, direction: Direction) {
        *direction.arrange(&mut self.harms_new_readers, &mut self.harms_old_readers).0 = true;
    }

    /// Whether a direction is known not to be safe.
    pub fn is_harmed(self, direction: Direction) -> bool {
        direction.arrange(self.harms_new_readers, self.harms_old_readers).0
    }

    /// Takes a direction that was compared by `policy`, with what was found in it.
    pub fn regard(
        &mut self,
        (new, old): (&Version, &Version),
        direction: Direction,
        (policy, found): (Policy, &Explained),
        explainer: &Explainer,
    ) {
        let kinds = || found.losses.iter().map(|one| one.cause.kind);
        if kinds().any(|kind| kind == "RENAMED_WITHOUT_ALIAS") {
            self.harm(Direction::Forward);
        }
        // A number that is not reserved harms only a later version.
        if !found.breaks.is_empty() || found.has_unknown_symbols || kinds().any(|kind| kind != "NUMBER_NOT_RESERVED") {
            self.harm(direction);
        }
        if self.is_harmed(direction) || new.schema.schema_type() != SchemaType::Json {
            return;
        }
        let (reader, writer) = direction.arrange(new, old);
        if policy != Policy::Strict && !compatibility(&reader.schema, &writer.schema).is_empty() {
            self.harm(direction);
        } else if has_unchecked_change(reader, writer) {
            match explainer.finds_refused_message(reader, writer) {
                Some(true) => self.harm(direction),
                Some(false) => {}
                None => self.is_undecided = true,
            }
        }
    }

    /// Returns `None` if the budget has not sufficed to tell.
    pub fn order(self) -> Option<UpgradeOrder> {
        Some(match (self.harms_new_readers, self.harms_old_readers) {
            (true, true) => UpgradeOrder::None,
            _ if self.is_undecided => return None,
            (false, false) => UpgradeOrder::Any,
            (false, true) => UpgradeOrder::ConsumersFirst,
            (true, false) => UpgradeOrder::ProducersFirst,
        })
    }
}

fn has_unchecked_change(reader: &Version, writer: &Version) -> bool {
    let (Ok(read), Ok(written)) = (outline(&reader.schema), outline(&writer.schema)) else { return true };
    let is_unchecked = |change: &Change| {
        let is_note = matches!(change.aspect.as_deref(), Some("description" | "title" | "$comment" | "examples"));
        let added = change.new.iter().flat_map(|summary| summary.split([' ', ',']));
        !is_note
            && change.path.split('/').chain(change.aspect.as_deref()).chain(added).any(|word| UNCHECKED.contains(&word))
    };
    first_changes(&written, &read, CHANGE_BYTES).changes.iter().any(is_unchecked)
}
