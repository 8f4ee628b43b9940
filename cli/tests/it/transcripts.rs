//! Replays random requests through every entry point, such as `serve` and Lambda events, and compares the responses
//! with those recorded from a live Confluent Schema Registry.
//!
//! `REGISTRAR_ENTRY` chooses entry points by their keys, `REGISTRAR_SEQUENCES` sequences by the beginnings of their seeds,
//! both separated by commas. `REGISTRAR_BIN` names another build of the program.
//!
//! The sample has every sequence in the process, and a few of those that mix all requests over each other entry point.

use crate::entry_points::{LAMBDA, is_chosen, is_sample, serve};
use registrar_conformance::entry::{EntryPoint, Service};
use registrar_conformance::{Result, Transcripts, exit_code, print};
use std::process::ExitCode;

#[test]
fn each_entry_point_responds_as_confluent_did() -> ExitCode {
    exit_code(run())
}

#[test]
fn the_default_settings_differ_from_confluent_only_where_they_are_safer() -> ExitCode {
    let chosen = std::env::var("REGISTRAR_SEQUENCES").ok();
    let counts = Transcripts::load(chosen.as_deref()).and_then(|all| all.replay_with_defaults(&Service));
    exit_code(counts.map(|counts| print(&format!("sequences by their first departure: {counts:?}"))))
}

fn run() -> Result<()> {
    let chosen = std::env::var("REGISTRAR_SEQUENCES").ok();
    let is_sample = is_sample() && chosen.is_none();
    let all = Transcripts::load(chosen.as_deref())?;
    let mixed = Transcripts::load(Some("all-1"))?;
    let (serve, [rest_api, function_url, load_balancer]) = (serve(), LAMBDA);
    let entries: [&dyn EntryPoint; 5] = [&Service, &rest_api, &function_url, &load_balancer, &serve];
    let mut bad = Vec::new();
    for entry in entries.into_iter().filter(|entry| is_sample || is_chosen(*entry)) {
        let transcripts = if is_sample && entry.key() != Service.key() { &mixed } else { &all };
        let mut agreement = transcripts.replay(entry);
        print(&agreement.report(entry));
        bad.extend((!agreement.is_good()).then(|| entry.name()));
    }
    if bad.is_empty() { Ok(()) } else { Err(format!("not as the reference answered: {}", bad.join(", "))) }
}
