//! Conformance cases and their runner.
//!
//! The cases are in `cases/*.json`: a file for each area, a line for each step. They describe the wire format and were
//! written from the specification alone, so the same cases hold for every entry point: the HTTP service in the process,
//! the two Lambda functions behind each kind of event, and the program `registrar serve`. Each case starts on an empty
//! registry. [`Suite::run`] runs all of them, and checks that an entry point gives the same bytes as the service in the
//! process ([`Suite::reference`]), apart from times and random ids.

mod audit;
mod body;
mod case;
mod check;
mod credentials;
pub mod documented;
mod dry_run;
pub mod endpoints;
pub mod entry;
pub mod errors;
mod exchange;
mod invariants;
mod json_schema;
pub mod matrix;
mod ordered;
mod record;
pub mod refusals;
mod replay;
mod run;
mod suite;
mod transcript;

pub use case::{Case, CaseStep, Environment, Expect, Restart};
pub use exchange::{Reply, Request};
pub use record::Record;
pub use replay::{Transcripts, recorded_requests};
use std::process::ExitCode;
pub use suite::{Answers, Outcome, Suite};

/// Prints a line to standard output.
#[expect(clippy::print_stdout, reason = "a test without a harness reports this way")]
pub fn print(text: &str) {
    println!("{text}");
}

/// The result of a test. It prints the error as text, with its line breaks.
pub fn exit_code(outcome: Result<()>) -> ExitCode {
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            print(&error);
            ExitCode::FAILURE
        }
    }
}

/// Errors are texts for people.
pub type Result<T> = std::result::Result<T, String>;
