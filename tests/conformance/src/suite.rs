//! Runs all cases over an entry point.

use crate::case::{Case, parse};
use crate::entry::{EntryPoint, Service};
use crate::errors::Seen;
use crate::record::Record;
use crate::run::{CaseRun, run};
use crate::{Result, transcript::TranscriptLine};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;

/// The chosen cases.
#[derive(Debug)]
pub struct Suite {
    cases: Vec<Case>,
    left_out: usize,
    record: Option<Record>,
}

/// The answers of the service in the process, by case. A case that failed there has no answers.
#[derive(Debug, Default)]
pub struct Answers(BTreeMap<String, CaseRun>);

impl Answers {
    /// Every error among the answers.
    pub fn errors(&self) -> Vec<Seen> {
        let of_case = |(case, run): (&String, &CaseRun)| {
            let errors = run.lines.iter().flatten().filter_map(TranscriptLine::error);
            errors.map(|(code, message)| Seen { case: case.clone(), code, message }).collect::<Vec<_>>()
        };
        self.0.iter().flat_map(of_case).collect()
    }

    /// How many audit events the cases have left.
    pub fn events(&self) -> usize {
        self.0.values().map(|run| run.events.len()).sum()
    }

    /// The answers to a case, step by step; `None` if it did not run to its end.
    pub(crate) fn of(&self, case: &Case) -> Option<&[Option<TranscriptLine>]> {
        self.0.get(&case.id).map(|run| &*run.lines)
    }
}

/// The result of an entry point.
#[derive(Debug, Default)]
pub struct Outcome {
    /// Name of the entry point.
    pub entry: String,
    /// How many cases passed.
    pub passed: usize,
    /// How many steps these cases have.
    pub steps: usize,
    /// A text for each case that failed.
    pub failures: Vec<String>,
    /// Cases that this entry point cannot run, with the reason.
    pub skipped: Vec<String>,
    /// How many cases were not chosen.
    pub left_out: usize,
}

impl Suite {
    /// Loads the cases of the repository; if `only` is given, those whose id begins with one of its words.
    pub fn load(only: Option<&str>) -> Result<Self> {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("cases");
        let read = |error: std::io::Error| format!("{}: {error}", folder.display());
        let mut paths: Vec<_> = std::fs::read_dir(&folder)
            .map_err(read)?
            .map(|entry| Ok(entry.map_err(read)?.path()))
            .collect::<Result<_>>()?;
        paths.sort();
        let mut cases = Vec::new();
        for path in paths {
            let text = std::fs::read_to_string(&path).map_err(read)?;
            cases.extend(parse(&text).map_err(|error| format!("{}: {error}", path.display()))?);
        }
        check_ids(&cases)?;
        let all = cases.len();
        if let Some(only) = only {
            cases.retain(|case| only.split(',').any(|prefix| case.id.starts_with(prefix)));
        }
        if cases.is_empty() {
            return Err("no case to run".to_owned());
        }
        Ok(Self { left_out: all - cases.len(), cases, record: None })
    }

    /// Keeps every `step`th case, and those with a restart, which the service in the process cannot run.
    #[must_use]
    pub fn sampled(mut self, step: usize) -> Self {
        let all = self.cases.len();
        let numbered = self.cases.into_iter().enumerate();
        self.cases = numbered.filter(|(at, case)| at % step == 0 || has_restart(case)).map(|(_, case)| case).collect();
        self.left_out += all - self.cases.len();
        self
    }

    /// Records every exchange of the suite's runs in `record`.
    #[must_use]
    pub fn recorded(self, record: Option<Record>) -> Self {
        Self { record, ..self }
    }

    /// The record, if the runs are recorded.
    pub fn record(&self) -> Option<&Record> {
        self.record.as_ref()
    }

    /// Whether no case was left out.
    pub fn is_whole(&self) -> bool {
        self.left_out == 0
    }

    /// The cases.
    pub fn cases(&self) -> &[Case] {
        &self.cases
    }

    /// Runs every case over the service in the process. [`Self::run`] compares with the answers.
    pub fn reference(&self) -> (Outcome, Answers) {
        let answers = Mutex::new(Answers::default());
        let outcome = self.each(&Service, |case| {
            let found = run(case, &Service, self.record())?;
            if let Ok(mut answers) = answers.lock() {
                answers.0.insert(case.id.clone(), found);
            }
            Ok(())
        });
        (outcome, answers.into_inner().unwrap_or_else(PoisonError::into_inner))
    }

    /// Runs every case over `entry`, which must give the answers of the service.
    pub fn run(&self, entry: &dyn EntryPoint, answers: &Answers) -> Outcome {
        self.each(entry, |case| {
            let found = run(case, entry, self.record())?;
            answers.0.get(&case.id).map_or(Ok(()), |reference| compare(case, &found, reference))
        })
    }

    /// Runs every case again, with a dry run before each registration. Returns how many of them were compared.
    pub fn dry_runs(&self) -> (Outcome, usize) {
        let compared = AtomicUsize::new(0);
        let outcome = self.each(&Service, |case| {
            compared.fetch_add(crate::dry_run::run(case)?, Ordering::Relaxed);
            Ok(())
        });
        (outcome, compared.into_inner())
    }

    /// Gives each case that `entry` can run to `judge`, on several threads.
    fn each(&self, entry: &dyn EntryPoint, judge: impl Fn(&Case) -> Result<()> + Sync) -> Outcome {
        let outcome = Mutex::new(Outcome { entry: entry.name(), left_out: self.left_out, ..Outcome::default() });
        let next = AtomicUsize::new(0);
        let workers = thread::available_parallelism().map_or(1, usize::from);
        thread::scope(|scope| {
            for _ in 0..workers {
                scope.spawn(|| {
                    while let Some(case) = self.cases.get(next.fetch_add(1, Ordering::Relaxed)) {
                        let verdict = verdict(case, entry, &judge);
                        if let Ok(mut outcome) = outcome.lock() {
                            outcome.add(case, verdict);
                        }
                    }
                });
            }
        });
        outcome.into_inner().unwrap_or_else(PoisonError::into_inner)
    }
}

enum Verdict {
    Passed,
    Skipped(String),
    Failed(String),
}

fn verdict(case: &Case, entry: &dyn EntryPoint, judge: impl Fn(&Case) -> Result<()>) -> Verdict {
    match why_not(case, entry) {
        None => judge(case).map_or_else(Verdict::Failed, |()| Verdict::Passed),
        Some(reason) if entry.tries_exceptions() && judge(case).is_ok() => {
            Verdict::Failed(format!("passes, and was to fail: {reason}"))
        }
        Some(reason) => Verdict::Skipped(reason),
    }
}

fn has_restart(case: &Case) -> bool {
    case.steps.iter().any(|step| step.restart.is_some())
}

fn why_not(case: &Case, entry: &dyn EntryPoint) -> Option<String> {
    if has_restart(case) && !entry.can_restart() {
        return Some("nothing to restart".to_owned());
    }
    case.except.get(entry.key()).cloned()
}

fn compare(case: &Case, found: &CaseRun, reference: &CaseRun) -> Result<()> {
    for (at, pair) in found.lines.iter().zip(&reference.lines).enumerate() {
        let (Some(line), Some(reference)) = pair else { continue };
        if let Some(difference) = line.difference(reference) {
            let step = &case.steps[at];
            let path: String = step.path.chars().take(200).collect();
            return Err(format!(
                "step {}/{} {} {path}: not as in the process: {difference}",
                case.id,
                at + 1,
                step.method
            ));
        }
    }
    if found.events != reference.events {
        let equal = found.events.iter().zip(&reference.events).take_while(|(one, other)| one == other).count();
        let (event, reference) = (found.events.get(equal), reference.events.get(equal));
        return Err(format!("audit: not as in the process: {event:?} against {reference:?}"));
    }
    Ok(())
}

fn check_ids(cases: &[Case]) -> Result<()> {
    let mut seen = BTreeSet::new();
    match cases.iter().find(|case| !seen.insert(&case.id)) {
        Some(case) => Err(format!("the id {} comes twice", case.id)),
        None => Ok(()),
    }
}

impl Outcome {
    fn add(&mut self, case: &Case, verdict: Verdict) {
        match verdict {
            Verdict::Passed => {
                self.passed += 1;
                self.steps += case.steps.len();
            }
            Verdict::Skipped(why) => self.skipped.push(format!("{} ({why})", case.id)),
            Verdict::Failed(why) => {
                self.failures.push(format!("FAIL {} [{}] {}\n  {why}", case.id, case.section, case.title));
            }
        }
    }

    /// Whether a case ran and no case failed.
    pub fn is_good(&self) -> bool {
        self.failures.is_empty() && self.passed > 0
    }

    /// The failures, and a line of totals.
    pub fn report(&mut self) -> String {
        self.failures.sort();
        self.skipped.sort();
        let mut report = String::new();
        for failure in &self.failures {
            // Writing to a string does not fail.
            let _ = writeln!(report, "{failure}");
        }
        let run = self.passed + self.failures.len();
        let _ = write!(report, "{}: {run} cases run, {} passed ({} steps)", self.entry, self.passed, self.steps);
        if !self.failures.is_empty() {
            let _ = write!(report, ", {} FAILED", self.failures.len());
        }
        if !self.skipped.is_empty() {
            let _ = write!(report, ", {} skipped: {}", self.skipped.len(), self.skipped.join(", "));
        }
        if self.left_out > 0 {
            let _ = write!(report, ", {} not chosen", self.left_out);
        }
        report
    }
}
