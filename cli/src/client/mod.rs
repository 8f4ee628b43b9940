//! Opens the registry client that the flags, profiles and environment describe: for a remote server, or directly on the
//! stored data.

mod aws;
mod direct;
mod flags;
mod iam;
mod missing_registry;
mod network;
mod profile;
mod retained_table;

pub(crate) use aws::aws_reader;
pub(crate) use direct::direct_author;
pub(crate) use flags::{ClientFlags, ServerFlags};
pub(crate) use iam::iam;
pub(crate) use profile::{Profile, variable};
pub(crate) use retained_table::warn_if_table_is_empty;

use crate::failure::{Exit, Failure};
use crate::terminal::Terminal;
use direct::DirectTransport;
use profile::Setting;
use registrar_client::RegistryClient;
use registrar_server::DataLocation;
use std::time::Duration;

/// The registry that a command works on.
pub(crate) enum Destination {
    Server(Profile),
    Data(DataLocation),
}

impl Destination {
    /// Opens a client for the registry. It fails if the data folder is missing, so that a mistyped folder does not look
    /// like an empty registry.
    pub(crate) async fn open(&self) -> Result<RegistryClient, Failure> {
        match self {
            Self::Data(DataLocation::Folder(folder)) if !folder.is_dir() => {
                Err(format!("{} is not a folder", folder.display()).into())
            }
            _ => self.open_or_create().await,
        }
    }

    pub(crate) fn without_retries(self) -> Self {
        match self {
            Self::Server(profile) => Self::Server(profile.with(Setting::Retries, Some("0"))),
            Self::Data(_) => self,
        }
    }

    /// Opens a client for the server that uses the API key `key` in place of the user's credentials. It fails for a
    /// data folder or a table.
    pub(crate) async fn open_with_key(&self, key: &str) -> Result<RegistryClient, Failure> {
        let Self::Server(profile) = self else { return Err("only a server accepts an API key".into()) };
        Self::Server(profile.clone().without(Setting::ApiKeyFile).with(Setting::ApiKey, Some(key))).open().await
    }

    /// Returns a separate client for each of the registry's URLs. The list is empty unless there are several URLs.
    pub(crate) async fn open_each(&self) -> Result<Vec<RegistryClient>, Failure> {
        let Self::Server(profile) = self else { return Ok(Vec::new()) };
        let Some(urls) = profile.get(Setting::Url).filter(|urls| urls.contains(',')) else { return Ok(Vec::new()) };
        let mut clients = Vec::new();
        for url in urls.split(',') {
            clients.push(Self::Server(profile.clone().with(Setting::Url, Some(url))).open().await?);
        }
        Ok(clients)
    }

    /// Returns how long one attempt of a request to the server may take. Returns `None` for a command that works
    /// directly on a data folder or a table.
    pub(crate) fn timeout(&self) -> Result<Option<Duration>, Failure> {
        match self {
            Self::Server(profile) => network::timeout(profile).map(Some).map_err(|why| Exit::Usage.because(why)),
            Self::Data(_) => Ok(None),
        }
    }

    /// Opens a registry, and creates its data folder if that is missing.
    pub(crate) async fn open_or_create(&self) -> Result<RegistryClient, Failure> {
        Ok(self.open_as_application().await?.for_tool())
    }

    /// Opens a client whose fetches count as uses of a schema, for a command that produces or consumes messages.
    async fn open_as_application(&self) -> Result<RegistryClient, Failure> {
        Ok(match self {
            Self::Server(profile) => {
                let remote = Box::pin(network::remote(profile)).await;
                let remote = remote.map_err(|why| Exit::Usage.because(why))?;
                let client = RegistryClient::Remote(remote.reporting(&Terminal::Normal).into());
                if client.url_context().is_some_and(|context| context.is_default()) {
                    client.keep_to_default_context();
                }
                client
            }
            Self::Data(place) => RegistryClient::InProcess(Box::new(Box::pin(DirectTransport::open(place)).await?)),
        })
    }
}
