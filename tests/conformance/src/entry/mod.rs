//! The entry points of the registry.

mod closed;
mod events;
mod gateway;
mod http1;
mod lambda;
mod serve;
mod service;

pub use closed::ClosedService;
pub use events::EventSource;
pub use gateway::Gateway;
pub use lambda::{HttpApi, Lambda, ReadFunction, is_read};
pub use serve::{AllWorkLong, Serve, ServeTable};
pub use service::Service;

use crate::Result;
use crate::case::{Environment, Restart};
use crate::exchange::{Reply, Request};
use registrar_harness::Items;
use registrar_http::ServerSettings;
use registrar_settings::declared;

/// A way for requests to reach the registry.
pub trait EntryPoint: Sync {
    /// Its name in cases and in the environment.
    fn key(&self) -> &'static str;
    /// Its name in reports.
    fn name(&self) -> String;
    /// An empty registry behind it, with these environment variables.
    fn open(&self, environment: &Environment) -> Result<Box<dyn Session>>;
    /// Whether its registries outlive a restart.
    fn can_restart(&self) -> bool {
        false
    }
    /// What its gateway puts before a caller's name to make a principal; `None` if the registry authenticates.
    fn principal_prefix(&self) -> Option<String> {
        None
    }
    /// Whether cases that are excepted here are run, and must fail.
    fn tries_exceptions(&self) -> bool {
        false
    }
}

/// A registry with one client.
pub trait Session {
    /// One exchange.
    fn send(&mut self, request: &Request) -> Result<Reply>;
    /// An exchange that bypasses the entry point under test, to see the state of the registry.
    fn look(&mut self, request: &Request) -> Result<Reply> {
        self.send(request)
    }
    /// All items of the table; `None` if the entry point does not show them.
    fn items(&self) -> Option<Items> {
        None
    }
    /// The principal and the id of the key that the session adds to each request; `None` if it adds none.
    fn own_key(&self) -> Option<(&str, &str)> {
        None
    }
    /// Stops the server and starts it again on the same data.
    fn restart(&mut self, how: Restart) -> Result<()> {
        Err(format!("cannot restart ({how:?})"))
    }
}

/// The settings of a server with these variables. A variable that no server reads is an error in the case.
fn settings(environment: &Environment) -> Result<ServerSettings> {
    let unknown =
        environment.keys().find(|name| !declared::by_name(name).is_some_and(|setting| setting.about().is_for_serve()));
    if let Some(name) = unknown {
        return Err(format!("no server reads the variable {name}"));
    }
    let mut settings =
        ServerSettings::from_environment(|name| environment.get(name).cloned()).map_err(|error| error.to_string())?;
    settings.http.codecs.built_in = registrar_http_codecs::BUILT_IN;
    Ok(settings)
}
