//! Changes beside requests for cached responses (`docs/internals/verification.md#races`).
//!
//! One client makes a change, whose transactions become visible item by item. Others ask a process that has cached the responses from
//! before. A request that begins after the change was acknowledged must get what a process without cached responses gets.

#![expect(clippy::unwrap_used, reason = "a scenario that cannot be set up fails its test")]

mod cases;
mod piecemeal;

use std::cell::{Cell, RefCell};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use http::Request;
use registrar_harness::{Clock, TestKey, TestTable, instant_runtime};
use registrar_http::{AccessMode, AuthOptions, HttpOptions, HttpService, ResponseCacheOptions, service};
use registrar_registry::{Registry, Settings};
use registrar_store::{CacheRule, SETTLING, Store};

pub use self::cases::{CASES, Case};
use self::cases::{PROBES, SETUP};
use self::piecemeal::Piecemeal;
use crate::drive::{Task, finish};
use crate::random::Random;
use crate::turns::{Grant, Queue};

const ADMINISTRATOR: TestKey = TestKey::new(1, 1);
/// Has its permissions from the policy.
const READER: TestKey = TestKey::new(2, 2);
const READERS: usize = 3;
const REQUESTS: usize = 4;

/// What a race goes without.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Without {
    /// The writes of the change to the epochs.
    Raise,
    /// A rule of the process that caches responses.
    Rule(CacheRule),
}

/// Runs one schedule. Returns its story if a response was stale.
///
/// # Panics
/// If the change fails or does not alter the response to the probe of its case.
pub fn run(case: &'static Case, seed: u64, without: Option<Without>) -> Option<String> {
    let (world, clock, queue) =
        (finish(TestTable::Embedded.registry(instant_runtime(1))), Clock::default(), Queue::default());
    finish(world.registry.create_key(&ADMINISTRATOR.item(&["administrator"]))).unwrap();
    finish(world.registry.create_key(&READER.item(&[]))).unwrap();
    let table = Piecemeal::new(world.table(), queue.clone(), without == Some(Without::Raise));
    let process = |seed, response_cache| {
        // Only with this setting does the switch to IMPORT remove versions.
        let settings = Settings { exact_confluent: true, ..Settings::default() };
        let registry = Registry::new(Store::new(Arc::new(table.clone()), clock.runtime(seed)), settings);
        let auth = AuthOptions { mode: Some(AccessMode::Keys), ..AuthOptions::default() };
        service(registry, HttpOptions { auth, response_cache, ..HttpOptions::default() })
    };
    let dropped = if let Some(Without::Rule(rule)) = without { Some(rule) } else { None };
    let (plain, keeper) = (
        process(2, ResponseCacheOptions::default()),
        process(3, ResponseCacheOptions { bytes: 1 << 20, dropped, ..ResponseCacheOptions::default() }),
    );
    for step in SETUP.iter().chain(case.before) {
        assert_succeeds(step, &finish(ask(&plain, ADMINISTRATOR, step)));
    }
    let ask_all = |process| {
        PROBES.iter().chain([&case.probe]).map(|probe| finish(ask(process, READER, probe))).collect::<Vec<_>>()
    };
    let before = ask_all(&plain);
    for _ in 0..2 {
        assert_eq!(ask_all(&keeper), before);
        clock.advance(SETTLING);
    }

    table.set_racing(true);
    let (tasks, late) = clients(case, &plain, &keeper, &table, &clock, &queue);
    let log = give_turns(tasks, &queue, seed);
    table.set_racing(false);

    let after = ask_all(&plain);
    assert_ne!(before.last(), after.last(), "{} changes nothing", case.name);
    let mut wrong: Vec<String> = late.take().into_iter().filter(|answer| Some(answer) != after.last()).collect();
    for _ in 0..2 {
        wrong.extend(ask_all(&keeper).into_iter().zip(&after).filter(|(got, right)| got != *right).map(|(got, _)| got));
        clock.advance(SETTLING);
    }
    (!wrong.is_empty())
        .then(|| format!("{}, seed {seed}:\n{}\nstale: {wrong:#?}\nright: {after:#?}", case.name, log.join("\n")))
}

/// Returns the clients, and the place of the responses to requests that begin after the change was acknowledged.
fn clients(
    case: &'static Case,
    plain: &HttpService,
    keeper: &HttpService,
    table: &Piecemeal,
    clock: &Clock,
    queue: &Queue,
) -> (Vec<Task>, Rc<RefCell<Vec<String>>>) {
    let (is_acknowledged, late) = (Rc::new(Cell::new(false)), Rc::new(RefCell::new(Vec::new())));
    let (writer, acknowledged) = (plain.clone(), Rc::clone(&is_acknowledged));
    let mut tasks = vec![Task::new(async move {
        assert_succeeds(case.change, &ask(&writer, ADMINISTRATOR, case.change).await);
        acknowledged.set(true);
    })];
    for reader in 1..=READERS {
        let (keeper, queue, is_acknowledged, late) =
            (keeper.clone(), queue.clone(), Rc::clone(&is_acknowledged), Rc::clone(&late));
        tasks.push(Task::new(async move {
            for request in 0..REQUESTS {
                queue.turn(reader, format!("request {request} of reader {reader} begins")).await;
                let is_late = is_acknowledged.get();
                let answer = ask(&keeper, READER, case.probe).await;
                late.borrow_mut().extend(is_late.then_some(answer));
            }
        }));
    }
    let (table, clock, queue) = (table.clone(), clock.clone(), queue.clone());
    tasks.push(Task::new(async move {
        for wait in 0..3 {
            queue.turn(0, format!("wait {wait}")).await;
            // The protocol assumes that no transaction is half visible for this long.
            if table.is_whole() {
                clock.advance(SETTLING);
            }
        }
    }));
    (tasks, late)
}

/// Each kind of turn has a weight of its own in a schedule, so that some calls are held up for long.
fn give_turns(mut tasks: Vec<Task>, queue: &Queue, seed: u64) -> Vec<String> {
    let weight = |what: &str| {
        let mut hasher = DefaultHasher::new();
        (seed, what).hash(&mut hasher);
        *Random::new(hasher.finish()).pick(&[1, 30, 30, 900])
    };
    let (mut random, mut log) = (Random::new(seed), Vec::new());
    loop {
        while tasks.iter_mut().map(Task::go_on).fold(false, |moved, this| moved | this) {}
        let mut waiting = queue.take();
        if waiting.is_empty() {
            assert!(tasks.iter().all(Task::has_ended), "a client is stuck:\n{}", log.join("\n"));
            return log;
        }
        let mut left = random.below(waiting.iter().map(|turn| weight(&turn.what)).sum());
        let chosen =
            waiting.iter().position(|turn| left.checked_sub(weight(&turn.what)).map(|rest| left = rest).is_none());
        let turn = waiting.remove(chosen.unwrap());
        queue.put_back(waiting);
        log.push(turn.what.clone());
        turn.grant(Grant::Run);
    }
}

/// Sends `METHOD PATH BODY`, and returns status, `ETag` and body of the response. The `ETag` also tells the state of a version.
async fn ask(process: &HttpService, key: TestKey, line: &'static str) -> String {
    let mut words = line.splitn(3, ' ');
    let request = Request::builder().method(words.next().unwrap()).uri(words.next().unwrap());
    let request = request.header("x-api-key", key.header()).body(words.next().unwrap_or_default().into()).unwrap();
    let answer = Box::pin(process.respond(request)).await;
    format!("{} {:?} {:?}", answer.status().as_u16(), answer.headers().get("etag"), answer.body())
}

fn assert_succeeds(request: &str, answer: &str) {
    assert!(answer.starts_with('2'), "{request}: {answer}");
}
