//! The `registrar` command line: the registry server, over an embedded database or a DynamoDB table, and the commands
//! that work with registries and schema files.
//!
//! `commands` lists the commands, `failure` the exit statuses.
//!
//! The commands are a library, because Cargo starts a library while its dependencies are still being optimized, and a
//! program only after them. This crate is internal to registrar, and its interface may change in any release.

mod arguments;
mod batch;
mod client;
mod commands;
mod differences;
mod doctor_checks;
mod failure;
mod flags;
mod help;
mod id_table;
mod import_advice;
mod messages;
mod output;
#[cfg(test)]
mod reference_test;
mod repair_report;
mod review;
mod setting_flags;
mod sources;
mod subjects;
mod terminal;
mod verify_items;
mod version;
mod views;

use arguments::Arguments;
use commands::{serve, upgrade};
use failure::Failure;
use registrar_settings::{Values, declared, unknown_variables};
use std::io::IsTerminal;
use std::process::ExitCode;

/// Runs the `registrar` program: parses the process's arguments, runs the command, prints its error if it fails, and
/// returns the exit status.
pub fn main() -> ExitCode {
    let done = match arguments::parse() {
        Arguments::Serve(options) => run(serve::run(*options)),
        Arguments::Probe(server) => registrar_server::probe(&server).map_err(Failure::from),
        Arguments::Upgrade(place, configuration) => run(upgrade::run(place, configuration)),
        Arguments::Tool(command) => start_tool().and_then(|()| run(Box::pin(command.run()))),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            output::note(&error.message);
            ExitCode::from(error.exit() as u8)
        }
    }
}

/// Sets up logging for a command other than `serve` and `upgrade`, and warns of unknown `REGISTRAR_` variables.
fn start_tool() -> Result<(), Failure> {
    let variable = |name: &str| match std::env::var(name) {
        // A person has just asked for the change, and needs no audit line about it.
        Err(_) if name == declared::RUST_LOG.name() && std::io::stderr().is_terminal() => {
            Some("info,registrar::audit=warn".to_owned())
        }
        value => value.ok(),
    };
    let values = Values::from_variables(|about| about.name == declared::RUST_LOG.name(), variable);
    registrar_server::start_log(&values.map_err(|error| error.to_string())?);
    for warning in unknown_variables(std::env::vars_os()) {
        output::note(&format!("warning: {warning}"));
    }
    Ok(())
}

fn run<E: Into<Failure>>(command: impl Future<Output = Result<(), E>>) -> Result<(), Failure> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("cannot start threads: {error}"))?;
    runtime.block_on(command).map_err(Into::into)
}
