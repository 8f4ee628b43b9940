//! Calls that wait for a turn.

use std::future::pending;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use registrar_store::table::{AttemptError, Consistency, Observer, Operation, Table, TableCall};
use tokio::sync::oneshot;

use crate::random::Random;

/// How the text of an operation's first turn begins.
pub(crate) const BEGINS: &str = "begins";

/// What happens to a client at its turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grant {
    /// It continues.
    Run,
    /// The call reaches the database, its answer is lost, and the client dies.
    RunUnheard,
    /// The call reaches the database, its answer is lost, and the client learns so.
    AnswerLost,
    /// The call is lost, and the client learns that there is no answer.
    CallLost,
    /// A read that is not strongly consistent sees an older state.
    RunStale,
}

/// A client that waits, and its next call.
#[derive(Debug)]
pub struct Turn {
    /// The client.
    pub client: usize,
    /// The text of the call.
    pub what: String,
    permit: oneshot::Sender<Grant>,
}

impl Turn {
    /// Whether the call is a transaction.
    pub fn is_transaction(&self) -> bool {
        self.what.starts_with("Commit")
    }

    /// Lets the call happen. A client that has died does not receive it.
    pub fn grant(self, grant: Grant) {
        let _ = self.permit.send(grant);
    }
}

/// All clients that wait, in the order in which they came.
#[derive(Clone, Debug, Default)]
pub struct Queue {
    waiting: Arc<Mutex<Vec<Turn>>>,
    weak: Arc<AtomicUsize>,
}

impl Queue {
    /// Waits for a turn.
    pub async fn turn(&self, client: usize, what: String) -> Grant {
        let (permit, permitted) = oneshot::channel();
        self.lock().push(Turn { client, what, permit });
        match permitted.await {
            Ok(grant) => grant,
            // The scheduler has ended, and with it the run.
            Err(_) => pending().await,
        }
    }

    /// Takes the clients that wait now. A client that is not put back does not wait any more.
    pub fn take(&self) -> Vec<Turn> {
        std::mem::take(&mut *self.lock())
    }

    /// Puts clients back.
    pub fn put_back(&self, turns: Vec<Turn>) {
        let mut queue = self.lock();
        let newer = std::mem::replace(&mut *queue, turns);
        queue.extend(newer);
    }

    /// How many reads were not strongly consistent, apart from those of chunks.
    pub fn weak_reads(&self) -> usize {
        self.weak.load(Ordering::Relaxed)
    }

    fn lock(&self) -> MutexGuard<'_, Vec<Turn>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The table of one client, whose calls each wait for a turn.
#[derive(Debug)]
pub(crate) struct Turns {
    pub(crate) table: Arc<dyn Table>,
    /// An older copy of the table, which may answer reads that are not strongly consistent.
    pub(crate) behind: Option<Arc<dyn Table>>,
    /// Whether an answer can be lost after its call took effect.
    pub(crate) loses_answers: bool,
    pub(crate) queue: Queue,
    pub(crate) client: usize,
    /// Decides the order in which the items of a batch are read.
    pub(crate) order: Mutex<Random>,
}

impl Turns {
    /// Makes one call of the table at its turn.
    pub(crate) async fn in_turn<'a, T>(
        &'a self,
        what: String,
        consistency: Consistency,
        call: impl FnOnce(&'a dyn Table) -> TableCall<'a, T>,
    ) -> Result<T, AttemptError> {
        let weak = consistency == Consistency::Eventual;
        self.queue.weak.fetch_add(usize::from(weak && !what.starts_with("Read C/")), Ordering::Relaxed);
        let grant = self.queue.turn(self.client, what).await;
        let lost = || Err(AttemptError::Lost("nothing came back".to_owned()));
        if grant == Grant::CallLost || (grant == Grant::AnswerLost && !self.loses_answers) {
            return lost();
        }
        let behind = self.behind.as_ref().filter(|_| weak && grant == Grant::RunStale);
        let answer = call(&**behind.unwrap_or(&self.table)).await;
        match grant {
            Grant::Run | Grant::RunStale | Grant::CallLost => answer,
            Grant::AnswerLost => lost(),
            Grant::RunUnheard => pending().await,
        }
    }
}

/// Turns between the cache and its table: after a read and before its fill, and on both sides of a barred write.
#[derive(Debug)]
pub(crate) struct InsideCache {
    pub(crate) queue: Queue,
    pub(crate) client: usize,
}

/// How the texts of these turns begin.
pub(crate) const INSIDE_CACHE: &str = "cache";

impl Observer for InsideCache {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            if !operation.is_read() {
                self.queue.turn(self.client, format!("{INSIDE_CACHE} passes on {operation:?}")).await;
            }
            let answer = call.await;
            self.queue.turn(self.client, format!("{INSIDE_CACHE} gets the answer to {operation:?}")).await;
            answer
        })
    }
}
