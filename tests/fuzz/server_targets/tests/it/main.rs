//! Gives every target its kept inputs and changed ones, for a few seconds each (`docs/internals/verification.md#fuzzing`).
//!
//! `REGISTRAR_FUZZ_SECONDS` is the time for each target, 1 by default and 3 in a long run; `sequences` gets ten times that.
//! `REGISTRAR_FUZZ_SEED` is the seed, 1 by default: equal in each run, so that a finding comes from the change under test.
//! `REGISTRAR_FUZZ_TARGET` names the only target to run; `REGISTRAR_FUZZ_INPUT` is the file of one input to give to it.

#![expect(clippy::print_stdout, reason = "the test prints its counts")]

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;
use std::thread;
use std::time::Duration;

use registrar_fuzz_formats::corpus;
use registrar_fuzzing::mutations::{self, Run};
use registrar_fuzzing::{FuzzTarget, targets};

type Inputs = Vec<Vec<u8>>;

/// How much more time `sequences` gets: its inputs are 80 requests, and the table is audited after each that writes.
const TIMES_FOR_SEQUENCES: u32 = 10;

/// The size of the stack that a request has.
const STACK: usize = 2 << 20;

#[test]
fn no_input_breaks_a_rule() -> ExitCode {
    match tried() {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            println!("{why}");
            ExitCode::FAILURE
        }
    }
}

fn number(name: &str) -> Result<Option<u64>, String> {
    let Ok(text) = std::env::var(name) else { return Ok(None) };
    text.parse().map(Some).map_err(|_| format!("{name}={text:?} is not a whole number"))
}

fn tried() -> Result<(), String> {
    let only = std::env::var("REGISTRAR_FUZZ_TARGET").ok();
    let chosen: Vec<FuzzTarget> =
        targets().into_iter().filter(|(name, _)| only.as_deref().is_none_or(|only| only == *name)).collect();
    if chosen.is_empty() {
        return Err(format!("there is no target {only:?}"));
    }
    if let Ok(file) = std::env::var("REGISTRAR_FUZZ_INPUT") {
        let input = std::fs::read(&file).map_err(|error| format!("{file}: {error}"))?;
        let broken = chosen.iter().find(|(_, target)| mutations::breaks(*target, &input));
        return broken.map_or_else(
            || {
                println!("{file} breaks no rule");
                Ok(())
            },
            |(name, _)| Err(format!("{file} breaks a rule of {name}")),
        );
    }
    let seed = number("REGISTRAR_FUZZ_SEED")?.unwrap_or(1);
    let time = Duration::from_secs(number("REGISTRAR_FUZZ_SECONDS")?.unwrap_or(if registrar_harness::is_long_run() {
        3
    } else {
        1
    }));
    println!("fuzzing {} targets for {} s each, seed {seed}", chosen.len(), time.as_secs());
    let mut executions = 0;
    let mut findings = Vec::new();
    for &target in &chosen {
        let run = one(target, seed, if target.0 == "sequences" { time * TIMES_FOR_SEQUENCES } else { time })?;
        println!("{:16} {:9} executions", target.0, run.executions);
        executions += run.executions;
        findings.extend(run.finding.map(|input| (target.0, input)));
    }
    for (name, input) in &findings {
        report(name, input, seed)?;
    }
    println!("proof: {executions} executions fuzzed over {} targets, {} findings", chosen.len(), findings.len());
    if findings.is_empty() { Ok(()) } else { Err("a rule is broken".to_owned()) }
}

/// Runs a target on a stack as large as that of a request.
fn one((name, target): FuzzTarget, seed: u64, time: Duration) -> Result<Run, String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let (full, mut kept) = kept(name).map_err(|error| format!("{name}: {error}"))?;
    kept.extend(full.iter().cloned());
    if kept.is_empty() {
        return Err(format!("{name} has no kept inputs"));
    }
    let language = name.split('_').next().unwrap_or_default();
    let language = if ["avro", "json", "protobuf", "regex"].contains(&language) { language } else { "server" };
    let dictionary = folder.join("dictionaries").join(format!("{language}.dict"));
    let words = std::fs::read_to_string(&dictionary).map_err(|error| format!("{}: {error}", dictionary.display()))?;
    let words = mutations::words(&words);
    let fuzz = move || mutations::run(target, &kept, &full, &words, seed, time);
    let run = thread::Builder::new().stack_size(STACK).spawn(fuzz);
    run.map_err(|error| error.to_string())?.join().map_err(|_| format!("{name} has stopped the fuzzer itself"))
}

/// The kept inputs in the order of their names, so that a seed means the same everywhere. First come the inputs named
/// `full…`, of which every slip is tried.
fn kept(target: &str) -> std::io::Result<(Inputs, Inputs)> {
    let (full, others): (BTreeMap<_, _>, BTreeMap<_, _>) =
        corpus(target)?.into_iter().partition(|(name, _)| name.starts_with("full"));
    Ok((full.into_values().collect(), others.into_values().collect()))
}

fn report(name: &str, input: &[u8], seed: u64) -> Result<(), String> {
    let file = std::env::temp_dir().join(format!("registrar-fuzz-{name}-{seed}"));
    std::fs::write(&file, input).map_err(|error| format!("{}: {error}", file.display()))?;
    println!(
        "{name}: an input of {} bytes breaks a rule. Again: REGISTRAR_FUZZ_TARGET={name} REGISTRAR_FUZZ_INPUT={} \
         tests/run rust -k test_fuzz",
        input.len(),
        file.display()
    );
    Ok(())
}
