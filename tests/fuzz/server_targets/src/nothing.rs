//! A table in which only the layout item is found and every write succeeds, so that inputs do not depend on each other.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use registrar_harness::instant_runtime;
use registrar_store::table::{
    self, Consistency, Item, Operation, Page, PrimaryKey, Range, ReadOutcome, Table, Transaction, TransactionOutcome,
    Write,
};
use registrar_store::{Entropy, Key, LAYOUT, Runtime, Store};

/// Answers every call, and records the items it names.
#[derive(Clone, Debug, Default)]
pub(crate) struct Nothing(Arc<Mutex<Vec<Call>>>);

/// One call: the operation, and every key that it names.
pub(crate) type Call = (Operation, BTreeSet<String>);

/// Makes equal requests choose the same copy of an item.
#[derive(Debug)]
struct Constant;

impl Entropy for Constant {
    fn next(&self) -> u64 {
        1
    }
}

impl Nothing {
    /// Returns a store over this table.
    pub(crate) fn store(&self) -> Store {
        Store::new(Arc::new(self.clone()), Runtime { entropy: Arc::new(Constant), ..instant_runtime(1) })
    }

    /// Returns the calls since the last time.
    pub(crate) fn take(&self) -> Vec<Call> {
        std::mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn respond<'a, T: Send + 'a>(
        &self,
        operation: Operation,
        keys: impl IntoIterator<Item = &'a String>,
        answer: T,
    ) -> table::TableCall<'a, T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push((operation, keys.into_iter().cloned().collect()));
        Box::pin(async { Ok(answer) })
    }
}

/// Without that item, no id is drawn.
fn found_at(address: &PrimaryKey) -> ReadOutcome {
    (*address == Key::Layout.address())
        .then(|| Item::new(&address.sk, [("layout", table::Value::Number(LAYOUT.into()))]))
        .into()
}

fn keys(address: &PrimaryKey) -> [&String; 2] {
    [&address.pk, &address.sk]
}

impl Table for Nothing {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> table::TableCall<'a, Vec<ReadOutcome>> {
        self.respond(
            Operation::reading(addresses),
            addresses.iter().flat_map(keys),
            addresses.iter().map(found_at).collect(),
        )
    }

    fn range<'a>(&'a self, range: &'a Range, _: Consistency) -> table::TableCall<'a, Page> {
        self.respond(Operation::Range, [&range.pk, &range.prefix], Page::default())
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> table::TableCall<'a, TransactionOutcome> {
        self.respond(
            Operation::Commit,
            transaction.writes.iter().flat_map(|write| keys(&write.address)),
            TransactionOutcome::Committed,
        )
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> table::TableCall<'a, Option<Item>> {
        self.respond(Operation::Update, keys(&write.address), write.applied_to(None).ok().flatten())
    }
}
