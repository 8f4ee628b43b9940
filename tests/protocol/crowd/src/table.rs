//! The model of DynamoDB: latency, conflicts with running transactions, and the limits of a partition.

use std::collections::BTreeSet;
use std::slice;
use std::sync::Arc;
use std::time::Duration;

use registrar_harness::instant_runtime;
use registrar_store::Entropy;
use registrar_store::table::limits::{item_bytes, write_bytes};
use registrar_store::table::{
    AttemptError, Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use crate::Counts;
use crate::capacity::Capacity;

pub(crate) const LONGEST_CALL_MILLIS: u64 = 20;
const SHORTEST_CALL_MILLIS: u64 = 5;
const READ_UNITS_A_SECOND: f64 = 3_000.0;
const WRITE_UNITS_A_SECOND: f64 = 1_000.0;
/// What a new on-demand table serves in all partitions together.
const NEW_TABLE_READ_UNITS: f64 = 12_000.0;
const NEW_TABLE_WRITE_UNITS: f64 = 4_000.0;
/// Stands for all partitions.
const TABLE: &str = "TABLE";
const READ_UNIT_BYTES: usize = 4_096;
const WRITE_UNIT_BYTES: usize = 1_024;

/// The parts of the model that a run may vary.
#[derive(Clone, Copy, Debug)]
pub struct Assumptions {
    /// An idle partition serves the units of this time at once.
    pub burst: Duration,
    /// Whether a cancelled transaction holds the items that did not refuse it, for half of its call.
    pub cancelled_hold: bool,
}

impl Default for Assumptions {
    fn default() -> Self {
        Self { burst: Duration::from_secs(1), cancelled_hold: false }
    }
}

/// A table that is as slow and as contended as `docs/internals/verification.md#contention` says. Clones are the same table.
#[derive(Clone, Debug)]
pub struct ModelTable {
    table: Arc<dyn Table>,
    entropy: Arc<dyn Entropy>,
    cancelled_hold: bool,
    /// Locked during the calls of the table below, which take no time but may yield.
    partitions: Arc<Mutex<Partitions>>,
}

#[derive(Debug)]
struct Partitions {
    /// The items of running transactions.
    held: BTreeSet<PrimaryKey>,
    reads: Capacity,
    writes: Capacity,
    table_reads: Option<Capacity>,
    table_writes: Option<Capacity>,
    counts: Counts,
}

/// Why a write is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Refusal {
    Throttled,
    Conflict,
    Condition,
}

impl Refusal {
    /// Returns what `registrar-dynamodb` makes of a cancelled transaction: a failed condition counts before other reasons.
    fn of_transaction(refusals: &[Option<Self>]) -> Result<TransactionOutcome, AttemptError> {
        if refusals.contains(&Some(Self::Condition)) {
            return Ok(TransactionOutcome::Conflict);
        }
        let busy: Vec<usize> = (0..refusals.len()).filter(|&at| refusals[at] == Some(Self::Conflict)).collect();
        Err(if busy.is_empty() { throttled() } else { AttemptError::Conflict(busy) })
    }
}

fn throttled() -> AttemptError {
    AttemptError::Busy("ThrottlingException: the partition is over its limit".to_owned())
}

fn units(bytes: usize, unit_bytes: usize) -> f64 {
    u32::try_from(bytes.div_ceil(unit_bytes).max(1)).unwrap().into()
}

/// Takes units from a partition and from the table. The error names the one that has none.
fn charge<'a>(partitions: &mut Capacity, table: Option<&mut Capacity>, pk: &'a str, units: f64) -> Result<(), &'a str> {
    if table.as_ref().is_some_and(|table| table.is_empty(TABLE)) {
        return Err(TABLE);
    }
    if !partitions.take(pk, units) {
        return Err(pk);
    }
    if let Some(table) = table {
        table.take(TABLE, units);
    }
    Ok(())
}

impl Partitions {
    /// Charges a read. Returns `false` if it is throttled.
    fn admit_read(&mut self, pk: &str, items: &[Item], consistency: Consistency) -> bool {
        let bytes = items.iter().map(|item| item_bytes(pk, item)).sum();
        let units = units(bytes, READ_UNIT_BYTES) * if consistency == Consistency::Strong { 1.0 } else { 0.5 };
        let charged = charge(&mut self.reads, self.table_reads.as_mut(), pk, units);
        match charged {
            Ok(()) => self.counts.read_units += units,
            Err(limit) => self.counts.throttle(limit),
        }
        charged.is_ok()
    }

    /// Charges a write by the larger of its item before and after, and returns why it is refused, if it is.
    fn admit_write(&mut self, write: &Write, before: Option<&Item>, factor: f64) -> Option<Refusal> {
        let pk = &write.address.pk;
        let size = |item: &Item| item_bytes(pk, item);
        let mut bytes = write_bytes(write);
        if let Some(before) = before {
            // The table below reports a write that cannot be applied.
            let after = write.applied_to(Some(before)).ok().flatten();
            bytes = size(before).max(after.as_ref().map_or(0, size));
        }
        let units = units(bytes, WRITE_UNIT_BYTES) * factor;
        if let Err(limit) = charge(&mut self.writes, self.table_writes.as_mut(), pk, units) {
            self.counts.throttle(limit);
            return Some(Refusal::Throttled);
        }
        self.counts.write_units += units;
        if self.held.contains(&write.address) {
            self.counts.conflict(&write.address);
            return Some(Refusal::Conflict);
        }
        write.conditions.iter().any(|test| !test.holds(before)).then_some(Refusal::Condition)
    }
}

impl ModelTable {
    /// Returns the model over a table that answers at once.
    pub fn new(table: Arc<dyn Table>, seed: u64, Assumptions { burst, cancelled_hold }: Assumptions) -> Self {
        let partitions = Partitions {
            held: BTreeSet::new(),
            reads: Capacity::new(READ_UNITS_A_SECOND, burst),
            writes: Capacity::new(WRITE_UNITS_A_SECOND, burst),
            table_reads: None,
            table_writes: None,
            counts: Counts::default(),
        };
        Self {
            table,
            entropy: instant_runtime(seed).entropy,
            cancelled_hold,
            partitions: Arc::new(Mutex::new(partitions)),
        }
    }

    /// Adds the limits of a new table, which has not grown with its load yet.
    pub(crate) async fn limit_as_new(&self) {
        let mut partitions = self.partitions.lock().await;
        partitions.table_reads = Some(Capacity::new(NEW_TABLE_READ_UNITS, Duration::from_secs(1)));
        partitions.table_writes = Some(Capacity::new(NEW_TABLE_WRITE_UNITS, Duration::from_secs(1)));
    }

    /// Returns the counts of all calls so far.
    pub async fn counts(&self) -> Counts {
        self.partitions.lock().await.counts.clone()
    }

    /// Counts a call, and returns the milliseconds that it takes.
    async fn begin(&self) -> u64 {
        self.partitions.lock().await.counts.calls += 1;
        SHORTEST_CALL_MILLIS + self.entropy.next() % (LONGEST_CALL_MILLIS - SHORTEST_CALL_MILLIS + 1)
    }

    /// Does the work of a call when half of its time has passed.
    async fn halfway<T>(&self, work: impl Future<Output = T>) -> T {
        let millis = self.begin().await;
        let end = Instant::now() + Duration::from_millis(millis);
        sleep(Duration::from_millis(millis / 2)).await;
        let answer = work.await;
        sleep_until(end).await;
        answer
    }

    /// Holds the items of a transaction, and returns the refusal of each write.
    async fn prepare(&self, writes: &[Write]) -> Result<Vec<Option<Refusal>>, AttemptError> {
        let mut partitions = self.partitions.lock().await;
        let addresses: Vec<PrimaryKey> = writes.iter().map(|write| write.address.clone()).collect();
        let before = self.table.read(&addresses, Consistency::Strong).await?;
        let admit = |(write, found): (_, ReadOutcome)| partitions.admit_write(write, found.into_item().as_ref(), 2.0);
        let refusals: Vec<_> = writes.iter().zip(before).map(admit).collect();
        partitions.counts.transactions += 1;
        if refusals.contains(&Some(Refusal::Condition)) {
            partitions.counts.overtaken += 1;
        } else if refusals.iter().any(Option::is_some) {
            partitions.counts.cancelled += 1;
        }
        partitions.held.extend(self.held_by(writes, &refusals).cloned());
        Ok(refusals)
    }

    fn held_by<'a>(&self, writes: &'a [Write], refusals: &[Option<Refusal>]) -> impl Iterator<Item = &'a PrimaryKey> {
        let holds = self.cancelled_hold || refusals.iter().all(Option::is_none);
        writes
            .iter()
            .zip(refusals)
            .filter(move |(_, refusal)| holds && refusal.is_none())
            .map(|(write, _)| &write.address)
    }

    async fn transact(self, transaction: Arc<Transaction>) -> Result<TransactionOutcome, AttemptError> {
        let millis = self.begin().await;
        let refusals = self.prepare(&transaction.writes).await?;
        let is_cancelled = refusals.iter().any(Option::is_some);
        let held_millis = if is_cancelled && self.cancelled_hold { millis / 2 } else { millis };
        sleep(Duration::from_millis(held_millis)).await;
        let mut partitions = self.partitions.lock().await;
        for address in self.held_by(&transaction.writes, &refusals) {
            partitions.held.remove(address);
        }
        if is_cancelled {
            drop(partitions);
            sleep(Duration::from_millis(millis - held_millis)).await;
            return Refusal::of_transaction(&refusals);
        }
        let outcome = self.table.commit(&transaction).await?;
        assert_eq!(outcome, TransactionOutcome::Committed, "an item changed while a transaction held it");
        Ok(outcome)
    }
}

impl Table for ModelTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(self.halfway(async move {
            let mut partitions = self.partitions.lock().await;
            let mut answers = self.table.read(addresses, consistency).await?;
            for (address, found) in addresses.iter().zip(&mut answers) {
                if !partitions.admit_read(&address.pk, found.clone().into_item().as_slice(), consistency) {
                    *found = ReadOutcome::Unread;
                }
            }
            if answers.iter().all(|found| *found == ReadOutcome::Unread) { Err(throttled()) } else { Ok(answers) }
        }))
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        Box::pin(self.halfway(async move {
            let mut partitions = self.partitions.lock().await;
            let page = self.table.range(range, consistency).await?;
            if partitions.admit_read(&range.pk, &page.items, consistency) { Ok(page) } else { Err(throttled()) }
        }))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        // A task of its own, because a transaction goes on if its sender stops waiting.
        Box::pin(async { tokio::spawn(self.clone().transact(Arc::clone(transaction))).await.unwrap() })
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        Box::pin(self.halfway(async move {
            let mut partitions = self.partitions.lock().await;
            let before = self.table.read(slice::from_ref(&write.address), Consistency::Strong).await?.pop();
            match partitions.admit_write(write, before.and_then(ReadOutcome::into_item).as_ref(), 1.0) {
                None => self.table.update(write).await,
                Some(Refusal::Condition) => Ok(None),
                Some(Refusal::Throttled) => Err(throttled()),
                Some(Refusal::Conflict) => {
                    Err(AttemptError::Busy("TransactionConflictException: a transaction holds the item".to_owned()))
                }
            }
        }))
    }
}
