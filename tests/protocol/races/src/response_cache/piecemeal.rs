//! A table whose transactions become visible one item at a time, and whose responses take time to arrive.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use futures_util::future::join_all;
use registrar_store::table::{
    AttemptError, Change, Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};

use crate::turns::Queue;

/// For one writer at a time.
#[derive(Clone, Debug)]
pub(super) struct Piecemeal {
    table: Arc<dyn Table>,
    queue: Queue,
    /// The items that readers still see as they were before the last transaction.
    old: Arc<Mutex<BTreeMap<PrimaryKey, Option<Item>>>>,
    is_racing: Arc<AtomicBool>,
    drops_raises: bool,
}

impl Piecemeal {
    pub(super) fn new(table: Arc<dyn Table>, queue: Queue, drops_raises: bool) -> Self {
        Self { table, queue, old: Arc::default(), is_racing: Arc::default(), drops_raises }
    }

    /// Outside the race no call waits for a turn.
    pub(super) fn set_racing(&self, is_racing: bool) {
        self.is_racing.store(is_racing, Ordering::Relaxed);
    }

    /// Whether no transaction is visible in part.
    pub(super) fn is_whole(&self) -> bool {
        self.old().is_empty()
    }

    fn old(&self) -> MutexGuard<'_, BTreeMap<PrimaryKey, Option<Item>>> {
        self.old.lock().unwrap()
    }

    async fn turn(&self, what: String) {
        if self.is_racing.load(Ordering::Relaxed) {
            self.queue.turn(0, what).await;
        }
    }

    async fn stored(&self, address: &PrimaryKey) -> Option<Item> {
        self.table.read(std::slice::from_ref(address), Consistency::Strong).await.unwrap().remove(0).into_item()
    }

    async fn items(&self, addresses: &[PrimaryKey]) -> Result<Vec<ReadOutcome>, AttemptError> {
        let mut found = Vec::new();
        for address in addresses {
            self.turn(format!("read {} {}", address.pk, address.sk)).await;
            let stored = self.stored(address).await;
            found.push(self.old().get(address).cloned().unwrap_or(stored).into());
        }
        self.turn(format!("answer to the read of {}", addresses[0].pk)).await;
        Ok(found)
    }

    /// Ranges of the scenarios are short, and are read from their start.
    async fn page(&self, range: &Range) -> Result<Page, AttemptError> {
        self.turn(format!("range {} {}", range.pk, range.prefix)).await;
        let stored =
            self.table.range(&Range { limit: None, after: None, ..range.clone() }, Consistency::Strong).await?;
        let mut seen: BTreeMap<_, _> =
            stored.items.into_iter().map(|item| (item.sort_key().to_owned(), Some(item))).collect();
        for (address, old) in self.old().iter().filter(|(at, _)| at.pk == range.pk && at.sk.starts_with(&*range.prefix))
        {
            seen.insert(address.sk.clone(), old.clone());
        }
        seen.retain(|sk, _| {
            range.after.as_ref().is_none_or(|after| if range.backward { sk < after } else { sk > after })
        });
        let mut items: Vec<Item> = seen.into_values().flatten().collect();
        if range.backward {
            items.reverse();
        }
        items.truncate(range.limit.unwrap_or(usize::MAX));
        Ok(Page { items, next: None })
    }

    async fn apply(&self, transaction: &Transaction) -> Result<TransactionOutcome, AttemptError> {
        self.turn("commit".to_owned()).await;
        let mut transaction = transaction.clone();
        let drops_raises = self.drops_raises && self.is_racing.load(Ordering::Relaxed);
        transaction.writes.retain(|write| !(drops_raises && write.address.pk.starts_with("EPO/")));
        let mut old = BTreeMap::new();
        for write in transaction.writes.iter().filter(|write| !matches!(write.change, Change::Check)) {
            old.insert(write.address.clone(), self.stored(&write.address).await);
        }
        // The table below may let other tasks run.
        self.old().clone_from(&old);
        let outcome = self.table.commit(&Arc::new(transaction)).await;
        let show = |address: PrimaryKey| async move {
            self.turn(format!("visible: {} {}", address.pk, &address.sk[..1])).await;
            self.old().remove(&address);
        };
        join_all(old.into_keys().map(show)).await;
        outcome
    }
}

impl Table for Piecemeal {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(self.items(addresses))
    }

    fn range<'a>(&'a self, range: &'a Range, _: Consistency) -> TableCall<'a, Page> {
        Box::pin(self.page(range))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        Box::pin(self.apply(transaction))
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.table.update(write)
    }
}
