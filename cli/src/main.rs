//! `registrar`: the registry on any machine, over an embedded database or a real DynamoDB table.
//!
//! `commands` lists the commands, `failure` the exit statuses.

mod access;
mod arguments;
mod audit;
mod client;
mod commands;
mod confluent;
mod connection;
mod dynamodb;
mod failure;
mod flags;
mod help;
mod long_work;
mod messages;
mod output;
mod place;
mod probe;
mod review;
mod serve;
mod shutdown;
mod signing_key;
mod sources;
mod stream;
mod telemetry;
mod tls;
mod trace;
mod upgrade;
mod verify_items;
mod version;

use arguments::Arguments;
use failure::Failure;
use std::process::ExitCode;

/// The allocator of the C library is slower, and keeps freed memory for each thread, so memory would grow with the number of
/// processors.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let arguments = arguments::parse();
    telemetry::start_log(&arguments);
    let done = match arguments {
        Arguments::Serve(arguments) => run(serve::serve(*arguments)),
        Arguments::Probe(server) => probe::probe(&server).map_err(Failure::from),
        Arguments::Upgrade(place) => run(upgrade::command(&place)),
        Arguments::Tool(command) => run(Box::pin(command.run())),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            output::note(&error.message);
            ExitCode::from(error.exit as u8)
        }
    }
}

fn run<E: Into<Failure>>(command: impl Future<Output = Result<(), E>>) -> Result<(), Failure> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("cannot start threads: {error}"))?;
    runtime.block_on(command).map_err(Into::into)
}
