//! Which edit is tried for a cause, and what it does to old values.

use registrar_formats::SchemaType;
use registrar_formats::review::{Cause, Edit, Site};

/// How far the edits of one attempt may go.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Licence {
    /// Every old value keeps its meaning and its name.
    Harmless,
    /// The change stays, at the cost of old values or of a wider type.
    Costly,
}

/// What is done to a declaration.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Treatment {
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
pub(crate) struct Cure {
    pub(crate) site: Site,
    /// The dotted name of the field or type.
    pub(crate) name: String,
    pub(crate) treatment: Treatment,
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

impl Cure {
    /// An alias is never chosen here, since only a rename makes one.
    pub(crate) fn of(cause: &Cause, age: usize, licence: Licence) -> Option<Self> {
        let name = if cause.name.is_empty() { "the schema" } else { short_name(cause) };
        let (treatment, effect) = match (&cause.edit, licence) {
            _ if cause.site.reference.is_some() => return None,
            (Some(edit @ (Edit::Optional | Edit::Reserve(_))), _) if cause.doubt.is_none() => {
                (Treatment::Edit(edit.clone()), None)
            }
            _ if licence == Licence::Harmless || cause.difference.is_none() => return None,
            (Some(Edit::Optional), _) => (Treatment::Edit(Edit::Optional), cause.doubt.clone()),
            (Some(Edit::Alias(old)), _) if cause.site.member.is_some() => {
                (Treatment::Edit(Edit::Optional), Some(format!("{name} does not get the values of {old}")))
            }
            (Some(edit @ Edit::EnumDefault(symbol)), Licence::Costly) => {
                (Treatment::Edit(edit.clone()), Some(format!("the removed symbols of {name} are read as {symbol}")))
            }
            (Some(edit @ Edit::Renumber(..)), Licence::Costly) => {
                (Treatment::Edit(edit.clone()), Some(format!("{name} is then empty in old messages")))
            }
            (None, Licence::Costly) if cause.is_type_change() => {
                (Treatment::Widen, Some(format!("consumers must then handle both types of {name}")))
            }
            _ => return None,
        };
        Some(Self { site: cause.site.clone(), name: name.to_owned(), treatment, age, effect })
    }

    /// Returns what the user is to do, as an imperative clause.
    pub(crate) fn instruction(&self, schema_type: SchemaType) -> String {
        let name = &self.name;
        match &self.treatment {
            Treatment::Edit(Edit::Optional) if schema_type == SchemaType::Avro => {
                format!("make {name} nullable with the default null")
            }
            Treatment::Edit(Edit::Optional) => format!("make {name} optional"),
            Treatment::Edit(Edit::Alias(old)) => format!("give {name} the alias {old}"),
            Treatment::Edit(Edit::EnumDefault(symbol)) => format!("give {name} the default {symbol}"),
            Treatment::Edit(Edit::Reserve(number)) => format!("reserve the number {number}"),
            Treatment::Edit(Edit::Renumber(old, _)) => format!("give {name} a new number and reserve {old}"),
            Treatment::Widen => format!("make {name} a union of its new and its old type"),
            Treatment::SetNumber { .. } => format!("restore the old numbers in {}", self.site.owner),
        }
    }
}
