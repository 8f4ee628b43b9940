//! `RegistryClient`, the client of any Confluent-compatible registry, over the network or in this process.

use crate::typed::{lacks, needs_registrar};
use crate::{Call, Failure, Remote, Transport, TypedClient, Whole, is_unknown_route};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Method, Request, Response};
use serde::de::DeserializeOwned;
use serde_json::Value;

/// A registry that runs in this process, and handles HTTP requests without a network.
pub trait InProcess: Send + Sync {
    /// Handles an HTTP request, whose URI has only a path and a query, and returns the response.
    fn answer(&self, request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>>;

    /// Returns whether error messages are worded for a terminal, with the registry's reason before the HTTP status.
    #[doc(hidden)]
    fn is_for_person(&self) -> bool {
        false
    }
}

/// A client of a schema registry, which is remote or runs in this process. Concurrent requests may share it.
pub enum RegistryClient {
    /// A client of a registry over HTTP. It makes the retries that are safe, and follows no redirect.
    Remote(Box<Remote>),
    /// A client of a registry in this process, which needs no network.
    InProcess(Box<dyn InProcess>),
}

impl RegistryClient {
    /// Returns the registry's name for messages: its URLs joined by commas, or `data` for one in this process.
    pub fn name(&self) -> String {
        match self {
            Self::Remote(remote) => remote.bases.join(","),
            Self::InProcess(_) => "data".to_owned(),
        }
    }

    /// Returns a view of this client whose errors have an `ErrorKind` to match on, instead of an exit status.
    pub fn typed(&self) -> TypedClient<'_> {
        TypedClient(self)
    }

    /// Sends a request to a route that only registrar has, and parses the response. If the server lacks the route, it
    /// fails with `Exit::NeedsRegistrar`.
    pub async fn extension<T: DeserializeOwned>(&self, call: Call<T>) -> Result<T, Failure> {
        self.read_extension(&call, &self.respond(&call).await?)
    }

    pub(crate) fn read_extension<T: DeserializeOwned>(
        &self,
        call: &Call<T>,
        response: &Response<Bytes>,
    ) -> Result<T, Failure> {
        if is_unknown_route(response) {
            Err(needs_registrar(&call.path, response).into())
        } else {
            self.read(call, response)
        }
    }

    /// Sends an HTTP request with the caller's own headers, and returns the response whatever its status. The URI must
    /// have only a path and a query.
    pub async fn exchange(&self, request: Request<Bytes>) -> Result<Response<Bytes>, Failure> {
        Ok(self.typed().exchange(request).await?)
    }

    /// Marks all requests to a remote registry, so that it does not count this tool's fetches as uses of a schema.
    #[must_use]
    pub fn uncounted(mut self) -> Self {
        if let Self::Remote(remote) = &mut self {
            remote.headers.insert(registrar_api::UNCOUNTED_HEADER, http::HeaderValue::from_static("true"));
        }
        self
    }

    /// Sends a request for a schema, and fails if the response has no `schema` text. Plain parsing would take a missing
    /// text for an empty one.
    pub async fn schema<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Whole<T>, Failure> {
        Ok(self.typed().schema(call).await?)
    }
}

impl TypedClient<'_> {
    /// Makes a call, and fails if the response lacks the text of a schema, like [`RegistryClient::schema`].
    pub async fn schema<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Whole<T>, crate::Error> {
        let answer = self.call(call.whole()).await?;
        if answer.json["schema"].is_string() { Ok(answer) } else { Err(lacks("schema")) }
    }
}

impl Transport for RegistryClient {
    type Error = Failure;

    async fn send(&self, method: &Method, path: &str, body: Option<&Value>) -> Result<Response<Bytes>, Failure> {
        Ok(self.typed().send(method, path, body).await?)
    }

    fn refused(&self, method: &Method, path: &str, response: &Response<Bytes>) -> Failure {
        self.typed().refused(method, path, response).into()
    }

    fn unreadable(&self, method: &Method, path: &str, error: &serde_json::Error) -> Failure {
        self.typed().unreadable(method, path, error).into()
    }
}
