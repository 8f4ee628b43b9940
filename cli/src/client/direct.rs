//! A registry in this process. A user who can write the data is its administrator; the routes still check and audit each change.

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
use registrar_store::Store;

/// The settings that change an event or a verdict. A mistake in any other must not prevent the recovery from a lock-out.
const SETTINGS: [&str; 4] = [
    declared::REGISTRAR_AUDIT_DAYS.name(),
    declared::REGISTRAR_GRANTS.name(),
    declared::REGISTRAR_GRANTS_FILE.name(),
    declared::REGISTRAR_POLICY_FILE.name(),
];

pub(crate) struct DirectTransport {
    service: HttpService,
    principal: Principal,
}

impl DirectTransport {
    pub(super) async fn open(place: &DataLocation) -> Result<Self, String> {
        Self::over(place.open(0, false).await?.store)
    }

    pub(super) fn over(store: Store) -> Result<Self, String> {
        let user = std::env::var("USER").ok().filter(|user| !user.is_empty());
        let principal = Principal::new(AuthMethod::Owner, user.as_deref().unwrap_or("unknown"));
        let mut principal = principal.ok_or("USER is too long or has a control character")?;
        principal.grants.push(Grant::everywhere(Role::Administrator));
        let environment = |name: &str| std::env::var(name).ok().filter(|_| SETTINGS.contains(&name));
        let mut settings = ServerSettings::from_environment(environment).map_err(|error| error.to_string())?;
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
