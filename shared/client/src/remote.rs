//! The HTTP client of a remote registry, with failover between its URLs.

use crate::credentials::{redact_secrets, secrets_in};
use crate::default_context::split_context;
use crate::references::ReferenceCache;
use crate::retries::{Attempt, Retries, is_idempotent, may_repeat};
use crate::{Credentials, ErrorKind, Failure, Reporter, Silent};
use bytes::Bytes;
use http::{HeaderMap, Request, Response, Uri};
use registrar_net::{HttpsClient, NoResponse};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

/// A client of a registry over HTTP. With several URLs, it fails over from one to the next.
pub struct Remote {
    /// The registry's base URLs, without trailing slashes. There is at least one.
    pub(crate) bases: Vec<String>,
    /// The index in `bases` of the URL to try first. It is the URL that most recently gave a final result, meaning a
    /// success or a failure that is not retried.
    preferred: AtomicUsize,
    retries: Retries,
    pub(crate) reporter: &'static dyn Reporter,
    credentials: Option<Credentials>,
    /// The advice that the error message for a 401 response gives in place of the default advice.
    pub(crate) credentials_advice: Option<String>,
    pub(crate) headers: HeaderMap,
    pub(crate) references: Option<ReferenceCache>,
    pub(crate) keeps_to_default_context: AtomicBool,
    client: HttpsClient,
}

impl Remote {
    /// Creates a client of the registry at `urls`, which sends these credentials and headers with each request.
    /// `retries` is the number of retries, each of which may try every URL. Fails if `urls` is empty.
    pub fn new(
        client: HttpsClient,
        urls: &[Uri],
        retries: u16,
        credentials: Option<Credentials>,
        headers: HeaderMap,
    ) -> Result<Self, String> {
        if urls.is_empty() {
            return Err("a registry needs a URL".to_owned());
        }
        let bases = urls.iter().map(|url| url.to_string().trim_end_matches('/').to_owned()).collect();
        Ok(Self {
            bases,
            preferred: AtomicUsize::new(0),
            retries: Retries::new(retries),
            reporter: &Silent,
            credentials,
            credentials_advice: None,
            headers,
            references: None,
            keeps_to_default_context: AtomicBool::new(false),
            client,
        })
    }

    /// Sets the reporter, which gets one note if the client slows down because the registry refuses requests.
    #[must_use]
    pub fn reporting(self, reporter: &'static dyn Reporter) -> Self {
        Self { reporter, ..self }
    }

    /// Sets the advice that the error message for a 401 response gives.
    #[must_use]
    pub fn with_credentials_advice(self, credentials_advice: Option<String>) -> Self {
        Self { credentials_advice, ..self }
    }

    pub(crate) async fn send(&self, request: &Request<Bytes>) -> Result<Response<Bytes>, Failure> {
        let response = self.send_with_retries(request).await?;
        if self.keeps_to_default_context.load(Relaxed) {
            return Box::pin(self.without_other_contexts(request, response)).await;
        }
        Ok(response)
    }

    pub(crate) async fn send_with_retries(&self, request: &Request<Bytes>) -> Result<Response<Bytes>, Failure> {
        let is_idempotent = is_idempotent(request);
        let slowed = || {
            self.reporter
                .note(&format!("{} refuses some requests, so they are sent more slowly", self.bases.join(",")));
        };
        let attempt = self.retries.run(is_idempotent, || self.round(request, is_idempotent), slowed).await?;
        attempt.map_err(|why| ErrorKind::NoResponse(why.symptom).because(self.client.explain(&why)))
    }

    /// Sends a request to the registry's URLs in turn, starting with the preferred one, until the outcome is not one to
    /// retry or each URL has been tried. Returns the last outcome.
    async fn round(&self, request: &Request<Bytes>, is_idempotent: bool) -> Result<Attempt, Failure> {
        let first = self.preferred.load(Relaxed);
        let mut index = first;
        loop {
            let base = &self.bases[index];
            let addressed = self.addressed(request, base).await?;
            let secrets = secrets_in(addressed.headers());
            let attempt = self.client.send(addressed).await.map(|response| redact_secrets(response, &secrets));
            let is_final = !may_repeat(is_idempotent, &attempt);
            if is_final {
                self.preferred.store(index, Relaxed);
            }
            index = (index + 1) % self.bases.len();
            if is_final || index == first {
                return Ok(attempt.map_err(|why| NoResponse { reason: format!("cannot call {base}: {why}"), ..why }));
            }
        }
    }

    /// Returns the path and query to send. Colons stay plain in the path, because some registries do not decode `%3A`.
    /// A signed request keeps them encoded, since it goes to AWS, whose own clients encode them.
    fn spelled(&self, uri: &http::Uri) -> String {
        if self.credentials.as_ref().is_some_and(Credentials::signs_paths) {
            return uri.to_string();
        }

        let path = uri.path().replace("%3A", ":");
        match uri.query() {
            Some(query) => format!("{path}?{query}"),
            None => path,
        }
    }

    async fn addressed(&self, request: &Request<Bytes>, base: &str) -> Result<Request<Bytes>, Failure> {
        let base = match split_context(base) {
            Some((registry, context)) if !context.is_default() && self.keeps_to_default_context.load(Relaxed) => {
                registry
            }
            _ => base,
        };
        let mut request = request.clone();
        *request.uri_mut() =
            format!("{base}{}", self.spelled(request.uri())).parse().map_err(|error| format!("{base}: {error}"))?;
        for (name, value) in &self.headers {
            request.headers_mut().entry(name).or_insert_with(|| value.clone());
        }
        if let Some(credentials) = &self.credentials {
            credentials.apply(&mut request).await?;
        }
        Ok(request)
    }
}
