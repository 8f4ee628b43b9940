//! Which edit is tried for a cause, and what it does to old values.

use registrar_formats::SchemaType;
use registrar_formats::review::{Cause, Edit, Site};

/// How far the edits of one attempt may go.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AllowedEdits {
    /// Every old value keeps its meaning and its name.
    Harmless,
    /// The change stays, at the cost of old values or of a wider type.
    Costly,
}

/// What is done to a declaration.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum EditKind {
    Edit(Edit),
    /// The type becomes a union with the type that it has in an earlier version.
    Widen,
    /// A field or constant of Protobuf gets this number, and may move to the end of its type.
    SetNumber {
        number: i32,
        is_moved_last: bool,
    },
}

/// A treatment of one declaration.
#[derive(Clone)]
pub(crate) struct PlannedEdit {
    pub(crate) site: Site,
    /// The dotted name of the field or type.
    pub(crate) name: String,
    pub(crate) edit_kind: EditKind,
    /// The position of the earlier version, the newest first.
    pub(crate) age: usize,
    /// What it costs, if anything.
    pub(crate) effect: Option<String>,
}

/// Returns the name of a field with that of its type. The finding has already given the namespace.
fn short_name(cause: &Cause) -> &str {
    match cause.name.rmatch_indices('.').nth(1) {
        Some((dot, _)) if cause.site.member.is_some() => &cause.name[dot + 1..],
        _ => &cause.name,
    }
}

impl PlannedEdit {
    /// An alias is never chosen here, since only a rename makes one.
    pub(crate) fn of(cause: &Cause, age: usize, allowed_edits: AllowedEdits) -> Option<Self> {
        let name = if cause.name.is_empty() { "the schema" } else { short_name(cause) };
        let (edit_kind, effect) = match (&cause.edit, allowed_edits) {
            _ if cause.site.reference.is_some() => return None,
            (Some(edit @ (Edit::Optional | Edit::Reserve(_))), _) if cause.doubt.is_none() => {
                (EditKind::Edit(edit.clone()), None)
            }
            _ if allowed_edits == AllowedEdits::Harmless || cause.difference.is_none() => return None,
            (Some(Edit::Optional), _) => (EditKind::Edit(Edit::Optional), cause.doubt.clone()),
            (Some(Edit::Alias(old)), _) if cause.site.member.is_some() => {
                (EditKind::Edit(Edit::Optional), Some(format!("{name} does not get the values of {old}")))
            }
            (Some(edit @ Edit::EnumDefault(symbol)), AllowedEdits::Costly) => {
                (EditKind::Edit(edit.clone()), Some(format!("the removed symbols of {name} are read as {symbol}")))
            }
            (Some(edit @ Edit::Renumber(..)), AllowedEdits::Costly) => {
                (EditKind::Edit(edit.clone()), Some(format!("{name} is then empty in old messages")))
            }
            (None, AllowedEdits::Costly) if cause.is_type_change() => {
                (EditKind::Widen, Some(format!("consumers must then handle both types of {name}")))
            }
            _ => return None,
        };
        Some(Self { site: cause.site.clone(), name: name.to_owned(), edit_kind, age, effect })
    }

    /// Returns what the user is to do, as an imperative clause.
    pub(crate) fn instruction(&self, schema_type: SchemaType) -> String {
        let name = &self.name;
        match &self.edit_kind {
            EditKind::Edit(Edit::Optional) if schema_type == SchemaType::Avro => {
                format!("make {name} nullable with the default null")
            }
            EditKind::Edit(Edit::Optional) => format!("make {name} optional"),
            EditKind::Edit(Edit::Alias(old)) => format!("give {name} the alias {old}"),
            EditKind::Edit(Edit::EnumDefault(symbol)) => format!("give {name} the default {symbol}"),
            EditKind::Edit(Edit::Reserve(number)) => format!("reserve the number {number}"),
            EditKind::Edit(Edit::Renumber(old, _)) => format!("give {name} a new number and reserve {old}"),
            EditKind::Widen => format!("make {name} a union of its new and its old type"),
            EditKind::SetNumber { .. } => format!("restore the old numbers in {}", self.site.owner),
        }
    }
}
