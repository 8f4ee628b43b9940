//! Clients, and the loop that gives them turns.

use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Wake, Waker};

use registrar_harness::{InMemory, instant_runtime};
use registrar_registry::{Registry, Settings};
use registrar_store::table::ObservedTable;
use registrar_store::{ProtocolGuard, ProtocolStep, Store};

use crate::explain::world;
use crate::ground::Ground;
use crate::operation::Operation;
use crate::perform::{alias_in, perform};
use crate::scenario::Scenario;
use crate::schedule::{Fate, Scheduler};
use crate::turns::{BEGINS, Grant, INSIDE_CACHE, InsideCache, Queue, Turns};

/// A schedule with more turns than this has gone wrong.
const MOST_TURNS: usize = 20_000;

/// The unit that is put into an order: an operation, or a part of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Call {
    /// The number of the operation.
    pub operation: usize,
    /// The part of the operation.
    pub part: Part,
}

/// A part of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// The registration of a schema that comes with an association; it is a unit of its own.
    Schema,
    /// The whole operation, up to an alias.
    Whole,
    /// The part that is done to the subject behind an alias.
    Behind(&'static str),
}

/// A call as a client saw it.
#[derive(Clone, Debug)]
pub struct Event {
    /// The unit.
    pub call: Call,
    /// When it began.
    pub invoked: u64,
    /// When it ended, and its answer; `None` if the answer was lost or the client died.
    pub answered: Option<(u64, String)>,
}

/// A history.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The calls in the order of operations, without those that never began.
    pub events: Vec<Event>,
    /// Whether a client died.
    pub died: bool,
    /// The turns, for the report.
    pub log: Vec<String>,
    /// The number of calls and of operations that began.
    pub turns: usize,
    /// How many calls got no answer.
    pub lost: usize,
    /// How many reads were not strongly consistent.
    pub weak_reads: usize,
}

impl History {
    /// Whether an operation did not end although its client lived.
    pub fn is_stuck(&self) -> bool {
        let open = |event: &Event| event.answered.is_none() && event.call.part != Part::Schema;
        !self.died && self.events.iter().any(open)
    }
}

#[derive(Debug, Default)]
struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::SeqCst);
    }
}

/// The operations of a client.
pub(crate) struct Task {
    future: Option<Pin<Box<dyn Future<Output = ()>>>>,
    woken: Arc<Woken>,
}

impl Task {
    pub(crate) fn new(future: impl Future<Output = ()> + 'static) -> Self {
        Self { future: Some(Box::pin(future)), woken: Arc::new(Woken(AtomicBool::new(true))) }
    }

    pub(crate) const fn has_ended(&self) -> bool {
        self.future.is_none()
    }

    /// Continues until it waits; returns whether it made progress.
    pub(crate) fn go_on(&mut self) -> bool {
        let Some(future) = &mut self.future else { return false };
        if !self.woken.0.swap(false, Ordering::SeqCst) {
            return false;
        }
        let waker = Waker::from(Arc::clone(&self.woken));
        if future.as_mut().poll(&mut Context::from_waker(&waker)).is_ready() {
            self.future = None;
        }
        true
    }
}

/// Runs a future that waits for no turn.
///
/// # Panics
/// If it waits for anything else.
pub fn finish<T>(future: impl Future<Output = T>) -> T {
    let woken = Arc::new(Woken(AtomicBool::new(true)));
    let waker = Waker::from(Arc::clone(&woken));
    let mut future = pin!(future);
    while woken.0.swap(false, Ordering::SeqCst) {
        if let Poll::Ready(done) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return done;
        }
    }
    panic!("nothing will ever wake this future");
}

/// The log of all clients.
#[derive(Clone, Debug, Default)]
struct Notes {
    clock: Arc<AtomicU64>,
    events: Arc<Mutex<Vec<Event>>>,
}

impl Notes {
    fn tick(&self) -> u64 {
        self.clock.fetch_add(1, Ordering::SeqCst)
    }

    fn begins(&self, call: Call) {
        let invoked = self.tick();
        self.with(|events| events.push(Event { call, invoked, answered: None }));
    }

    fn ends(&self, call: Call, answer: &str) {
        let ended = self.tick();
        self.with(|events| {
            if let Some(event) = events.iter_mut().find(|event| event.call == call) {
                event.answered = Some((ended, answer.to_owned()));
            }
        });
    }

    fn with<T>(&self, change: impl FnOnce(&mut Vec<Event>) -> T) -> T {
        change(&mut self.events.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Runs one client's operations, one after the other. If a subject is an alias, a second call goes to the other
/// subject, as in the service.
async fn client(
    registry: Registry,
    queue: Queue,
    client: usize,
    operations: Vec<(usize, Operation)>,
    subjects: Vec<&'static str>,
    notes: Notes,
) {
    for (index, operation) in operations {
        queue.turn(client, format!("{BEGINS} {operation:?}")).await;
        let call = |part: Part| Call { operation: index, part };
        if matches!(operation, Operation::AssociateWith { .. }) {
            notes.begins(call(Part::Schema));
        }
        notes.begins(call(Part::Whole));
        let answer = Box::pin(perform(&registry, &operation)).await;
        notes.ends(call(Part::Whole), &answer);
        let behind = alias_in(&answer).and_then(|alias| subjects.iter().find(|subject| **subject == alias));
        if let Some(behind) = behind {
            notes.begins(call(Part::Behind(behind)));
            let answer = Box::pin(perform(&registry.without_aliases(), &operation.on(behind))).await;
            notes.ends(call(Part::Behind(behind)), &answer);
        }
    }
}

/// Runs the clients of a scenario on a registry without one guard or step, in the scheduler's order.
pub fn race(
    world_now: &InMemory,
    ground: Ground,
    scenario: &Scenario,
    scheduler: Scheduler,
    dropped: Option<ProtocolGuard>,
) -> History {
    let queue = Queue::default();
    let notes = Notes::default();
    // The answer of a replica that is behind.
    let weak = dropped == Some(ProtocolGuard::Step(ProtocolStep::StrongRead));
    let behind = weak.then(|| world(scenario, ground.table(), None).table());
    let tasks: Vec<Task> = scenario
        .numbered()
        .into_iter()
        .enumerate()
        .map(|(index, operations)| {
            let runtime = instant_runtime(1_000 + index as u64);
            let turns = Turns { behind: behind.clone(), ..client_table(world_now, ground, &queue, &scheduler, index) };
            let store = Store::new(Arc::new(turns), runtime);
            let settings = Settings { pins_per_commit: 2, search: scenario.searches(), ..scenario.settings() };
            let unused = (!scenario.searches()).then_some(ProtocolGuard::Step(ProtocolStep::SearchHint));
            let registry = Registry::new(store.without(dropped.into_iter().chain(unused)), settings);
            Task::new(client(registry, queue.clone(), index, operations, scenario.subjects.clone(), notes.clone()))
        })
        .collect();
    let mut history = give_turns(tasks, &queue, scheduler, scenario.imports());
    history.events = notes.with(std::mem::take);
    history.events.sort_by_key(|event| event.call);
    history
}

/// Returns the table as one client has it.
pub(crate) fn client_table(
    world: &InMemory,
    ground: Ground,
    queue: &Queue,
    scheduler: &Scheduler,
    client: usize,
) -> Turns {
    let observer = InsideCache { queue: queue.clone(), client };
    let table = match ground {
        Ground::InsideCache => world.table_with(|table| Arc::new(ObservedTable { table, observer })),
        Ground::DynamoDb | Ground::Embedded => world.table(),
    };
    let (order, loses_answers) = (scheduler.reads(client).into(), ground == Ground::DynamoDb);
    Turns { table, behind: None, loses_answers, queue: queue.clone(), client, order }
}

/// Gives turns until no client waits. Returns a history without events.
pub(crate) fn give_turns(mut tasks: Vec<Task>, queue: &Queue, mut scheduler: Scheduler, imports: bool) -> History {
    let mut history = History::default();
    loop {
        while tasks.iter_mut().map(Task::go_on).fold(false, |moved, this| moved | this) {}
        let mut waiting = queue.take();
        waiting.retain(|turn| tasks[turn.client].future.is_some());
        if waiting.is_empty() || history.turns > MOST_TURNS {
            break;
        }
        let turn = waiting.remove(scheduler.choose(&waiting));
        queue.put_back(waiting);
        history.turns += 1;
        let client = turn.client;
        let is_call = !turn.what.starts_with(BEGINS) && !turn.what.starts_with(INSIDE_CACHE);
        // Losing an id is no error. But an import may use the lost id, and then there are too many orders to try.
        let may_lose = is_call && !(imports && turn.what.starts_with("Update ./N"));
        let fate = scheduler.fate(client, may_lose);
        let dies = matches!(fate, Fate::Dies | Fate::Goes(Grant::RunUnheard));
        let lost = matches!(fate, Fate::Goes(Grant::AnswerLost | Grant::CallLost));
        let note = if dies || lost { format!(", {fate:?}") } else { String::new() };
        history.log.push(format!("{client} {}{note}", turn.what));
        history.died |= dies;
        history.lost += usize::from(lost);
        if let Fate::Goes(grant) = fate {
            turn.grant(grant);
        }
        if dies {
            tasks[client].go_on();
            tasks[client].future = None;
        }
    }
    history.weak_reads = queue.weak_reads();
    history
}
