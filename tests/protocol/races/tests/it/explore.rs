//! Explores schedules and prints how many. A failing schedule has a seed, which replays it.
//!
//! `REGISTRAR_RACES=N` explores N scenarios of each topic instead of the usual number; `REGISTRAR_RACES_FROM=N` begins
//! with another seed; `REGISTRAR_RACES_SEED=Topic:seed:schedule` replays one schedule. `REGISTRAR_RACES_TOPIC=Name`
//! explores only one topic. The sample leaves out DynamoDB, which has the same schedules as the embedded table.

use std::process::ExitCode;

use registrar_harness::is_long_run;
use registrar_races::explore::{Explored, Violation, explore};
use registrar_races::ground::Ground;
use registrar_races::made::made;
use registrar_races::print;
use registrar_races::scenario::Topic;
use registrar_races::seed::Seed;

/// How many schedules of each scenario.
const SCHEDULES: u64 = 20;
/// How many scenarios of each topic in a long run, and of each scenario made by hand, with fewer schedules.
const SCENARIOS: u64 = 10;
const SCHEDULES_MADE: u64 = 10;
/// Operations of the key registry have so few turns that most schedules run them one after the other.
const SCHEDULES_KEY_REGISTRY: u64 = 60;
/// Scenarios over access need no second registry, so there is time for this many times more.
const ACCESS_FACTOR: u64 = 3;

#[test]
fn no_schedule_breaks_an_invariant() -> ExitCode {
    let is_sample = !is_long_run() && std::env::var_os("REGISTRAR_RACES_SEED").is_none();
    let grounds = Ground::ALL.into_iter().filter(|ground| !(is_sample && matches!(ground, Ground::DynamoDb)));
    let runs: Vec<_> = grounds.map(|ground| std::thread::spawn(move || over(ground))).collect();
    let ends: Vec<_> = runs.into_iter().map(|run| run.join().ok()).collect();
    if ends.iter().all(|end| *end == Some(ExitCode::SUCCESS)) { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn over(ground: Ground) -> ExitCode {
    if let Ok(seed) = std::env::var("REGISTRAR_RACES_SEED") {
        return replay(&seed, ground);
    }
    let scenarios = number("REGISTRAR_RACES").unwrap_or(if is_long_run() { SCENARIOS } else { 1 });
    let from = number("REGISTRAR_RACES_FROM").unwrap_or(1);
    let mut violations = Vec::new();
    let mut all = Explored::default();
    let only = std::env::var("REGISTRAR_RACES_TOPIC").ok();
    for &topic in Topic::ALL.iter().filter(|topic| only.as_ref().is_none_or(|only| *only == format!("{topic:?}"))) {
        let scenarios = if topic == Topic::Access { ACCESS_FACTOR * scenarios } else { scenarios };
        let mut explored = Explored::default();
        let made = topic == Topic::Made;
        // Scenarios made by hand are the same for every seed; only their schedules change.
        let seeds = if made { 1..made_by_hand() } else { from..from + scenarios };
        let drawn = if topic == Topic::KeyRegistry { SCHEDULES_KEY_REGISTRY } else { SCHEDULES };
        let schedules = if made { from..from + SCHEDULES_MADE.max(scenarios) } else { 0..drawn };
        for seed in seeds {
            let (part, violation) = explore(topic, seed, schedules.clone(), ground, None);
            explored.add(part);
            violations.extend(violation);
        }
        report(&format!("{ground:?}, {topic:?}"), explored);
        all.add(explored);
    }
    report(&format!("{ground:?}, all"), all);
    violations.iter().for_each(tell);
    let (schedules, wrong) = (all.schedules, violations.len());
    print(&format!(
        "proof: {ground:?}: {schedules} schedules explored, {wrong} violations (scenarios from {from} of each topic)"
    ));
    if violations.is_empty() && schedules > 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn made_by_hand() -> u64 {
    made().len() as u64 + 1
}

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}

fn report(what: &str, explored: Explored) {
    let Explored { schedules, turns, deaths, lost, orders } = explored;
    print(&format!(
        "{what}: {schedules} schedules, {turns} turns, {deaths} with deaths, {lost} answers lost, {orders} orders tried"
    ));
}

fn tell(violation: &Violation) {
    print(&format!("VIOLATION {}\n{}", violation.seed, violation.story));
}

fn replay(seed: &str, ground: Ground) -> ExitCode {
    let seed: Seed = match seed.parse() {
        Ok(seed) => seed,
        Err(wrong) => {
            print(&wrong);
            return ExitCode::FAILURE;
        }
    };
    let (explored, violation) = seed.run(ground, None);
    report(&format!("{ground:?}, {seed}"), explored);
    violation.iter().for_each(tell);
    if violation.is_none() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
