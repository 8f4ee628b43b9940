//! `registrar`: the registry on any machine, over an embedded database or a real DynamoDB table.
//!
//! Exit status: 0 after a clean stop, 1 if the command fails (one line on stderr says why), 2 for bad arguments.

mod arguments;
mod connection;
mod long_work;
mod place;
mod serve;
mod shutdown;
mod stream;
mod trace;

use arguments::{Arguments, ServeArguments};
use registrar_http::start_log;
use std::fmt::Display;
use std::io::Write;
use std::path::Path;
use std::process::ExitCode;

/// The allocator of the C library is slower, and keeps freed memory for each thread, so memory would grow with the number of
/// processors.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let arguments = arguments::parse();
    // The log goes to stderr, because stdout has the ready line.
    start_log(tracing_subscriber::fmt::layer().with_writer(std::io::stderr));
    let done = match arguments {
        Arguments::Serve(arguments) => run(*arguments),
        Arguments::Backup { data, to } => backup(&data, &to),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            complain(&error);
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: ServeArguments) -> Result<(), String> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| format!("cannot start threads: {error}"))?;
    runtime.block_on(serve::serve(arguments))
}

fn backup(data: &Path, to: &Path) -> Result<(), String> {
    let items = registrar_embedded::backup(data, to).map_err(|error| error.to_string())?;
    // The copy is complete, also if stdout is closed.
    let _ = writeln!(std::io::stdout(), "{items} items copied to {}", to.display());
    Ok(())
}

/// Writes one line to stderr. If stderr is closed, there is no other place for it.
fn complain(error: &dyn Display) {
    let line = error.to_string().replace('\n', " ");
    let _ = writeln!(std::io::stderr(), "registrar: {line}");
}
