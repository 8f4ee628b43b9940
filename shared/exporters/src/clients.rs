//! Builds the two API clients of an exporter: one that reads this registry within the process, and one for the
//! destination registry.

use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{HeaderMap, HeaderValue, Request, Response, Uri};
use registrar_client::{Credentials, InProcess, RegistryClient, Remote, Reporter, TokenSource, Workers};
use registrar_http::{HttpOptions, HttpService, service};
use registrar_net::HttpsClient;
use registrar_registry::{EXPORTER_TOKEN_URL, Registry};
use registrar_store::{Deadline, ExporterItem, Store, TimeLimit};
use registrar_transfer::Api;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

const WORKERS: Workers = Workers { count: Workers::USUAL, reporter: &LogReporter };
/// The number of retries for a failed request to an exporter's destination. One is enough, because the exporter repeats
/// a failed step after a pause. Retries after a refusal for overload may come on top.
const RETRIES: u16 = 1;
const TABLE_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(10));

struct LogReporter;

impl Reporter for LogReporter {
    fn note(&self, line: &str) {
        tracing::info!("{line}");
    }

    fn warn(&self, line: &str) {
        tracing::warn!("{line}");
    }
}

/// Returns a handle of the store with a new deadline, which is long enough for a few requests to the database.
pub(crate) fn fresh(store: &Store) -> Store {
    store.for_request(&Deadline::new(TABLE_TIME))
}

/// The in-process HTTP service through which an exporter reads this registry. It needs no authentication, follows no
/// aliases, and records no fetches. No listener serves it.
struct LocalTransport(HttpService);

impl InProcess for LocalTransport {
    fn answer(&self, request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>> {
        Box::pin(self.0.respond(request))
    }
}

pub(crate) fn source(registry: &Registry) -> Api {
    let options = HttpOptions { access: registrar_http::RouteSet::ReadsOnly, ..HttpOptions::default() };
    Api::new(RegistryClient::InProcess(Box::new(LocalTransport(service(registry.without_aliases(), options)))), WORKERS)
}

/// Caches the client for an exporter's destination registry until the exporter's definition changes. The cache outlasts
/// the worker thread, since each new client would have to fetch an OAuth token.
#[derive(Default)]
pub(crate) struct CachedDestination(Mutex<Option<(u64, Arc<Api>)>>);

impl CachedDestination {
    pub(crate) fn of(
        &self,
        registry: &Registry,
        exporter: &ExporterItem,
        https: &HttpsClient,
    ) -> Result<Arc<Api>, String> {
        let mut cached = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let api = match cached.take() {
            Some((revision, api)) if revision == exporter.revision => api,
            _ => Arc::new(destination(registry, exporter, https)?),
        };
        *cached = Some((exporter.revision, Arc::clone(&api)));
        Ok(api)
    }
}

/// Builds the client for an exporter's destination. It checks the URLs against the allowed destinations again, since
/// the operator may have shortened that list.
fn destination(registry: &Registry, exporter: &ExporterItem, https: &HttpsClient) -> Result<Api, String> {
    let urls = registry.settings().exporter_destinations.check(exporter)?;
    let urls = urls.into_iter().map(|url| checked(url, https)).collect::<Result<Vec<_>, _>>()?;
    let mut headers = HeaderMap::new();
    for (header, setting) in [
        ("target-sr-cluster", "bearer.auth.logical.cluster"),
        ("confluent-identity-pool-id", "bearer.auth.identity.pool.id"),
    ] {
        if let Some(value) = exporter.setting(setting).filter(|value| !value.is_empty()) {
            headers.insert(
                header,
                HeaderValue::try_from(value).map_err(|_| format!("{setting} is not one line of text"))?,
            );
        }
    }
    let remote = Remote::new(https.clone(), &urls, RETRIES, credentials(registry.store(), exporter, https)?, headers)?;
    Ok(Api::new(RegistryClient::Remote(remote.reporting(&LogReporter).into()), WORKERS))
}

fn checked(url: &str, https: &HttpsClient) -> Result<Uri, String> {
    let uri = url.parse().map_err(|error| format!("{url}: {error}"))?;
    https.check_proxy(&uri).map(|()| uri)
}

fn credentials(store: &Store, exporter: &ExporterItem, https: &HttpsClient) -> Result<Option<Credentials>, String> {
    let setting = |name| {
        let value = store.exporter_setting(exporter, name).map_err(|error| error.to_string())?;
        Ok::<_, String>(value.filter(|value| !value.is_empty()))
    };
    let needed = |name| setting(name)?.ok_or_else(|| format!("{name} is missing"));
    Ok(match setting("bearer.auth.credentials.source")?.as_deref() {
        None => setting("basic.auth.user.info")?.map(Credentials::Basic),
        Some("STATIC_TOKEN") => Some(Credentials::Bearer(needed("bearer.auth.token")?)),
        Some(_) => {
            let url = checked(&needed(EXPORTER_TOKEN_URL)?, https)?;
            let id = needed("bearer.auth.client.id")?;
            let secret = needed("bearer.auth.client.secret")?;
            let source = TokenSource::new(https.clone(), &url, &id, &secret, setting("bearer.auth.scope")?.as_deref())?;
            Some(Credentials::Oauth(source.into()))
        }
    })
}
