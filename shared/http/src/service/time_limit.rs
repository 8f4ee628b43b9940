//! Enforces a wall-clock time limit on each request, so that it gets a response whatever it is waiting for.

use super::rule::AccessRule;
use super::{BufferedRequest, HttpService};
use crate::protocol::path;
use crate::protocol::request_error::RequestError;
use bytes::Bytes;
use futures_util::future::{Either, select};
use http::Response;
use http::request::Parts;
use registrar_store::{Deadline, Overloaded};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

const OVERLOAD_ADVICE: &str = "requests would queue for longer than REGISTRAR_REQUEST_SECONDS; add CPU time or servers";

impl HttpService {
    /// Runs `work`, which handles the request `received`, within the request's time limit. If the limit ends first, the
    /// work is dropped, and the error is the response to send. Under overload the request queues first, or is refused.
    pub async fn within_time_limit<W: Future>(
        &self,
        received: BufferedRequest,
        work: impl FnOnce(BufferedRequest) -> W,
    ) -> Result<W::Output, Response<Bytes>> {
        let parts = Arc::clone(&received.parts);
        if self.wait_for_admission(&parts).await.is_err() {
            let span = self.start_span(&parts.method, &parts.headers);
            return Err(span.end(self.reject(&parts, RequestError::Overloaded(OVERLOAD_ADVICE))));
        }

        let deadline = received.deadline.clone();
        let may_write =
            || !parts.method.is_safe() && self.find_route(&parts).map_or(true, |routed| routed.route.writes);
        self.unless_overdue(&deadline, may_write, work(received)).await.map_err(|failure| {
            tracing::warn!(method = %parts.method, path = path::for_log(&parts), "a request was given up at its time limit");
            self.start_span(&parts.method, &parts.headers).end(self.reject(&parts, failure))
        })
    }

    /// Queues a request while the store is saturated, and fails if the wait would be too long. Health checks skip the
    /// queue, because a server that is restarted for being busy would leave its load to the others.
    async fn wait_for_admission(&self, parts: &Parts) -> Result<(), Overloaded> {
        let store = self.shared.registry.store();
        let is_public = || self.find_route(parts).is_ok_and(|routed| routed.route.about.rule == AccessRule::Public);
        if !store.is_saturated() || is_public() {
            return Ok(());
        }
        Box::pin(store.admit_request(Duration::from_secs(self.shared.options.request_seconds))).await
    }

    pub(super) async fn unless_overdue<T>(
        &self,
        deadline: &Deadline,
        may_write: impl FnOnce() -> bool,
        work: impl Future<Output = T>,
    ) -> Result<T, RequestError> {
        let seconds = self.shared.options.request_seconds.saturating_add(self.shared.options.work_seconds);
        let overdue = self.shared.registry.store().overdue(deadline, Duration::from_secs(seconds));
        // The work is polled first, so a request that never waits sets no timer.
        match select(pin!(work), pin!(overdue)).await {
            Either::Left((done, _)) => Ok(done),
            Either::Right(_) => Err(RequestError::Overdue { seconds, may_have_written: may_write() }),
        }
    }
}
