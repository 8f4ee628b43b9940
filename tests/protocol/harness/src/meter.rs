//! The cost of the calls behind an operation: how many, how many in sequence, and how much capacity.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use registrar_store::table::{ObservedTable, Observer, Operation, Table, TableCall};

tokio::task_local! {
    /// The meter of the call that is being made, for the connector below the SDK.
    pub(crate) static METER: Meter;
}

/// Counts the calls of a table.
#[derive(Clone, Debug, Default)]
pub struct Meter(Arc<Mutex<Counted>>);

/// The counts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Usage {
    /// Calls by their kind.
    pub calls: BTreeMap<Operation, usize>,
    /// Sequential round trips: the length of the longest chain of calls in which each began after the one before had
    /// ended.
    pub rounds: usize,
    /// Read request units, as DynamoDB reported them. A failed call reports 0, and so does the embedded table.
    pub read_units: f64,
    /// Write request units, likewise.
    pub write_units: f64,
}

impl Usage {
    /// The number of all calls.
    pub fn total_calls(&self) -> usize {
        self.calls.values().sum()
    }
}

impl fmt::Display for Usage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} rounds, {} RRU, {} WRU:", self.rounds, self.read_units, self.write_units)?;
        self.calls.iter().try_for_each(|(operation, times)| write!(f, " {times} {operation:?}"))
    }
}

impl Meter {
    /// The table with its calls counted.
    pub(crate) fn around(&self, table: Arc<dyn Table>) -> Arc<dyn Table> {
        Arc::new(ObservedTable { table, observer: self.clone() })
    }

    /// Returns the counts since the last time, and starts again from zero.
    pub fn take(&self) -> Usage {
        std::mem::take(&mut *self.lock()).usage
    }

    /// Adds the capacity that a call has consumed.
    #[cfg(feature = "dynamodb")]
    pub(crate) fn charge(&self, read: f64, write: f64) {
        let usage = &mut self.lock().usage;
        usage.read_units += read;
        usage.write_units += write;
    }

    /// Counts a call that begins, and returns its position in a chain.
    fn begin(&self, operation: Operation) -> usize {
        let mut counted = self.lock();
        *counted.usage.calls.entry(operation).or_default() += 1;
        let round = counted.ended + 1;
        counted.usage.rounds = counted.usage.rounds.max(round);
        round
    }

    fn lock(&self) -> MutexGuard<'_, Counted> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Observer for Meter {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            let round = self.begin(operation);
            // A table in the process answers at once. Without this, concurrent calls would look like a chain.
            tokio::task::yield_now().await;
            let answer = METER.scope(self.clone(), call).await;
            let mut counted = self.lock();
            counted.ended = counted.ended.max(round);
            answer
        })
    }
}

#[derive(Debug, Default)]
struct Counted {
    usage: Usage,
    /// The length of the longest chain of calls that have ended.
    ended: usize,
}
