//! Sends the requests of a `RegistryClient`. This is the one place that interprets a registry's error responses.

use crate::refusal::{RegistryRefusal, without_quoted_schema};
use crate::{Call, ErrorKind, Failure, RegistryClient, Transport, plain};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::header::{ACCEPT, CONTENT_TYPE};
use http::{Method, Request, Response, StatusCode};
use registrar_api::{ErrorBody, ErrorCode, ErrorDetail};
use registrar_net::ViaProxy;
use serde::de::DeserializeOwned;
use serde_json::Value;

const MEDIA_TYPE: &str = "application/vnd.schemaregistry.v1+json";

impl RegistryClient {
    fn credentials_advice(&self) -> &str {
        if let Self::Remote(remote) = self
            && let Some(advice) = &remote.credentials_advice
        {
            return advice;
        }
        "--help says where credentials come from, and `registrar doctor` tests them"
    }

    /// Sends an HTTP request with the caller's own headers, and returns the response whatever its status. The URI must
    /// have only a path and a query.
    pub fn exchange(&self, request: Request<Bytes>) -> BoxFuture<'_, Result<Response<Bytes>, Failure>> {
        Box::pin(async move {
            match self {
                Self::Remote(remote) => remote.send(&request).await,
                Self::InProcess(registry) => Ok(registry.answer(request).await),
            }
        })
    }

    /// Makes a call with a header that keeps it out of a registrar's records of schema usage and of refused requests.
    /// It is meant for a call that only prepares another one.
    #[doc(hidden)]
    pub async fn call_uncounted<T: DeserializeOwned>(&self, call: Call<T>) -> Result<T, Failure> {
        let mut request = request(&call.method, &call.path, call.body.as_ref())?;
        request.headers_mut().insert(registrar_api::UNCOUNTED_HEADER, http::HeaderValue::from_static("true"));
        self.read(&call, &self.exchange(request).await?)
    }
}

pub(crate) fn request(method: &Method, path: &str, body: Option<&Value>) -> Result<Request<Bytes>, Failure> {
    let request = Request::builder().method(method).uri(path).header(ACCEPT, MEDIA_TYPE);
    let request = match body {
        Some(body) => request.header(CONTENT_TYPE, MEDIA_TYPE).body(body.to_string().into()),
        None => request.body(Bytes::new()),
    };
    Ok(request.map_err(|error| error.to_string())?)
}

impl Transport for RegistryClient {
    type Error = Failure;

    async fn send(&self, method: &Method, path: &str, body: Option<&Value>) -> Result<Response<Bytes>, Failure> {
        self.exchange(request(method, path, body)?).await
    }

    /// Turns an error response into a [`Failure`]. Its kind follows from the status and error code, and its message is
    /// the registry's, with a hint where the cause may be the credentials or a proxy.
    fn refused(&self, _: &Method, path: &str, response: &Response<Bytes>) -> Failure {
        if path.starts_with("/x/") && is_unknown_route(response) {
            return needs_registrar(path, response);
        }

        let status = response.status();
        let error = serde_json::from_slice::<ErrorBody>(response.body()).ok();
        let code = error.and_then(|error| ErrorCode::from_number(error.error_code));
        let kind = match code {
            Some(ErrorCode::FeedOff) => ErrorKind::NeedsRegistrar,
            _ if is_unknown_route(response) => ErrorKind::UnknownRoute(status),
            _ => ErrorKind::Refused { status, code },
        };

        // A gateway has a message and no error code. A response without either may be the proxy's own.
        let body = serde_json::from_slice::<Value>(response.body()).unwrap_or_default();
        let cause = body.get("message").map(|message| without_quoted_schema(&plain(message)));
        let refusal = RegistryRefusal { status, cause: cause.as_deref() };
        let is_for_person = match self {
            Self::Remote(remote) => remote.reporter.is_for_person(),
            Self::InProcess(registry) => registry.is_for_person(),
        };
        let message = if is_for_person { refusal.for_person() } else { refusal.to_string() };

        let proxy_clause = match response.extensions().get() {
            Some(ViaProxy(proxy)) if cause.is_none() => format!(", or {proxy} does"),
            _ => String::new(),
        };
        let hint = match kind {
            _ if status == StatusCode::UNAUTHORIZED => &format!(" ({})", self.credentials_advice()),
            ErrorKind::UnknownRoute(_) if path.split('?').next().is_some_and(|route| route.contains("%2F")) => {
                " (the name has a slash, and a proxy may have decoded its %2F; `registrar doctor` checks that)"
            }
            _ => "",
        };
        kind.because(format!("{message}{proxy_clause}{hint}"))
    }

    fn unreadable(&self, _: &Method, path: &str, error: &serde_json::Error) -> Failure {
        let why = error.to_string();
        match why.strip_prefix("missing field `").and_then(|rest| rest.split_once('`')) {
            Some((member, _)) => lacks(member),
            None if error.is_data() => {
                ErrorKind::Unreadable.because(format!("the response of {path} is not understood: {why}; check the URL"))
            }
            None => ErrorKind::Unreadable.because("the response is not JSON; check the URL"),
        }
    }
}

pub(crate) fn needs_registrar(path: &str, response: &Response<Bytes>) -> Failure {
    // A registrar names the setting that has turned a route off.
    let error = serde_json::from_slice::<ErrorBody>(response.body()).ok();
    if let Some(error) = error.filter(|error| error.detail().is_some()) {
        return ErrorKind::NeedsRegistrar.because(plain(&error.message.into()));
    }
    let route = path.split('?').next().unwrap_or(path);
    ErrorKind::NeedsRegistrar.because(format!(
        "this command needs a registrar; the server has no {route}, so it is another product or an older release"
    ))
}

pub(crate) fn lacks(member: &str) -> Failure {
    ErrorKind::Unreadable.because(format!("the response has no {member}; check the URL"))
}

/// Returns whether a response says that the server lacks the route, with the status 404, 405 or 501. A missing resource
/// does not count: a key, a context, or anything with a five-digit error code, such as a subject.
pub fn is_unknown_route(response: &Response<Bytes>) -> bool {
    let is_about_a_resource = |error: ErrorBody| {
        error.error_code >= 10_000
            || matches!(error.detail(), Some(ErrorDetail::KeyNotFound | ErrorDetail::ContextNotFound(_)))
    };
    matches!(response.status().as_u16(), 404 | 405 | 501)
        && !serde_json::from_slice(response.body()).is_ok_and(is_about_a_resource)
}
