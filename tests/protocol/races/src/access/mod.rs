//! Revocations, rotations and changes of the policy beside requests through the authorizer (`docs/internals/verification.md#races`).
//!
//! A permitted write may commit after a revocation, so no order of whole operations explains these races. Instead `model` looks
//! for an order of the changes and the verdicts.

#![expect(clippy::unwrap_used, reason = "a scenario that cannot be set up fails its test")]

mod act;
mod judge;
mod model;
mod process;
mod scenario;

use std::cell::RefCell;
use std::rc::Rc;

use registrar_harness::instant_runtime;

use self::judge::Race;
use self::process::Process;
use self::scenario::AccessScenario;
use crate::drive::{History, Task, client_table, finish, give_turns};
use crate::ground::{Dropped, Ground};
use crate::schedule::Scheduler;
use crate::turns::{BEGINS, Queue};

/// Runs one schedule. Returns its history, and its story if it went wrong.
pub(crate) fn run(seed: u64, schedule: u64, ground: Ground, dropped: Option<Dropped>) -> (History, Option<String>) {
    let scenario = AccessScenario::new(seed);
    let world = finish(ground.table().registry_without(dropped.and_then(Dropped::rule), instant_runtime(1)));
    let processes = finish(Process::start_all(&world, &scenario, dropped.and_then(Dropped::guard)));
    let (queue, scheduler) = (Queue::default(), Scheduler::new(seed ^ (schedule << 32), scenario.clients.len()));
    let answers = Rc::new(RefCell::new(vec![Vec::new(); scenario.clients.len()]));
    let tasks = scenario.clients.iter().cloned().enumerate().map(|(number, client)| {
        let table = client_table(&world, ground, &queue, &scheduler, number);
        let (process, queue, answers) = (processes[client.process].clone(), queue.clone(), Rc::clone(&answers));
        Task::new(process::over(table, async move {
            for (position, act) in client.acts.into_iter().enumerate() {
                queue.turn(number, format!("{BEGINS} {act:?}")).await;
                let answer = Box::pin(process.perform(act, &act::context(number, position))).await;
                answers.borrow_mut()[number].push(answer);
            }
        }))
    });
    let history = give_turns(tasks.collect(), &queue, scheduler, false);
    let answers = answers.take();
    let race = Race { world: &world, scenario: &scenario, processes: &processes, history: &history, answers: &answers };
    // A missing guard has to show by a wrong verdict or write. An error would be too easy.
    let failure = race.failure().filter(|_| dropped.is_none());
    let wrong = failure.or_else(|| finish(Box::pin(race.judge())).err());
    let story = wrong.map(|why| format!("{scenario:?}\n{}\nanswers: {answers:?}\n{why}", history.log.join("\n")));
    (history, story)
}
