//! Ranges of a partition, and their pages.

use super::{Item, PrimaryKey};

/// The items of one partition whose sort keys start with a prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Range {
    /// The partition key.
    pub pk: String,
    /// The beginning of all sort keys; it may be empty.
    pub prefix: String,
    /// The sort key to go on from, excluded. It starts with the prefix.
    pub after: Option<String>,
    /// Whether the range is read from its end.
    pub backward: bool,
    /// The most items to read, at least 1.
    pub limit: Option<usize>,
}

impl Range {
    /// All items with the prefix, ascending.
    pub fn all(pk: String, prefix: impl Into<String>) -> Self {
        Self { pk, prefix: prefix.into(), after: None, backward: false, limit: None }
    }

    /// The last item with the prefix.
    pub fn last(pk: String, prefix: impl Into<String>) -> Self {
        Self { backward: true, limit: Some(1), ..Self::all(pk, prefix) }
    }
}

/// The beginning of a range. A table may end a page anywhere, also before its first item.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The items, in the order of the range.
    pub items: Vec<Item>,
    /// The sort key after which the range may have more items.
    pub next: Option<String>,
}

/// A part of the whole table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScanPage {
    /// The items.
    pub items: Vec<(PrimaryKey, Item)>,
    /// The address after which the table may have more items.
    pub next: Option<PrimaryKey>,
}
