//! Runs a registry inside the command's process, directly on a data folder or table. A user who can write the data is
//! its administrator; the routes still check and audit each change.

use crate::terminal::Terminal;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use registrar_access::{AuthMethod, Grant, Principal, Role};
use registrar_client::{InProcess, Reporter};
use registrar_http::{AccessMode, HttpService, Peer, ServerSettings, service};
use registrar_registry::Registry;
use registrar_server::DataLocation;
use registrar_settings::declared;
use registrar_store::{Author, Store};
use std::time::UNIX_EPOCH;

/// The only server settings that are read with `--data` or `--table`: those that affect audit events or permissions.
/// A mistake in any other setting must not prevent the recovery from a lock-out.
const SETTINGS: [&str; 4] = [
    declared::REGISTRAR_AUDIT_DAYS.name(),
    declared::REGISTRAR_GRANTS.name(),
    declared::REGISTRAR_GRANTS_FILE.name(),
    declared::REGISTRAR_POLICY_FILE.name(),
];

fn owner() -> Result<Principal, &'static str> {
    let user = std::env::var("USER").ok().filter(|user| !user.is_empty());
    Principal::new(AuthMethod::Owner, user.as_deref().unwrap_or("unknown"))
        .ok_or("USER is too long or has a control character")
}

fn settings() -> Result<ServerSettings, String> {
    let environment = |name: &str| if SETTINGS.contains(&name) { std::env::var(name).ok() } else { None };
    ServerSettings::from_environment(environment).map_err(|error| error.to_string())
}

/// Returns the local user as the audit author of a change that bypasses the REST API, such as a restore.
pub(crate) fn direct_author(operation: &'static str) -> Result<Author, String> {
    let now = UNIX_EPOCH.elapsed().map_err(|error| format!("the clock is wrong: {error}"))?;
    Ok(Author {
        principal: owner()?.name().to_owned().into(),
        method: AuthMethod::Owner.name().into(),
        key_id: None,
        operation: operation.into(),
        request_id: String::new(),
        expires: settings()?.http.audit.expiry(now.as_secs()),
    })
}

pub(crate) struct DirectTransport {
    service: HttpService,
    principal: Principal,
}

impl DirectTransport {
    pub(super) async fn open(place: &DataLocation) -> Result<Self, String> {
        Self::over(place.open(0, false).await?.store, place)
    }

    pub(super) fn over(store: Store, place: &DataLocation) -> Result<Self, String> {
        let mut principal = owner()?;
        principal.grants.push(Grant::everywhere(Role::Administrator));
        let mut settings = settings()?;
        settings.registry.may_replace_another = matches!(place, DataLocation::Table { .. });
        settings.http.auth.mode = Some(AccessMode::Keys);
        let registry = Registry::new(store, settings.registry);
        Ok(Self { service: service(registry, settings.http), principal })
    }
}

impl InProcess for DirectTransport {
    fn answer(&self, mut request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>> {
        request.extensions_mut().insert(Peer { principal: Some(self.principal.clone()), ..Peer::default() });
        Box::pin(self.service.respond(request))
    }

    fn is_for_person(&self) -> bool {
        Terminal::Normal.is_for_person()
    }
}
