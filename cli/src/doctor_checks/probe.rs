//! The client through which the checks of `registrar doctor` send requests. Its failures come with their likely cause.

use super::causes::{NO_REGISTRY, refused, unanswered};
use super::function::StackFunction;
use super::report::Problem;
use bytes::Bytes;
use http::{Method, Request, Response};
use registrar_access::Action;
use registrar_api::{ErrorBody, ErrorDetail, Explanation};
use registrar_client::{Call, RegistryClient, Transport, calls, is_unknown_route};
use serde::de::DeserializeOwned;
use std::time::{Duration, Instant};
use tokio::sync::{RwLock, RwLockReadGuard};

/// How often a request is repeated to measure its median latency.
const REPETITIONS: usize = 9;

/// What a registry says about the permissions of the caller.
pub(super) enum Permissions {
    /// The registry is another product, which does not explain permissions.
    Unknown,
    /// The registry needs no authentication, so everything is allowed.
    Unchecked,
    Judged(Explanation<'static>),
}

pub(super) struct DoctorClient<'a> {
    client: &'a RegistryClient,
    /// A lock that each request other than a plain read, such as a POST, holds shared while it is in flight.
    /// `wait_for_writes` takes it exclusively.
    writes: RwLock<()>,
}

impl<'a> DoctorClient<'a> {
    pub(super) fn new(client: &'a RegistryClient) -> Self {
        Self { client, writes: RwLock::new(()) }
    }

    /// Waits until no request of this client that may write is in flight. The lock is fair, so no new write starts
    /// during the wait.
    pub(super) async fn wait_for_writes(&self) {
        drop(self.writes.write().await);
    }

    async fn track(&self, method: &Method) -> Option<RwLockReadGuard<'_, ()>> {
        if method.is_safe() { None } else { Some(self.writes.read().await) }
    }

    /// Returns the URLs of the registry that is checked, separated by commas.
    pub(super) fn urls(&self) -> String {
        self.client.name()
    }

    pub(super) async fn respond<T>(&self, call: &Call<T>) -> Result<Response<Bytes>, Problem> {
        let _in_flight = self.track(&call.method).await;
        self.client.respond(call).await.map_err(unanswered)
    }

    pub(super) async fn exchange(&self, request: Request<Bytes>) -> Result<Response<Bytes>, Problem> {
        let _in_flight = self.track(request.method()).await;
        self.client.exchange(request).await.map_err(unanswered)
    }

    pub(super) async fn call<T: DeserializeOwned>(&self, call: Call<T>) -> Result<T, Problem> {
        self.read(&call, &self.respond(&call).await?)
    }

    /// Sends a request and reads its response, or returns `None` if the server has no such route.
    pub(super) async fn optional<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Option<T>, Problem> {
        let response = self.respond(&call).await?;
        if is_unknown_route(&response) { Ok(None) } else { self.read(&call, &response).map(Some) }
    }

    pub(super) async fn permissions(&self, action: Action, resource: &str) -> Result<Permissions, Problem> {
        match self.optional(calls::explain(action.name()).with("resource", resource)).await {
            Ok(verdict) => Ok(verdict.map_or(Permissions::Unknown, Permissions::Judged)),
            Err(problem) if problem.body.as_ref().and_then(ErrorBody::detail) == Some(ErrorDetail::AccessOff) => {
                Ok(Permissions::Unchecked)
            }
            Err(problem) => Err(problem),
        }
    }

    /// Asks the registry whether the caller is denied `action` on `resource`. Returns `false` if the registry does not
    /// say, because it is another product or needs no authentication.
    pub(super) async fn is_denied(&self, action: Action, resource: &str) -> Result<bool, Problem> {
        Ok(matches!(self.permissions(action, resource).await?, Permissions::Judged(verdict) if !verdict.allowed))
    }

    pub(super) fn read<T: DeserializeOwned>(&self, call: &Call<T>, response: &Response<Bytes>) -> Result<T, Problem> {
        if response.status().is_server_error() {
            return Err(refused(response).in_function(StackFunction::serving(&call.method, &call.path)));
        }
        if !response.status().is_success() {
            return Err(refused(response));
        }
        self.client.read(call, response).map_err(|failure| Problem::wrong(failure.message, NO_REGISTRY))
    }

    /// Sends a request `REPETITIONS` times, one after another, and returns the median latency.
    pub(super) async fn median<T: DeserializeOwned>(&self, call: Call<T>) -> Result<Duration, Problem> {
        let mut times = [Duration::ZERO; REPETITIONS];
        for time in &mut times {
            let began = Instant::now();
            self.call(call.clone()).await?;
            *time = began.elapsed();
        }
        times.sort();
        Ok(times[REPETITIONS / 2])
    }
}

pub(super) fn millis(time: Duration) -> String {
    format!("{:.1} ms", time.as_secs_f64() * 1_000.0)
}
