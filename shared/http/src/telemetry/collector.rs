//! The HTTP client that posts spans to an OpenTelemetry collector.

use http::{HeaderMap, Request, Uri};
use registrar_net::{ClientOptions, HttpsClient, ViaProxy, read_roots};
use std::path::Path;
use std::time::Duration;

/// The longest response that is read from the OpenTelemetry collector, in bytes. The collector sends a few bytes, but a
/// gateway in front of it may send a whole web page.
const MAX_RESPONSE_BYTES: usize = 1 << 20;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug)]
pub(super) struct Collector {
    client: HttpsClient,
    url: Uri,
    headers: HeaderMap,
}

impl Collector {
    /// Creates the client for a collector. It trusts the CA certificates in the PEM file, or else those of the system.
    pub(super) fn new(url: Uri, headers: HeaderMap, ca_file: Option<&Path>) -> Result<Self, String> {
        let roots = match ca_file {
            Some(file) if url.scheme_str() == Some("https") => Some(read_roots(file)?),
            _ => None,
        };

        let options = ClientOptions::new(roots.into(), Duration::MAX);
        let options = ClientOptions { max_bytes: MAX_RESPONSE_BYTES, connect_timeout: CONNECT_TIMEOUT, ..options };
        let client = HttpsClient::new(options);
        client.check_trust(&url)?;
        Ok(Self { client, url, headers })
    }

    /// Posts a JSON body to the OpenTelemetry collector, without a retry. Fails unless a 2xx response arrives within
    /// `patience`.
    pub(super) async fn post(&self, body: String, patience: Duration) -> Result<(), String> {
        let mut request = Request::post(&self.url).body(body.into()).map_err(|error| error.to_string())?;
        request.headers_mut().clone_from(&self.headers);
        let response = self.client.send_within(request, patience).await.map_err(|failure| failure.reason)?;
        match response.extensions().get() {
            _ if response.status().is_success() => Ok(()),
            Some(ViaProxy(proxy)) => Err(format!("the response is {}, through {proxy}", response.status())),
            None => Err(format!("the response is {}", response.status())),
        }
    }
}
