//! The command line.

mod tls;

use crate::commands::ToolCommand;
use crate::confluent::ConfluentSettings;
use crate::failure::EXIT_HELP;
use crate::telemetry::TelemetryFlags;
use crate::tls::TlsFiles;
use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{ArgMatches, Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use registrar_http::{ServerSettings, Telemetry, VARIABLES};
use std::fmt::Write;
use std::path::PathBuf;
use tls::TlsFlags;

pub(crate) const DEFAULT_DATA: &str = "registrar-data";
const DEFAULT_LISTEN: &str = "127.0.0.1:8081";

/// A checked command line.
#[derive(Debug)]
pub(crate) enum Arguments {
    /// `registrar serve`
    Serve(Box<ServeArguments>),
    /// `registrar serve --probe`
    Probe(Box<ServeArguments>),
    /// `registrar upgrade`
    Upgrade(DataPlace),
    /// Any other command.
    Tool(Box<ToolCommand>),
}

/// The arguments of `registrar serve`.
#[derive(Debug)]
pub(crate) struct ServeArguments {
    /// Host and port.
    pub(crate) listen: String,
    /// The place of the data.
    pub(crate) place: DataPlace,
    /// The file with the keys for sensitive metadata.
    pub(crate) key_file: Option<PathBuf>,
    /// The absolute path of the file that gets a copy of the audit events.
    pub(crate) audit_file: Option<PathBuf>,
    /// `None` for plain HTTP.
    pub(crate) tls: Option<TlsFiles>,
    /// Metrics and the form of the log.
    pub(crate) telemetry: TelemetryFlags,
    /// All other settings.
    pub(crate) settings: ServerSettings,
    /// The names of Confluent's settings that mean nothing here.
    pub(crate) ignored: Vec<String>,
}

/// The place of the data.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum DataPlace {
    /// An embedded database in a folder.
    Folder(PathBuf),
    /// An embedded database in memory.
    Memory,
    /// A DynamoDB table.
    Table { name: String, endpoint: Option<String>, region: Option<String>, create: bool },
}

#[derive(Parser)]
#[command(name = "registrar", version, about = "A Confluent-compatible schema registry over one DynamoDB table")]
#[command(after_help = EXIT_HELP, long_version = crate::version::LONG_VERSION.as_str())]
pub(crate) struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Serve the registry over HTTP or HTTPS
    #[command(after_help = variables())]
    Serve(Box<Flags>),
    /// Bring a table or a data folder to the layout of this version; stop all processes of registrar 0.1.0 first
    ///
    /// It can be stopped at any moment, and goes on when it is run again. `serve` does this by itself for a data folder.
    #[command(after_help = crate::help::offline(&["registrar upgrade --table schemas"]))]
    Upgrade(PlaceFlags),
    #[command(flatten)]
    Tool(Box<ToolCommand>),
}

#[derive(Args)]
struct Flags {
    /// Address to listen on; with port 0 a free port is chosen [default: 127.0.0.1:8081]
    #[arg(long, value_name = "HOST:PORT", env = "REGISTRAR_LISTEN", value_parser = address)]
    listen: Option<String>,
    /// File with settings under Confluent's names: listeners, and those in brackets below
    #[arg(long, value_name = "FILE", env = "REGISTRAR_PROPERTIES", value_parser = text)]
    properties: Option<String>,
    /// Start no server; exit with 0 if the one with these settings is ready (with TLS: if it listens), else with 1
    #[arg(long)]
    probe: bool,
    #[command(flatten)]
    place: PlaceFlags,
    /// Keep the data in memory only; it is lost when the server stops
    #[arg(long, env = "REGISTRAR_IN_MEMORY", value_parser = flag)]
    in_memory: bool,
    /// Create the table if it is missing; only with --table
    #[arg(long)]
    create_table: bool,
    /// Prefix in front of every path, such as /registry
    #[arg(long, value_name = "PATH", env = BASE_PATH, value_parser = text)]
    base_path: Option<String>,
    /// File with the keys that encrypt sensitive metadata: on each line a name and 32 bytes in base64; the first encrypts
    #[arg(long, value_name = "FILE", env = "REGISTRAR_KEY_FILE", value_parser = text)]
    key_file: Option<String>,
    /// Who is let in: keys, report-only or anonymous [default: keys if data or settings name rights, else anonymous on loopback]
    #[arg(long, value_name = "MODE", env = ACCESS, value_parser = text)]
    access: Option<String>,
    /// File that gets a copy of every audit event, as a line of JSON
    #[arg(long, value_name = "FILE", env = "REGISTRAR_AUDIT_FILE", value_parser = text)]
    audit_file: Option<String>,
    #[command(flatten)]
    tls: TlsFlags,
    #[command(flatten)]
    telemetry: TelemetryFlags,
}

#[derive(Args)]
struct PlaceFlags {
    /// Folder of the embedded database [default: ./registrar-data]
    #[arg(long, value_name = "DIR", env = "REGISTRAR_DATA", value_parser = text)]
    data: Option<String>,
    /// Use this DynamoDB table, with the usual AWS credentials
    #[arg(long, value_name = "NAME", env = "REGISTRAR_TABLE", value_parser = text)]
    table: Option<String>,
    /// Endpoint of DynamoDB, if it is not that of the region; only with --table
    #[arg(long, value_name = "URL", env = "REGISTRAR_ENDPOINT", value_parser = text)]
    endpoint: Option<String>,
    /// Region of the table, if it is not that of the AWS configuration; only with --table
    #[arg(long, value_name = "REGION", env = "REGISTRAR_REGION", value_parser = text)]
    region: Option<String>,
}

const ACCESS: &str = "REGISTRAR_ACCESS";
const BASE_PATH: &str = "REGISTRAR_BASE_PATH";

/// Reads the command line and the environment. Ends the process with status 2, or 0 for help and version.
pub(crate) fn parse() -> Arguments {
    let environment = |name: &str| std::env::var(name).ok();
    checked(std::env::args_os(), environment).unwrap_or_else(|error| error.exit())
}

fn checked(
    arguments: impl IntoIterator<Item = std::ffi::OsString>,
    environment: impl Fn(&str) -> Option<String>,
) -> Result<Arguments, clap::Error> {
    let matches = Cli::command().try_get_matches_from(arguments)?;
    let of_table = matches.subcommand().map(|(_, matches)| only_with_table(matches)).unwrap_or_default();
    Ok(match Cli::from_arg_matches(&matches)?.command {
        Command::Serve(flags) if flags.probe => {
            Arguments::Probe(Box::new(serve_arguments(*flags, &of_table, environment)?))
        }
        Command::Serve(flags) => Arguments::Serve(Box::new(serve_arguments(*flags, &of_table, environment)?)),
        Command::Upgrade(flags) => Arguments::Upgrade(place(flags, false, false, &of_table)?),
        Command::Tool(command) => Arguments::Tool(command),
    })
}

fn serve_arguments(
    flags: Flags,
    of_table: &[&str],
    environment: impl Fn(&str) -> Option<String>,
) -> Result<ServeArguments, clap::Error> {
    let confluent = ConfluentSettings::read(given(flags.properties.as_ref())).map_err(|error| refuse(&error))?;
    let environment = |name: &str| confluent.variable(name, environment(name));
    let mut settings = ServerSettings::from_environment(environment).map_err(|error| refuse(&error.to_string()))?;
    settings.http.telemetry = Telemetry::from_environment(&environment).map_err(|error| refuse(&error))?;
    let tls = flags.tls.files()?;
    let lacks_rules =
        tls.as_ref().is_some_and(|tls| tls.client_ca.is_some()) && settings.http.gate.certificate_rules.is_none();
    for (name, value) in [
        (BASE_PATH, given(flags.base_path.as_ref())),
        (ACCESS, given(flags.access.as_ref())),
        ("REGISTRAR_CERTIFICATE_RULES", lacks_rules.then_some("DEFAULT")),
    ] {
        if let Some(value) = value {
            settings.set(name, value).map_err(|error| refuse(&error.to_string()))?;
        }
    }
    crate::access::check_settings(&settings.http.gate).map_err(refuse)?;
    let key_file = given(flags.key_file.as_ref()).map(PathBuf::from);
    let audit_file = given(flags.audit_file.as_ref()).map(std::path::absolute).transpose()?;
    let listen = confluent.listen(flags.listen, tls.is_some()).map_err(|error| refuse(&error))?;
    let listen = listen.unwrap_or_else(|| DEFAULT_LISTEN.to_owned());
    let place = place(flags.place, flags.in_memory, flags.create_table, of_table)?;
    Ok(ServeArguments {
        listen,
        place,
        key_file,
        audit_file,
        tls,
        telemetry: flags.telemetry,
        settings,
        ignored: confluent.ignored,
    })
}

/// The flags on the command line that need `--table`. In the environment the same settings may be meant for other
/// programs, such as the functions, so there they are no error.
fn only_with_table(matches: &ArgMatches) -> Vec<&'static str> {
    let flags = [("endpoint", "--endpoint"), ("region", "--region"), ("create_table", "--create-table")];
    let typed = |(id, _): &(&str, &str)| {
        matches.ids().any(|known| known == *id) && matches.value_source(id) == Some(ValueSource::CommandLine)
    };
    flags.into_iter().filter(typed).map(|(_, flag)| flag).collect()
}

fn place(flags: PlaceFlags, in_memory: bool, create: bool, of_table: &[&str]) -> Result<DataPlace, clap::Error> {
    let data = given(flags.data.as_ref());
    match (data, in_memory, given(flags.table.as_ref())) {
        (None, false, Some(name)) => Ok(DataPlace::Table {
            name: name.to_owned(),
            endpoint: flags.endpoint.filter(|endpoint| !endpoint.is_empty()),
            region: flags.region.filter(|region| !region.is_empty()),
            create,
        }),
        (_, _, None) if !of_table.is_empty() => Err(refuse(&format!("{} needs --table", of_table.join(", ")))),
        (data, false, None) => Ok(DataPlace::Folder(PathBuf::from(data.unwrap_or(DEFAULT_DATA)))),
        (None, true, None) => Ok(DataPlace::Memory),
        _ => Err(Cli::command().error(
            ErrorKind::ArgumentConflict,
            "--data, --in-memory and --table exclude each other (also as REGISTRAR_DATA, REGISTRAR_IN_MEMORY and \
             REGISTRAR_TABLE)",
        )),
    }
}

/// The value, if it is not empty. Environments are often filled from templates, which leave empty values.
fn given(value: Option<&String>) -> Option<&str> {
    value.map(String::as_str).filter(|value| !value.is_empty())
}

fn refuse(message: &str) -> clap::Error {
    Cli::command().error(ErrorKind::InvalidValue, message)
}

pub(crate) fn address(value: &str) -> Result<String, String> {
    let port = value.rsplit_once(':').filter(|(host, _)| !host.is_empty()).map(|(_, port)| port);
    match port.map(str::parse::<u16>) {
        Some(Ok(_)) => Ok(value.to_owned()),
        _ => Err("not HOST:PORT".to_owned()),
    }
}

/// Accepts any text, also an empty one, which `given` then ignores.
#[expect(clippy::unnecessary_wraps, reason = "the form of a value parser")]
fn text(value: &str) -> Result<String, String> {
    Ok(value.to_owned())
}

/// The value of `REGISTRAR_IN_MEMORY`.
fn flag(value: &str) -> Result<bool, String> {
    match value.trim().to_ascii_lowercase().as_str() {
        "true" => Ok(true),
        "false" | "" => Ok(false),
        _ => Err("not true or false".to_owned()),
    }
}

/// The part of the help about settings that have no flag.
fn variables() -> String {
    let mut help = crate::help::offline(&["registrar serve --data registrar-data --listen 127.0.0.1:8081"]);
    help.push_str("\n\nFurther settings, from the environment:\n");
    for variable in VARIABLES.iter().filter(|variable| ![ACCESS, BASE_PATH].contains(&variable.name)) {
        // Writing to a string does not fail.
        let _ = writeln!(help, "  {}: {}", variable.name, variable.meaning);
    }
    help.push_str(crate::telemetry::VARIABLES_HELP);
    help.push_str("  RUST_LOG: level of the log on stderr (error, warn, info, debug, trace); default info\n");
    help.push_str("A name in brackets also works as in Confluent's image, such as SCHEMA_REGISTRY_MODE_MUTABILITY.\n");
    help
}

#[cfg(test)]
mod tests;
