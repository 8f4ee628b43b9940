//! No cached response is stale, and each raise and each rule is needed for that.

use registrar_races::response_cache::{CASES, Case, Without, run};
use registrar_store::CacheRule;

/// Schedules of each change. `REGISTRAR_RACES_KEPT` sets another number.
const SCHEDULES: u64 = 20;
const SCHEDULES_LONG: u64 = 300;
/// The search for a stale answer ends after this many.
const SEARCHED: u64 = 400;

fn goes_wrong(case: &'static Case, without: Without) -> bool {
    (0..SEARCHED).any(|seed| run(case, seed, Some(without)).is_some())
}

#[test]
fn no_answer_is_stale_after_a_change() {
    let usual = if registrar_harness::is_long_run() { SCHEDULES_LONG } else { SCHEDULES };
    let schedules = std::env::var("REGISTRAR_RACES_KEPT").map_or(usual, |number| number.parse().unwrap());
    for case in CASES {
        if let Some(story) = (0..schedules).find_map(|seed| run(case, seed, None)) {
            panic!("{story}");
        }
    }
}

#[test]
fn an_answer_is_stale_without_the_raise_of_a_change() {
    for case in CASES.iter().filter(|case| case.needs_raise) {
        assert!(goes_wrong(case, Without::Raise), "{}", case.name);
    }
}

#[test]
fn an_answer_is_stale_without_each_rule() {
    for (rule, name) in [
        (CacheRule::EpochSettled, "delete a version"),
        (CacheRule::HeadSettled, "register a content under another number"),
        (CacheRule::HeadUnchanged, "register"),
        (CacheRule::ReadAfterArrival, "delete a version"),
    ] {
        let case = CASES.iter().find(|case| case.name == name).unwrap();
        assert!(goes_wrong(case, Without::Rule(rule)), "{rule:?}");
    }
}
