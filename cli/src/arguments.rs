//! Defines and parses the command line.

mod guesses;
pub(crate) mod spelling;

use crate::commands::{ToolCommand, serve, upgrade};
use crate::{help, setting_flags};
use clap::error::ErrorKind;
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser, Subcommand};
use registrar_server::{Configuration, DataLocation, Environment, ServeOptions};
use std::ffi::OsString;
use std::io::Write;

/// A checked command line.
#[derive(Debug)]
pub(crate) enum Arguments {
    /// The command `registrar serve`, which runs a server with these options.
    Serve(Box<ServeOptions>),
    /// The command `registrar serve --probe`, which checks whether the server with these options is ready.
    Probe(Box<ServeOptions>),
    /// The command `registrar upgrade`, which upgrades the data at this location to the release's layout.
    Upgrade(DataLocation, Configuration),
    /// Any command other than `serve` and `upgrade`.
    Tool(Box<ToolCommand>),
}

#[derive(Parser)]
#[command(
    name = "registrar",
    version,
    about = "A Confluent-compatible schema registry that stores its data in a folder or a DynamoDB table"
)]
#[command(after_help = help::program(), long_version = crate::version::LONG_VERSION.as_str())]
pub(crate) struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Serve the registry over HTTP or HTTPS
    Serve(serve::Serve),
    /// Upgrade a table or a data folder to this release's layout
    ///
    /// Replace or stop all processes of earlier releases first. You can interrupt it at any time, and run it again to continue. `serve` does this by itself for a data folder.
    Upgrade(upgrade::Upgrade),
    #[command(flatten)]
    Tool(Box<ToolCommand>),
}

/// Reads and checks the command line and the environment. If they are invalid, it ends the process with status 2. After
/// printing the help or the program version, it ends the process with status 0.
pub(crate) fn parse() -> Arguments {
    checked(std::env::args_os(), &std::env::vars_os().collect()).unwrap_or_else(|error| exit(&error))
}

/// Prints clap's error or help, and ends the process. An error is made safe for a terminal first, because it may quote
/// an argument with control characters, such as a file name.
fn exit(error: &clap::Error) -> ! {
    if !error.use_stderr() {
        error.exit();
    }
    let _ = std::io::stderr().write_all(registrar_text::printable(&error.to_string()).as_bytes());
    std::process::exit(error.exit_code())
}

fn match_line(words: &[OsString]) -> Result<ArgMatches, clap::Error> {
    let mut program = help::grouped(Cli::command());
    let error = match program.try_get_matches_from_mut(words) {
        Err(error) if error.use_stderr() => spelling::with_suggestion(error),
        result => return result,
    };

    let line: Option<Vec<_>> = words.iter().skip(1).map(|word| word.to_str().map(str::to_owned)).collect();
    let line = line.unwrap_or_default();
    for other in guesses::alternatives(&line) {
        if let Ok(matches) = program.try_get_matches_from_mut(["registrar".to_owned()].into_iter().chain(other)) {
            return Ok(matches);
        }
    }

    let message = error.to_string();
    let cause = message.lines().next().unwrap_or_default().trim_start_matches("error: ");
    let Some(hint) = guesses::hint(&line, cause) else { return Err(error) };
    Err(clap::Error::raw(error.kind(), format!("{cause}; {hint}\n")))
}

fn checked(arguments: impl IntoIterator<Item = OsString>, environment: &Environment) -> Result<Arguments, clap::Error> {
    let matches = match_line(&spelling::canonical(arguments))?;
    let flags = matches.subcommand().map(|(_, matches)| setting_flags::typed(matches)).unwrap_or_default();
    let arguments = match Cli::from_arg_matches(&matches)?.command {
        Command::Serve(command) => serve::options(&command.with_ports(flags), environment)
            .map(Box::new)
            .map(if command.probe { Arguments::Probe } else { Arguments::Serve }),
        Command::Upgrade(_) => {
            upgrade::options(&flags, environment).map(|(place, configuration)| Arguments::Upgrade(place, configuration))
        }
        Command::Tool(command) => Ok(Arguments::Tool(command)),
    };
    // A raw error has no usage text, which would not help with a setting.
    arguments.map_err(|message| clap::Error::raw(ErrorKind::InvalidValue, format!("{}\n", message.trim_end())))
}

#[cfg(test)]
mod tests;
