//! `RegistryClient`, the client of any Confluent-compatible registry, over the network or in this process.

use crate::exchange::{lacks, needs_registrar};
use crate::{Call, Failure, Remote, Transport, Whole, is_unknown_route};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use serde::de::DeserializeOwned;

/// A registry that runs in this process, and handles HTTP requests without a network.
pub trait InProcess: Send + Sync {
    /// Handles an HTTP request, whose URI has only a path and a query, and returns the response.
    fn answer(&self, request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>>;

    /// Returns whether error messages are worded for a terminal, with the registry's reason before the HTTP status.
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
        if is_unknown_route(response) { Err(needs_registrar(&call.path, response)) } else { self.read(call, response) }
    }

    /// Marks all requests to a remote registry, so that it records them neither as uses of a schema nor as refusals.
    #[must_use]
    pub fn uncounted(self) -> Self {
        self.with_uncounted_header("true")
    }

    /// Marks all requests to a remote registry as those of a tool, which is no producer or consumer of the schemas that
    /// it reads. Refusals are still recorded.
    #[must_use]
    pub fn for_tool(self) -> Self {
        self.with_uncounted_header(registrar_api::UNCOUNTED_USAGE)
    }

    fn with_uncounted_header(mut self, value: &'static str) -> Self {
        if let Self::Remote(remote) = &mut self {
            remote.headers.insert(registrar_api::UNCOUNTED_HEADER, http::HeaderValue::from_static(value));
        }
        self
    }

    /// Sends a request for a schema, and fails if the response has no `schema` text. Plain parsing would take a missing
    /// text for an empty one.
    pub async fn schema<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Whole<T>, Failure> {
        let answer = self.call(call.whole()).await?;
        if answer.json["schema"].is_string() { Ok(answer) } else { Err(lacks("schema")) }
    }
}
