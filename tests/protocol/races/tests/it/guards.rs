//! Removes every condition of a transaction, step beside them and rule of the cache, one by one, and shows a schedule that goes
//! wrong without it. If no schedule goes wrong, the test fails: either the guard is not necessary, or the explorer does
//! not see what it protects.
//!
//! `guards.tsv` keeps the schedules: a line for each guard and step, with a few seeds. The first seed that shows it is
//! enough; with the guard, the same schedule must be right. If no kept seed shows it after a change of the code, the
//! test looks for others and prints them, to be kept. It fails if there is none, or if a line names a guard that does
//! not exist.
//!
//! `REGISTRAR_RACES_GUARD=Name` tries only one guard (`Register.HeadRevision`); `REGISTRAR_RACES_SEARCH=N` ignores the
//! kept seeds, and prints new lines with up to N seeds each.

use std::collections::BTreeMap;
use std::process::ExitCode;

use registrar_harness::is_long_run;
use registrar_races::explore::explore;
use registrar_races::ground::{Dropped, Ground};
use registrar_races::made::made;
use registrar_races::print;
use registrar_races::scenario::Topic;
use registrar_races::seed::Seed;
use registrar_store::{GuardName, PlanName, ProtocolGuard, ProtocolStep};

const KEPT: &str = include_str!("../../guards.tsv");
/// How many schedules of each scenario.
const SCHEDULES: u64 = 10;
/// How many schedules of each scenario that was made for the guard.
const SCHEDULES_MADE: u64 = 400;
/// How many schedules of each scenario of drafts and of the key registry, whose first ones are made for their guards.
const SCHEDULES_DRAFTS: u64 = 100;
/// After this many scenarios of each topic the search ends.
const SCENARIOS: u64 = 25;
/// The sample has one of this many guards.
const SAMPLE: usize = 12;

#[test]
fn each_guard_is_needed() -> ExitCode {
    let kept = match kept() {
        Ok(kept) => kept,
        Err(wrong) => {
            print(&format!("guards.tsv: {wrong}"));
            return ExitCode::FAILURE;
        }
    };
    let only = std::env::var("REGISTRAR_RACES_GUARD").ok();
    let searches: Option<usize> = std::env::var("REGISTRAR_RACES_SEARCH").ok().and_then(|most| most.parse().ok());
    let step = if is_long_run() || searches.is_some() { 1 } else { SAMPLE };
    let mut all_missed = true;
    for ground in Ground::ALL {
        let chosen = |guard: &Dropped| {
            guard.dependencies().contains(&ground) && only.as_ref().is_none_or(|only| *only == guard.to_string())
        };
        let (mut removed, mut failures) = (0, 0);
        for guard in Dropped::all().filter(chosen).step_by(step) {
            let seeds = kept.get(&guard.to_string()).map_or(&[][..], Vec::as_slice);
            let missed = match searches {
                Some(seeds) => Ok(search(ground, guard, seeds)),
                None => missed(ground, guard, seeds),
            };
            match &missed {
                Err(wrong) => print(&format!("{guard}: {wrong}")),
                Ok(false) => print(&format!("{guard}: nothing goes wrong without it")),
                Ok(true) => {}
            }
            removed += 1;
            failures += usize::from(missed != Ok(true));
        }
        print(&format!("proof: {ground:?}: {removed} guards removed one by one, {failures} not missed"));
        all_missed &= failures == 0;
    }
    if all_missed { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn kept() -> Result<BTreeMap<String, Vec<Seed>>, String> {
    let known: Vec<String> = Dropped::all().map(|guard| guard.to_string()).collect();
    let mut kept = BTreeMap::new();
    for line in KEPT.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
        let (name, seeds) = line.split_once('\t').ok_or_else(|| format!("no tab in {line:?}"))?;
        if !known.iter().any(|known| known == name) {
            return Err(format!("there is no {name}"));
        }
        let seeds = seeds.split_whitespace().map(str::parse).collect::<Result<Vec<Seed>, _>>()?;
        if kept.insert(name.to_owned(), seeds).is_some() {
            return Err(format!("{name} is there twice"));
        }
    }
    Ok(kept)
}

/// Whether a schedule goes wrong without the guard; an error if it goes wrong with it.
fn missed(ground: Ground, guard: Dropped, seeds: &[Seed]) -> Result<bool, String> {
    for seed in seeds {
        if let (_, Some(violation)) = seed.run(ground, None) {
            return Err(format!("{seed} goes wrong with it as well\n{}", violation.story));
        }
        if let (_, Some(_)) = seed.run(ground, Some(guard)) {
            print(&format!("without {guard}: {seed} goes wrong"));
            return Ok(true);
        }
        print(&format!("without {guard}: {seed} does not go wrong any more"));
    }
    Ok(search(ground, guard, 1))
}

/// Looks for schedules that go wrong without the guard, and prints a line to keep: first in the scenarios made for it,
/// then in every topic that could show it.
fn search(ground: Ground, guard: Dropped, seeds: usize) -> bool {
    let name = guard.to_string();
    let mut found: Vec<Seed> = Vec::new();
    let mut schedules = 0;
    for (made, place) in made().iter().zip(1..) {
        if made.shows.contains(&&*name) {
            schedules += look(ground, guard, (Topic::Made, place), SCHEDULES_MADE, seeds, &mut found);
        }
    }
    for scenario in 1..=SCENARIOS {
        if found.len() >= seeds {
            break;
        }
        for &topic in topics(guard) {
            let most = if matches!(topic, Topic::Drafts | Topic::KeyRegistry) { SCHEDULES_DRAFTS } else { SCHEDULES };
            schedules += look(ground, guard, (topic, scenario), most, seeds, &mut found);
        }
    }
    let line = found.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    print(&format!("{name}\t{line}"));
    print(&format!("# after {schedules} schedules"));
    !found.is_empty()
}

/// Runs the schedules of one scenario until enough are found; returns how many ran.
fn look(
    ground: Ground,
    guard: Dropped,
    (topic, scenario): (Topic, u64),
    most: u64,
    enough: usize,
    found: &mut Vec<Seed>,
) -> usize {
    let (mut next, mut schedules) = (0, 0);
    while next < most && found.len() < enough {
        let (explored, violation) = explore(topic, scenario, next..most, ground, Some(guard));
        schedules += explored.schedules;
        let Some(violation) = violation else { break };
        next = violation.seed.schedule + 1;
        if violation.seed.run(ground, None).1.is_none() {
            found.push(violation.seed);
        }
    }
    schedules
}

/// The topics that could show it.
fn topics(guard: Dropped) -> &'static [Topic] {
    match guard {
        Dropped::Cache(_) => &[Topic::Subject, Topic::Contents],
        Dropped::Protocol(ProtocolGuard::Guard(plan, guard)) => topics_of_plan(plan, guard),
        Dropped::Protocol(ProtocolGuard::Step(step)) => topics_of_step(step),
    }
}

fn topics_of_plan(plan: PlanName, guard: GuardName) -> &'static [Topic] {
    match (plan, guard) {
        (PlanName::SetDrafts, _) | (_, GuardName::DraftsRevision) => &[Topic::Drafts],
        (PlanName::Associate, _) | (_, GuardName::TargetNotStrong) => &[Topic::Associations],
        (_, GuardName::SettingsRevision | GuardName::ScopeRevision) => {
            &[Topic::Settings, Topic::Scopes, Topic::Everything]
        }
        (PlanName::SetKey | PlanName::SetPolicy, _) => &[Topic::Access],
        (PlanName::SetState | PlanName::Undelete, _) => &[Topic::States],
        (PlanName::SetKek | PlanName::RemoveKek | PlanName::SetDeks, _) => &[Topic::KeyRegistry],
        (PlanName::Reindex, _) => &[Topic::Search],
        (PlanName::ClearSubject, _) => &[Topic::Imports],
        (_, GuardName::TargetLatest) => &[Topic::References],
        (PlanName::EndSweep, _) => &[Topic::Marks, Topic::Sweeps],
        (PlanName::RemoveContext, _) => &[Topic::Contexts],
        (_, GuardName::IdAbsent | GuardName::TargetSubjectKept) => &[Topic::Imports, Topic::Everything],
        (_, GuardName::FingerprintAbsent) => &[Topic::Contents, Topic::Imports],
        (_, GuardName::FingerprintSeen | GuardName::FingerprintUses | GuardName::VersionRevision) => {
            &[Topic::Sweeps, Topic::Contents, Topic::Imports]
        }
        (PlanName::Register, GuardName::VersionRefs) => &[Topic::Imports, Topic::References, Topic::Everything],
        (_, GuardName::TargetLive | GuardName::IntentOpen | GuardName::VersionRefs | GuardName::SubjectRefs) => {
            &[Topic::References, Topic::Imports]
        }
        _ => &[Topic::Subject, Topic::Contents],
    }
}

fn topics_of_step(step: ProtocolStep) -> &'static [Topic] {
    match step {
        ProtocolStep::RefusalHead | ProtocolStep::RefusalLookup => &[Topic::Subject, Topic::Settings],
        ProtocolStep::RefusalSettings => &[Topic::Settings, Topic::Scopes],
        ProtocolStep::RefusalResource | ProtocolStep::NamespaceHint => &[Topic::Associations],
        ProtocolStep::LatestReference
        | ProtocolStep::LatestAgain
        | ProtocolStep::OwnTarget
        | ProtocolStep::PinsFirst
        | ProtocolStep::CloseIntent
        | ProtocolStep::HolderAgain => &[Topic::References],
        ProtocolStep::ContextsAgain
        | ProtocolStep::ContextNote
        | ProtocolStep::ContextMove
        | ProtocolStep::ContextEmpty => &[Topic::Contexts],
        ProtocolStep::OnlyUp | ProtocolStep::CounterRaise => &[Topic::Imports],
        ProtocolStep::SweepFirst | ProtocolStep::RowsBeforePurgeEnd => &[Topic::Sweeps, Topic::Marks],
        ProtocolStep::AccessBeforeWrite | ProtocolStep::AccessBeforeAnswer | ProtocolStep::PolicyByEpoch => {
            &[Topic::Access]
        }
        ProtocolStep::SettleDisabled | ProtocolStep::TargetAgain => &[Topic::States],
        ProtocolStep::KekAgain => &[Topic::KeyRegistry],
        ProtocolStep::SearchHint => &[Topic::Search],
        ProtocolStep::CopyHead => &[Topic::Copies],
        ProtocolStep::DraftAgain => &[Topic::Drafts],
        ProtocolStep::UsageMoved | ProtocolStep::UserAgain => &[Topic::Lists, Topic::Sweeps],
        _ => &[Topic::Subject, Topic::Contents, Topic::Sweeps],
    }
}
