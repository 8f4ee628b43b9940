//! `LocalRegistry`, which starts a schema registry inside the calling program, in memory or over a data folder.

use crate::client::DirectTransport;
use crate::threads::Threads;
use registrar_client::{Exit, Failure, RegistryClient};
use registrar_http::ServerSettings;
use registrar_server::{DataLocation, HostedRegistry};
use registrar_settings::declared;
use std::path::Path;

/// A schema registry that runs inside this program, on threads of its own, until it is dropped.
pub struct LocalRegistry {
    client: RegistryClient,
    hosted: HostedRegistry,
    threads: Threads,
}

impl LocalRegistry {
    /// Starts an empty registry in memory.
    pub fn in_memory() -> Result<Self, Failure> {
        Self::with_settings(None, &[])
    }

    /// Starts a registry over a data folder, which is created if it is missing. `registrar serve` opens the same
    /// folders.
    pub fn in_folder(folder: impl AsRef<Path>) -> Result<Self, Failure> {
        Self::with_settings(Some(folder.as_ref()), &[])
    }

    /// Starts a registry over the data folder `folder`, or with `None` in memory. Each setting has the name of its
    /// environment variable, such as `("REGISTRAR_COMPATIBILITY_LEVEL", "FULL")`. An unknown name is an error. The
    /// settings of the listener, the web UI, monitoring and deliveries have no effect.
    pub fn with_settings(folder: Option<&Path>, settings: &[(&str, &str)]) -> Result<Self, Failure> {
        if let Some((name, _)) = settings.iter().find(|(name, _)| declared::by_name(name).is_none()) {
            return Err(Exit::Usage.because(format!("{name} is not a setting; docs/reference/settings.md lists them")));
        }
        let lookup =
            |wanted: &str| settings.iter().rfind(|(name, _)| *name == wanted).map(|(_, value)| (*value).to_owned());
        let settings =
            ServerSettings::from_environment(lookup).map_err(|error| Exit::Usage.because(error.to_string()))?;
        if !settings.http.base_path.is_empty() {
            return Err(Exit::Usage.because("REGISTRAR_BASE_PATH cannot be set for a registry inside a program"));
        }
        let place = match folder {
            Some(_) => DataLocation::Folder(registrar_server::data_folder(folder).map_err(String::from)?),
            None => DataLocation::Memory,
        };
        let threads = Threads::start().map_err(|error| format!("cannot start threads: {error}"))?;
        let hosted = threads.wait_for(async || Box::pin(HostedRegistry::open(&place, settings)).await)?;
        let owner = DirectTransport { service: hosted.service.clone(), threads: threads.handle.clone() };
        Ok(Self { client: RegistryClient::InProcess(Box::new(owner)), hosted, threads })
    }

    /// Returns a client for this registry, which needs no network and has the role administrator.
    /// [`calls`](crate::calls) has the requests that it can send.
    pub fn client(&self) -> &RegistryClient {
        &self.client
    }

    /// Starts serving HTTP on a free port of the loopback interface, and returns the URL for serializers. By default,
    /// requests to that URL need credentials if the registry had API keys when it started.
    pub fn listen(&self) -> Result<String, Failure> {
        let address = self.threads.wait_for(async || self.hosted.listen().await);
        Ok(format!("http://{}", address.map_err(|error| format!("cannot listen on loopback: {error}"))?))
    }
}

/// Lets the serializers take a `LocalRegistry` as their client. They then keep the registry running.
impl std::borrow::Borrow<RegistryClient> for LocalRegistry {
    fn borrow(&self) -> &RegistryClient {
        self.client()
    }
}
