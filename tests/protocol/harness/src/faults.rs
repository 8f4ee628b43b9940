//! Makes calls fail on purpose, where a script says.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use registrar_store::StoreError;
use registrar_store::table::{
    self, Consistency, Item, Operation, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};
use strum::VariantArray;
use tokio::sync::oneshot;

use crate::TestTable;

tokio::task_local! {
    /// The fault of the call that is being made. The connector below the SDK takes it.
    pub(crate) static FAULT: std::cell::Cell<Option<Fault>>;
}

/// One way for a call to fail. Those that [`Fault::can_happen_to`] every table are injected at its interface.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, VariantArray)]
pub enum Fault {
    /// The storage fails for good, without effect.
    Failed,
    /// The table is busy, without effect.
    Busy,
    /// Refused permanently (400 `AccessDeniedException`), without effect.
    Refused,
    /// A server error (500), without effect.
    InternalError,
    /// A server error (500), with effect.
    InternalErrorAfter,
    /// Refused for load (400 `ThrottlingException`).
    Throttled,
    /// A transaction cancelled for load: reason `ThrottlingError`.
    CancelledForLoad,
    /// Another transaction uses the same item: a transaction is cancelled for `TransactionConflict`, a single write
    /// refused with `TransactionConflictException`.
    Conflict,
    /// No answer, without effect.
    TimeoutBefore,
    /// No answer, with effect.
    TimeoutAfter,
    /// A batch is answered (200) without the second half of its keys, which are left unprocessed for load.
    HalfUnprocessed,
    /// All keys of a batch are left unprocessed.
    Unprocessed,
    /// A range is answered with one item and the key to continue from.
    ShortPage,
    /// A range is answered without items, and continues at the same place.
    EmptyPage,
    /// A table that was just created is not visible yet (400 `ResourceNotFoundException`).
    NotSeenYet,
    /// Another writer is faster: a condition of the transaction does not hold. Other calls are answered.
    Overtaken,
    /// The network never answers, and nothing happened. It ends only where time passes, with the SDK's time-out.
    Silence,
    /// The table never answers, and nothing happened.
    Stall,
}

impl Fault {
    /// Every fault but those that only the deadline ends.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::VARIANTS.iter().copied().filter(|fault| !matches!(fault, Self::Overtaken | Self::Silence | Self::Stall))
    }

    /// Whether this kind of table can fail in this way.
    pub fn can_happen_to(self, table: TestTable) -> bool {
        table == TestTable::DynamoDb
            || matches!(self, Self::Failed | Self::Busy | Self::ShortPage | Self::Overtaken | Self::Stall)
    }

    /// Whether such a call can fail in this way.
    pub fn can_hit(self, operation: Operation) -> bool {
        match self {
            Self::CancelledForLoad | Self::Overtaken => operation == Operation::Commit,
            Self::Conflict | Self::InternalErrorAfter | Self::TimeoutAfter => !operation.is_read(),
            Self::HalfUnprocessed | Self::Unprocessed => operation == Operation::Batch,
            Self::ShortPage | Self::EmptyPage => operation == Operation::Range,
            Self::NotSeenYet => operation == Operation::Ready,
            _ => true,
        }
    }

    /// Whether the store makes no other attempt after it.
    pub const fn is_final(self) -> bool {
        matches!(self, Self::Failed | Self::Refused)
    }

    /// Whether the call takes effect.
    pub const fn takes_effect(self) -> bool {
        matches!(self, Self::InternalErrorAfter | Self::TimeoutAfter)
    }

    /// Whether the fault is a partial answer and not an error.
    pub const fn is_partial(self) -> bool {
        matches!(self, Self::HalfUnprocessed | Self::Unprocessed | Self::ShortPage | Self::EmptyPage)
    }
}

/// Where a call stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Point {
    /// Before the database sees it.
    Before,
    /// After the database has done it, before the answer arrives.
    After,
}

/// A stop at a call, which lasts until it is released. If the stop is dropped, the call never continues. Drop the
/// operation as well to make it a process that died there.
#[derive(Debug)]
pub struct Stop {
    reached: oneshot::Receiver<()>,
    release: oneshot::Sender<()>,
}

impl Stop {
    /// Waits until the call has reached the stop.
    pub async fn reached(&mut self) {
        // An error means that the script was cleared; the caller's own assertions report it.
        let _ = (&mut self.reached).await;
    }

    /// Runs `work` up to the stop and drops it there, as a process that is killed. Returns its result if it ends before.
    pub async fn kills<T>(mut self, work: impl Future<Output = T>) -> Option<T> {
        tokio::select! {
        done = Box::pin(work) => Some(done),
        () = self.reached() => None,
        }
    }

    /// Lets the call continue.
    pub fn release(self) {
        let _ = self.release.send(());
    }
}

/// A table that fails as scripted, and otherwise passes calls on.
#[derive(Clone, Debug)]
pub struct Faults {
    inner: Arc<dyn Table>,
    script: Script,
}

impl Faults {
    /// Wraps `inner`; no call fails until a script says so.
    pub fn around(inner: Arc<dyn Table>) -> Self {
        Self { inner, script: Script::default() }
    }

    /// The table to give to a store.
    pub fn table(&self) -> Arc<dyn Table> {
        Arc::new(self.clone())
    }

    /// The `n`th call from now fails; 1 is the next call. Calls are counted as they begin.
    pub fn at_call(&self, n: usize, fault: Fault) {
        self.script.lock().plan(Trigger::Call(n), Effect::Fail(fault));
    }

    /// The `n`th call from now and all after it fail until [`Faults::reset`].
    pub fn from_call(&self, n: usize, fault: Fault) {
        self.script.lock().plan(Trigger::Since(n), Effect::Fail(fault));
    }

    /// The next call of `operation` fails.
    pub fn at_next(&self, operation: Operation, fault: Fault) {
        self.script.lock().plan(Trigger::Operation(operation, 1), Effect::Fail(fault));
    }

    /// The `n`th call from now stops.
    #[must_use]
    pub fn stop_at_call(&self, n: usize, point: Point) -> Stop {
        self.stop(Trigger::Call(n), point)
    }

    /// The `n`th call of `operation` from now stops; 1 is the next.
    #[must_use]
    pub fn stop_at_nth(&self, operation: Operation, n: usize, point: Point) -> Stop {
        self.stop(Trigger::Operation(operation, n), point)
    }

    /// How many parts of the script have not happened.
    pub fn left(&self) -> usize {
        self.script.lock().planned.len()
    }

    /// Clears the script, and returns the operations called since the last time, in the order in which they began.
    pub fn reset(&self) -> Vec<Operation> {
        std::mem::take(&mut *self.script.lock()).called
    }

    fn stop(&self, trigger: Trigger, point: Point) -> Stop {
        let (reached_sender, reached) = oneshot::channel();
        let (release, released) = oneshot::channel();
        self.script.lock().plan(trigger, Effect::Stop { point, reached: reached_sender, released });
        Stop { reached, release }
    }
}

impl Table for Faults {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(with(self.script.next(Operation::reading(addresses)), self.inner.read(addresses, consistency)))
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        match self.script.next(Operation::Range) {
            Some(Effect::Fail(Fault::ShortPage)) => {
                Box::pin(async move { self.inner.range(&Range { limit: Some(1), ..range.clone() }, consistency).await })
            }
            effect => Box::pin(with(effect, self.inner.range(range, consistency))),
        }
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        match self.script.next(Operation::Range) {
            Some(Effect::Fail(Fault::ShortPage)) => self.inner.scan(after, 1),
            effect => Box::pin(with(effect, self.inner.scan(after, limit))),
        }
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        match self.script.next(Operation::Commit) {
            Some(Effect::Fail(Fault::Overtaken)) => Box::pin(async { Ok(TransactionOutcome::Conflict) }),
            effect => Box::pin(with(effect, self.inner.commit(transaction))),
        }
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        Box::pin(with(self.script.next(Operation::Update), self.inner.update(write)))
    }

    fn create(&self) -> TableCall<'_, ()> {
        Box::pin(with(self.script.next(Operation::Create), self.inner.create()))
    }

    fn ready(&self) -> TableCall<'_, ()> {
        Box::pin(with(self.script.next(Operation::Ready), self.inner.ready()))
    }
}

async fn with<T>(effect: Option<Effect>, call: TableCall<'_, T>) -> Result<T, table::AttemptError> {
    match effect {
        None => call.await,
        Some(Effect::Fail(Fault::Failed)) => Err(StoreError::Disk("injected".to_owned()).into()),
        Some(Effect::Fail(Fault::Busy)) => Err(table::AttemptError::Busy("injected".to_owned())),
        Some(Effect::Fail(Fault::Stall)) => std::future::pending().await,
        Some(Effect::Fail(fault)) => {
            let made = async {
                let answer = call.await;
                assert_eq!(FAULT.with(std::cell::Cell::get), None, "this table has no such fault");
                answer
            };
            FAULT.scope(Some(fault).into(), made).await
        }
        Some(Effect::Stop { point: Point::Before, reached, released }) => {
            wait(reached, released).await;
            call.await
        }
        Some(Effect::Stop { point: Point::After, reached, released }) => {
            let answer = call.await;
            wait(reached, released).await;
            answer
        }
    }
}

async fn wait(reached: oneshot::Sender<()>, released: oneshot::Receiver<()>) {
    let _ = reached.send(());
    if released.await.is_err() {
        std::future::pending::<()>().await;
    }
}

#[derive(Clone, Debug, Default)]
struct Script(Arc<Mutex<Lines>>);

impl Script {
    fn next(&self, operation: Operation) -> Option<Effect> {
        self.lock().next(operation)
    }

    fn lock(&self) -> MutexGuard<'_, Lines> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug, Default)]
struct Lines {
    called: Vec<Operation>,
    planned: Vec<(Trigger, Effect)>,
}

/// Calls are counted from the last [`Faults::reset`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trigger {
    Call(usize),
    Since(usize),
    /// The `n`th call of this operation from now.
    Operation(Operation, usize),
}

#[derive(Debug)]
enum Effect {
    Fail(Fault),
    Stop { point: Point, reached: oneshot::Sender<()>, released: oneshot::Receiver<()> },
}

impl Effect {
    /// Not every call can have a partial answer, or be overtaken.
    fn passes_by(&self, operation: Operation) -> bool {
        let is_of_some = |fault: &Fault| fault.is_partial() || *fault == Fault::Overtaken;
        matches!(self, Self::Fail(fault) if is_of_some(fault) && !fault.can_hit(operation))
    }
}

impl Trigger {
    fn strikes(&mut self, number: usize, operation: Operation) -> bool {
        match self {
            Self::Call(n) => *n == number,
            Self::Since(n) => *n <= number,
            Self::Operation(name, n) => {
                *n -= usize::from(*name == operation);
                *n == 0
            }
        }
    }
}

impl Lines {
    fn plan(&mut self, trigger: Trigger, effect: Effect) {
        let trigger = match trigger {
            Trigger::Call(n) => Trigger::Call(self.called.len() + n),
            Trigger::Since(n) => Trigger::Since(self.called.len() + n),
            Trigger::Operation(name, n) => Trigger::Operation(name, n),
        };
        self.planned.push((trigger, effect));
    }

    fn next(&mut self, operation: Operation) -> Option<Effect> {
        self.called.push(operation);
        let number = self.called.len();
        let hit = self
            .planned
            .iter_mut()
            .position(|(trigger, effect)| trigger.strikes(number, operation) && !effect.passes_by(operation))?;
        if let (Trigger::Since(_), Effect::Fail(fault)) = &self.planned[hit] {
            return Some(Effect::Fail(*fault));
        }
        Some(self.planned.remove(hit).1)
    }
}
