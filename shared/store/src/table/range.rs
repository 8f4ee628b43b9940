//! The types that describe a query of one partition of the table, and a page of the results of a query or scan.

use super::{Item, PrimaryKey};

/// The items of one partition whose sort keys start with a prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Range {
    /// The partition key.
    pub pk: String,
    /// The prefix that the sort keys of the range's items start with. If it is empty, the range is the whole partition.
    pub prefix: String,
    /// If set, the read continues after this sort key, in the direction of the range. The key must start with `prefix`.
    pub after: Option<String>,
    /// Whether the items are read in descending order of their sort keys.
    pub backward: bool,
    /// The most items to read, which must be at least 1. `None` sets no limit.
    pub limit: Option<usize>,
}

impl Range {
    /// Returns the range of all items in the partition `pk` whose sort keys start with `prefix`, in ascending order.
    pub fn all(pk: String, prefix: impl Into<String>) -> Self {
        Self { pk, prefix: prefix.into(), after: None, backward: false, limit: None }
    }

    /// Returns the range that reads only the last item in the partition `pk` whose sort key starts with `prefix`.
    pub fn last(pk: String, prefix: impl Into<String>) -> Self {
        Self { backward: true, limit: Some(1), ..Self::all(pk, prefix) }
    }
}

/// One page of the items of a `Range`. A table may end a page anywhere, so even an empty page need not be the last.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The items, in the order of the range.
    pub items: Vec<Item>,
    /// The sort key after which the next page starts. `None` if the range has no more items.
    pub next: Option<String>,
}

/// One page of a scan of the whole table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScanPage {
    /// The items of this page of the scan, each with its partition key and sort key.
    pub items: Vec<(PrimaryKey, Item)>,
    /// The key after which the next page of the scan starts. `None` if the scan has ended.
    pub next: Option<PrimaryKey>,
}
