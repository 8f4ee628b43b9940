//! The transport to a registry of any maker: over the network, or in this process.

use crate::{Call, Exit, Failure, Remote, Transport, Whole, plain};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::header::{ACCEPT, CONTENT_TYPE};
use http::{Method, Request, Response, StatusCode};
use registrar_api::{ErrorBody, ErrorCode};
use registrar_net::ViaProxy;
use serde::de::DeserializeOwned;
use serde_json::Value;

const MEDIA_TYPE: &str = "application/vnd.schemaregistry.v1+json";

/// A registry in this process.
pub trait InProcess: Send + Sync {
    /// Answers a request, whose URI is a path.
    fn answer(&self, request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>>;
}

/// A client that any number of calls may use at once.
pub enum RegistryClient {
    /// It makes the retries that are safe, and follows no redirect.
    Remote(Box<Remote>),
    /// It needs no network.
    InProcess(Box<dyn InProcess>),
}

impl RegistryClient {
    /// Returns how messages name the registry.
    pub fn name(&self) -> String {
        match self {
            Self::Remote(remote) => remote.bases.join(","),
            Self::InProcess(_) => "data".to_owned(),
        }
    }

    /// Makes a call that only registrar has, and says so if the server is another product.
    pub async fn extension<T: DeserializeOwned>(&self, call: Call<T>) -> Result<T, Failure> {
        self.read_extension(&call, &self.respond(&call).await?)
    }

    pub(crate) fn read_extension<T: DeserializeOwned>(
        &self,
        call: &Call<T>,
        response: &Response<Bytes>,
    ) -> Result<T, Failure> {
        if is_unknown_route(response) { Err(needs_registrar(&call.path, response)) } else { self.read(call, response) }
    }

    /// Sends a request with headers of the caller's choice. Its URI is a path.
    pub async fn exchange(&self, request: Request<Bytes>) -> Result<Response<Bytes>, Failure> {
        match self {
            Self::Remote(remote) => Box::pin(remote.send(&request)).await,
            Self::InProcess(registry) => Ok(registry.answer(request).await),
        }
    }

    /// The same client for a tool whose fetches are no use of a schema.
    #[must_use]
    pub fn uncounted(mut self) -> Self {
        if let Self::Remote(remote) = &mut self {
            remote.headers.insert(registrar_api::UNCOUNTED_HEADER, http::HeaderValue::from_static("true"));
        }
        self
    }

    /// Makes a call whose answer must have the text of a schema. The types read a missing text as an empty one.
    pub async fn schema<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Whole<T>, Failure> {
        let answer = self.call(call.whole()).await?;
        if answer.json["schema"].is_string() { Ok(answer) } else { Err(lacks("schema")) }
    }
}

impl Transport for RegistryClient {
    type Error = Failure;

    async fn send(&self, method: &Method, path: &str, body: Option<&Value>) -> Result<Response<Bytes>, Failure> {
        let request = Request::builder().method(method).uri(path).header(ACCEPT, MEDIA_TYPE);
        let request = match body {
            Some(body) => request.header(CONTENT_TYPE, MEDIA_TYPE).body(body.to_string().into()),
            None => request.body(Bytes::new()),
        };
        self.exchange(request.map_err(|error| error.to_string())?).await
    }

    fn refused(&self, _: &Method, path: &str, response: &Response<Bytes>) -> Failure {
        if path.starts_with("/x/") && is_unknown_route(response) {
            return needs_registrar(path, response);
        }
        let status = response.status();
        let error = serde_json::from_slice::<ErrorBody>(response.body()).ok();
        let code = error.and_then(|error| ErrorCode::from_number(error.error_code));
        let exit = match status.as_u16() {
            401 | 403 => Exit::Denied,
            404 if code == Some(ErrorCode::FeedOff) => Exit::NeedsRegistrar,
            404 if !is_unknown_route(response) => Exit::NotFound,
            409 => Exit::Finding,
            408 | 429 | 500.. => Exit::Unavailable,
            _ => Exit::Failed,
        };
        // A gateway has a message and no error code. A response without either may be the proxy's own.
        let body = serde_json::from_slice::<Value>(response.body()).unwrap_or_default();
        let detail = match (body.get("message"), response.extensions().get()) {
            (Some(message), _) => format!(": {}", plain(message)),
            (None, Some(ViaProxy(proxy))) => format!(", or {proxy} does"),
            (None, None) => String::new(),
        };
        let hint = if status == StatusCode::UNAUTHORIZED { " (--help says where credentials come from)" } else { "" };
        exit.because(format!("the registry returned {status}{detail}{hint}"))
    }

    fn unreadable(&self, _: &Method, path: &str, error: &serde_json::Error) -> Failure {
        let why = error.to_string();
        match why.strip_prefix("missing field `").and_then(|rest| rest.split_once('`')) {
            Some((member, _)) => lacks(member),
            None if error.is_data() => format!("the response of {path} is not understood: {why}; check the URL").into(),
            None => "the response is not JSON; check the URL".into(),
        }
    }
}

fn needs_registrar(path: &str, response: &Response<Bytes>) -> Failure {
    // A registrar names the setting that has turned a route off.
    let error = serde_json::from_slice::<ErrorBody>(response.body()).ok();
    if let Some(error) = error.filter(|error| error.message.contains("(REGISTRAR_")) {
        return Exit::NeedsRegistrar.because(plain(&error.message.into()));
    }
    let route = path.split('?').next().unwrap_or(path);
    Exit::NeedsRegistrar.because(format!("this command needs a registrar; the server has no {route}"))
}

fn lacks(member: &str) -> Failure {
    format!("the response has no {member}; check the URL").into()
}

/// Tells a missing route from a missing subject, whose error code has five digits, and from a missing key or context.
pub fn is_unknown_route(response: &Response<Bytes>) -> bool {
    let is_about_a_resource = |ErrorBody { error_code, message }| {
        error_code >= 10_000 || message == "No key has this id" || message.starts_with("Context '")
    };
    matches!(response.status().as_u16(), 404 | 405 | 501)
        && !serde_json::from_slice(response.body()).is_ok_and(is_about_a_resource)
}
