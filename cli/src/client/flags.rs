//! The flags of every command that calls a registry.

use super::Destination;
use super::profile::{Profile, Setting, variable};
use crate::failure::{Exit, Failure};
use crate::output::Output;
use clap::Args;
use registrar_client::RegistryClient;
use registrar_server::{DataLocation, data_folder};
use registrar_settings::declared;
use std::path::PathBuf;

const HEADING: &str = "Registry and output";

// A registry behind a URL. Clap would show a doc comment as the description of a command.
#[derive(Debug, Args)]
pub(crate) struct ServerFlags {
    #[arg(long, global = true, help_heading = HEADING)]
    #[arg(
        help = "URL of the registry, or several separated by commas, without user or password [env: SCHEMA_REGISTRY_URL]"
    )]
    url: Option<String>,
    #[arg(long, global = true, help_heading = HEADING, value_name = "NAME")]
    #[arg(help = "Take URL and credentials from ~/.config/registrar/profiles.toml [env: REGISTRAR_PROFILE]")]
    profile: Option<String>,
    /// PEM file of the CA certificates to trust for https, in place of the system's
    #[arg(long, global = true, help_heading = HEADING, value_name = "FILE")]
    ca_file: Option<String>,
    #[arg(help = format!("Timeout for one attempt of a request [default: {}]", declared::REGISTRAR_CLIENT_TIMEOUT.kind.default))]
    #[arg(long, global = true, help_heading = HEADING, value_name = "SECONDS")]
    timeout: Option<String>,
    #[arg(help = format!(
        "How often to retry all URLs after a transient failure [default: {}]",
        declared::REGISTRAR_CLIENT_RETRIES.kind.default
    ))]
    #[arg(long, global = true, help_heading = HEADING, value_name = "COUNT")]
    retries: Option<String>,
    /// Output format; --json is short for --output json
    #[arg(long, short, global = true, help_heading = HEADING, value_name = "FORM", default_value = "table")]
    pub(crate) output: Output,
}

impl ServerFlags {
    /// Uses a URL that was given as a positional argument, unless `--url` is set.
    pub(crate) fn or_url(self, url: Option<String>) -> Self {
        Self { url: self.url.or(url), ..self }
    }

    pub(crate) async fn open(&self) -> Result<RegistryClient, Failure> {
        self.destination()?.open().await
    }

    /// Opens a client whose fetches count as uses of a schema, for `encode` and `decode`.
    pub(crate) async fn open_as_application(&self) -> Result<RegistryClient, Failure> {
        self.destination()?.open_as_application().await
    }

    /// Opens a client for the registry of the profile `name`. The flags that name another registry do not apply to it.
    pub(crate) async fn open_profile(&self, name: &str) -> Result<RegistryClient, Failure> {
        let profile = Profile::choose(None, Some(name), "")?
            .with(Setting::Timeout, self.timeout.as_deref())
            .with(Setting::Retries, self.retries.as_deref());
        Destination::Server(profile).open().await
    }

    pub(crate) fn destination(&self) -> Result<Destination, Failure> {
        let profile = Profile::choose(self.url.as_deref(), self.profile.as_deref(), "")?
            .with(Setting::CaFile, self.ca_file.as_deref())
            .with(Setting::Timeout, self.timeout.as_deref())
            .with(Setting::Retries, self.retries.as_deref());
        Ok(Destination::Server(profile))
    }
}

// A registry behind a URL, or its data. `--data` and `--table` bypass every right, so the environment cannot choose
// them. They also bypass the settings and the key file of the server, so a command that writes schemas takes
// `ServerFlags`.
#[derive(Debug, Args)]
pub(crate) struct ClientFlags {
    #[command(flatten)]
    pub(crate) server: ServerFlags,
    /// Work directly on this data folder, as an administrator; no server may be using it
    #[arg(long, global = true, help_heading = HEADING, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Work directly on this DynamoDB table, as an administrator, using the usual AWS credentials
    #[arg(long, global = true, help_heading = HEADING, value_name = "NAME")]
    table: Option<String>,
    #[arg(long, global = true, help_heading = HEADING, value_name = "URL")]
    #[arg(help = "Custom DynamoDB endpoint; only with --table [env: REGISTRAR_ENDPOINT]")]
    endpoint: Option<String>,
    #[arg(long, global = true, help_heading = HEADING)]
    #[arg(help = "Region of the table, overriding the AWS configuration; only with --table [env: REGISTRAR_REGION]")]
    region: Option<String>,
}

impl ClientFlags {
    pub(crate) async fn open(&self) -> Result<RegistryClient, Failure> {
        self.destination()?.open().await
    }

    pub(crate) fn destination(&self) -> Result<Destination, Failure> {
        match (self.server.url.as_ref().or(self.server.profile.as_ref()), &self.data, &self.table) {
            (None, None, Some(name)) => Ok(Destination::Data(DataLocation::Table {
                name: name.clone(),
                endpoint: self.endpoint.clone().or_else(|| variable(declared::REGISTRAR_ENDPOINT.name())),
                region: self.region.clone().or_else(|| variable(declared::REGISTRAR_REGION.name())),
                create: false,
            })),
            (_, _, None) if self.endpoint.is_some() || self.region.is_some() => {
                Err(Exit::Usage.because("--endpoint and --region need --table"))
            }
            (None, Some(folder), None) => {
                Ok(Destination::Data(DataLocation::Folder(data_folder(Some(folder)).map_err(String::from)?)))
            }
            (_, None, None) => self.server.destination(),
            _ => Err(Exit::Usage.because("--url or --profile, --data and --table exclude each other")),
        }
    }
}
