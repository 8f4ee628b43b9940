//! What the model counts.

use std::collections::BTreeMap;

use registrar_store::table::PrimaryKey;

/// The calls of a model table, and what became of them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Counts {
    /// All calls.
    pub calls: usize,
    /// Transactions sent. Each repetition counts.
    pub transactions: usize,
    /// Transactions that were cancelled by a conflict or by throttling, without a failed condition.
    pub cancelled: usize,
    /// Transactions with a failed condition.
    pub overtaken: usize,
    /// Read units.
    pub read_units: f64,
    /// Write units.
    pub write_units: f64,
    /// How often a write met an item of a running transaction, by kind of item.
    pub conflicts: BTreeMap<String, usize>,
    /// How often an item or a page was throttled, by kind of partition.
    pub throttles: BTreeMap<String, usize>,
}

impl Counts {
    pub(crate) fn conflict(&mut self, PrimaryKey { pk, sk }: &PrimaryKey) {
        let end = sk.find(|letter: char| !letter.is_ascii_uppercase()).unwrap_or(sk.len());
        let beginning: String = sk.chars().take(end + 1).collect();
        *self.conflicts.entry(format!("{} {beginning}", partition_kind(pk))).or_default() += 1;
    }

    pub(crate) fn throttle(&mut self, pk: &str) {
        *self.throttles.entry(partition_kind(pk).to_owned()).or_default() += 1;
    }
}

/// Returns the first part of a key that starts with a capital letter: `S` of `./S/orders`. So a new kind needs no change here.
fn partition_kind(pk: &str) -> &str {
    pk.split('/').find(|part| part.starts_with(|letter: char| letter.is_ascii_uppercase())).unwrap_or(pk)
}
