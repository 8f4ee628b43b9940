//! Runs the conformance cases through every entry point, such as `serve` and Lambda events. Each response must equal
//! that of the in-process service.
//!
//! `REGISTRAR_ENTRY` chooses entry points by their keys, `REGISTRAR_CASES` cases by the beginnings of their ids, both
//! separated by commas. `REGISTRAR_BIN` names another build of the program. `REGISTRAR_RECORD` names a file that gets every
//! request and answer (`Record`), so that the answers of two versions can be compared.
//!
//! The sample has every case in the process, and a part of them over the other entry points.
//!
//! Cargo builds the program only for tests of this package, so the test is here and not in `tests/conformance`.

use crate::entry_points::{LAMBDA, is_chosen, is_sample, serve};
use registrar_conformance::entry::{AllWorkLong, ClosedService, EntryPoint, Service};
use registrar_conformance::errors::Texts;
use registrar_conformance::{Answers, Record, Result, Suite, documented, exit_code, print, refusals};
use std::path::PathBuf;
use std::process::ExitCode;

/// The sample sends one in so many cases through `serve` and Lambda events.
const SAMPLE_STEP: usize = 5;

#[test]
fn each_entry_point_responds_as_specified() -> ExitCode {
    exit_code(run())
}

fn run() -> Result<()> {
    let record = std::env::var_os("REGISTRAR_RECORD").map(|path| Record::new(PathBuf::from(path)));
    let suite = Suite::load(std::env::var("REGISTRAR_CASES").ok().as_deref())?.recorded(record);
    let mut bad = Vec::new();
    let (mut reference, answers) = suite.reference();
    if is_chosen(&Service) {
        print(&reference.report());
        bad.extend((!reference.is_good()).then(|| Service.name()));
        if suite.is_whole() && !errors(&answers)? {
            bad.push("the texts of errors".to_owned());
        }
        print(&documented::check(suite.cases(), &answers, suite.is_whole())?);
        let (mut dry, compared) = suite.dry_runs();
        if dry.is_good() && (compared > 0 || !suite.is_whole()) {
            print(&format!(
                "proof: dry runs: validate foretold the answers of {compared} registrations, and wrote nothing"
            ));
        } else {
            print(&dry.report());
            bad.push("dry runs".to_owned());
        }
    }

    let is_sampled = is_sample() && suite.is_whole() && suite.record().is_none();
    let suite = if is_sampled { suite.sampled(SAMPLE_STEP) } else { suite };
    let serve = serve();
    let servers: [&dyn EntryPoint; 3] = [&serve, &AllWorkLong(&serve), &ClosedService];
    let others = LAMBDA.iter().map(|lambda| lambda as &dyn EntryPoint).chain(servers);
    for entry in others.filter(|entry| is_chosen(*entry)) {
        let mut outcome = suite.run(entry, &answers);
        print(&outcome.report());
        bad.extend((!outcome.is_good()).then(|| entry.name()));
    }
    if is_chosen(&LAMBDA[0]) {
        refused(&suite)?;
    }
    if let Some(record) = suite.record() {
        print(&format!("record: {} exchanges written", record.write()?));
    }
    if !bad.is_empty() {
        return Err(format!("not as specified: {}", bad.join(", ")));
    }
    let (events, steps) = (answers.events(), reference.steps);
    print(&format!("proof: audit: {events} events account for every change of {steps} conformance steps, each once"));
    Ok(())
}

/// Whether every error text is shown by the case that `errors.tsv` names for it.
fn errors(answers: &Answers) -> Result<bool> {
    let texts = Texts::load()?;
    let problems = texts.problems(&answers.errors());
    for problem in &problems {
        print(&format!("FAIL errors.tsv: {problem}"));
    }
    let (all, unshown) = texts.counts();
    print(&format!("errors: {all} texts, {} of them shown by cases, {unshown} not, with a reason", all - unshown));
    Ok(problems.is_empty())
}

fn refused(suite: &Suite) -> Result<()> {
    let writes = refusals::read_function(suite.cases())?;
    print(&format!("function that reads: {writes} writes sent, all refused, nothing changed"));
    let requests = refusals::http_api(suite.cases())?;
    print(&format!("HTTP API: {requests} requests sent, all answered with 501, nothing changed"));
    Ok(())
}
