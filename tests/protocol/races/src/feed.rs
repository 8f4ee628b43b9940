//! Races of writers, the switch, numbering and readers of the feed.
//!
//! The truth is the order in which the table has committed the audit events. The feed must have each one after the switch exactly
//! once, in that order within a subject, and every reader must have seen a beginning of it. The writers' clocks differ by minutes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use registrar_harness::schemas::{number, record, register, request, subject};
use registrar_harness::{instant_runtime, runtime_ahead};
use registrar_registry::{Registry, Settings};
use registrar_store::table::{
    Change, Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction, TransactionOutcome,
    Value, Write,
};
use registrar_store::{Author, FeedEntry, FeedError, GuardName, PlanName, PolicyItem, ProtocolGuard, Store};

use crate::drive::{Task, client_table, finish, give_turns};
use crate::ground::Ground;
use crate::random::Random;
use crate::schedule::Scheduler;
use crate::turns::{Queue, Turns};

const WRITERS: usize = 3;
const READERS: usize = 2;

/// What a race of the feed goes without.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Without {
    /// A condition, in every transaction.
    Guard(GuardName),
    /// The read that finds a change which a range of the outbox has passed.
    SecondRead,
}

impl Without {
    /// Each of them must be missed.
    pub const ALL: [Self; 4] = [
        Self::Guard(GuardName::SwitchSeen),
        Self::Guard(GuardName::TurnSeen),
        Self::Guard(GuardName::FeedSeen),
        Self::SecondRead,
    ];
}

/// What has happened in one race.
#[derive(Debug, Default)]
struct Notes {
    is_on: bool,
    /// Subject and id of each event that has committed since the switch.
    committed: Vec<(String, String)>,
    read: [Vec<FeedEntry>; READERS],
    failures: Vec<String>,
    /// The items that the last numbering has added to the log, each with the number of reads that will still miss it.
    late: BTreeMap<String, usize>,
    /// Each item that a range of the outbox has shown.
    outbox: BTreeMap<PrimaryKey, Item>,
}

type SharedNotes = Arc<Mutex<Notes>>;

fn locked<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A table that notes commits, and whose ranges of the outbox pass some items as if those had not committed yet.
/// The items of a numbering become visible later than its head: the log lacks new ones, and the outbox still shows moved ones.
#[derive(Debug)]
struct Witness {
    table: Arc<dyn Table>,
    notes: SharedNotes,
    random: Mutex<Random>,
    hides_outbox: bool,
}

impl Witness {
    fn note(&self, writes: &[Write]) {
        let mut notes = locked(&self.notes);
        if writes.iter().any(|write| write.address.pk == "META") {
            notes.is_on = true;
            return;
        }
        for write in writes.iter().filter(|write| write.address.pk == "LOG") {
            notes.late.insert(write.address.sk.clone(), locked(&self.random).below(4));
        }
        for Write { address, change, .. } in writes.iter().filter(|write| write.address.pk.starts_with("EV/")) {
            if let Change::Put(item) = change
                && let Some((_, Value::Text(subject))) = item.iter().find(|(name, _)| *name == "subject")
            {
                let event = (subject.to_string(), address.sk.trim_start_matches("E#").to_owned());
                // A transaction is sent again after a lost response.
                if notes.is_on && !notes.committed.contains(&event) {
                    notes.committed.push(event);
                }
            }
        }
    }
}

impl Witness {
    fn skew(&self, range: &Range, Page { items, next }: &mut Page) {
        let pk = range.pk.as_str();
        let mut notes = locked(&self.notes);
        if pk == "LOG" {
            items.retain(|item| notes.late.get(item.sort_key()).is_none_or(|&reads| reads == 0));
            notes.late.values_mut().for_each(|reads| *reads = reads.saturating_sub(1));
        } else if pk.starts_with("OUT/") {
            notes.outbox.extend(
                items
                    .iter()
                    .map(|item| (PrimaryKey { pk: pk.to_owned(), sk: item.sort_key().to_owned() }, item.clone())),
            );
            let is_on_page = |at: &PrimaryKey| {
                at.pk == pk
                    && at.sk.starts_with(&range.prefix)
                    && Some(&at.sk) > range.after.as_ref()
                    && next.as_ref().is_none_or(|last| at.sk <= *last)
            };
            let shown: Vec<_> =
                notes.outbox.iter().filter(|(at, _)| is_on_page(at)).map(|(_, item)| item.clone()).collect();
            if locked(&self.random).chance(15) && range.limit.is_none_or(|limit| shown.len() <= limit) {
                *items = shown;
            }
        }
    }
}

impl Table for Witness {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        if self.hides_outbox && addresses[0].pk.starts_with("OUT/") {
            return Box::pin(async { Ok(vec![ReadOutcome::Absent; addresses.len()]) });
        }
        self.table.read(addresses, consistency)
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        Box::pin(async move {
            let mut page = self.table.range(range, consistency).await?;
            self.skew(range, &mut page);
            page.items.retain(|_| !range.pk.starts_with("OUT/") || locked(&self.random).chance(75));
            Ok(page)
        })
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        Box::pin(async move {
            let outcome = self.table.commit(transaction).await?;
            if outcome == TransactionOutcome::Committed {
                self.note(&transaction.writes);
            }
            Ok(outcome)
        })
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.table.update(write)
    }
}

/// Makes changes that write a head, that only check one, and that read no guard item at all. Some are refused, which changes nothing.
async fn write(registry: Registry, mut random: Random, switches: bool) {
    if switches {
        let _ = registry.switch_feed(true).await;
    }
    for _ in 0..3 {
        let (name, schema) = (*random.pick(&["a", "a", "b"]), record(random.below(6)));
        match random.below(7) {
            0..=2 => drop(Box::pin(register(&registry, name, schema)).await),
            3 | 4 => drop(Box::pin(registry.create_draft(&subject(name), request(schema))).await),
            5 => drop(Box::pin(registry.delete_version(&subject(name), number(1), false)).await),
            _ => drop(registry.set_policy(&PolicyItem::default(), None).await),
        }
    }
}

async fn read(store: Store, reader: usize, notes: SharedNotes) {
    let mut cursor = None;
    for _ in 0..4 {
        let page = async {
            store.number_changes(30, 2).await?;
            store.changes(cursor, 3).await
        };
        match page.await {
            Ok(page) => {
                cursor = Some(page.cursor);
                locked(&notes).read[reader].extend(page.changes);
            }
            Err(FeedError::Off) => {}
            Err(error) => locked(&notes).failures.push(format!("reader {reader}: {error:?}")),
        }
    }
}

/// Runs the race of a seed, and returns the number of its changes.
///
/// # Errors
/// What is wrong with the feed, and the schedule.
pub fn race(ground: Ground, seed: u64, without: Option<Without>) -> Result<usize, String> {
    let world = finish(ground.table().registry(instant_runtime(seed)));
    let (queue, scheduler, notes) = (Queue::default(), Scheduler::new(seed, WRITERS + READERS), SharedNotes::default());
    let begins_on = seed.is_multiple_of(2);
    if begins_on {
        finish(world.registry.switch_feed(true)).map_err(|error| format!("{error:?}"))?;
        locked(&notes).is_on = true;
    }
    let dropped = PlanName::ALL.iter().filter_map(|&plan| match without {
        Some(Without::Guard(guard)) => Some(ProtocolGuard::Guard(plan, guard)),
        _ => None,
    });
    let task = |client: usize| {
        let mut random = Random::new(seed << 8 | client as u64);
        let turns = client_table(&world, ground, &queue, &scheduler, client);
        let hides_outbox = without == Some(Without::SecondRead);
        let witness = Witness {
            table: Arc::clone(&turns.table),
            notes: notes.clone(),
            random: random.clone().into(),
            hides_outbox,
        };
        let runtime = runtime_ahead(random.bits(), Duration::from_mins(random.bits() % 10));
        let store = Store::new(Arc::new(Turns { table: Arc::new(witness), ..turns }), runtime).without(dropped.clone());
        if let Some(reader) = client.checked_sub(WRITERS) {
            return Task::new(read(store, reader, notes.clone()));
        }
        let registry = Registry::new(store.authored(author()), Settings::default());
        Task::new(write(registry, random, client == 0 && !begins_on))
    };
    let history = give_turns((0..WRITERS + READERS).map(task).collect(), &queue, scheduler.clone(), false);
    let notes = locked(&notes);
    judge(&world.store, &notes).map_err(|why| format!("{ground:?}, seed {seed}: {why}\n{}", history.log.join("\n")))?;
    Ok(notes.committed.len())
}

fn author() -> Author {
    let (principal, method, operation) = ("anonymous".into(), "anonymous".into(), "race".into());
    Author { principal, method, key_id: None, operation, request_id: "race".to_owned(), expires: u32::MAX.into() }
}

fn judge(store: &Store, notes: &Notes) -> Result<(), String> {
    if let Some(failure) = notes.failures.first() {
        return Err(failure.clone());
    }
    if !notes.is_on {
        return Ok(());
    }
    finish(store.number_changes(30, 10)).map_err(|error| error.to_string())?;
    let feed = finish(store.changes(None, 1_000)).map_err(|error| format!("{error:?}"))?.changes;
    let fed = by_subject(feed.iter().map(|entry| (entry.event.effect.subject.to_string(), entry.event.id.to_string())));
    let committed = by_subject(notes.committed.iter().cloned());
    if fed != committed {
        return Err(format!("committed {committed:?}, but the feed has {fed:?}"));
    }
    match notes.read.iter().find(|read| !feed.starts_with(read)) {
        Some(read) => Err(format!("a reader has seen {read:?}, which is no beginning of {feed:?}")),
        None => Ok(()),
    }
}

fn by_subject(events: impl Iterator<Item = (String, String)>) -> BTreeMap<String, Vec<String>> {
    let mut subjects: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (subject, id) in events {
        subjects.entry(subject).or_default().push(id);
    }
    subjects
}
