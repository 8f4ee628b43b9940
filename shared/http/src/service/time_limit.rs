//! The limit by the wall clock, which ends every request of a server with a response, whatever the request waits for.

use super::{BufferedRequest, HttpService};
use crate::protocol::request_error::RequestError;
use bytes::Bytes;
use futures_util::future::{Either, select};
use http::Response;
use registrar_store::Deadline;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

impl HttpService {
    /// Returns the result of `work`, which answers `received`. If the time limit ends first, the work is dropped, and the error
    /// is the response to send.
    pub async fn within_time_limit<W: Future>(
        &self,
        received: BufferedRequest,
        work: impl FnOnce(BufferedRequest) -> W,
    ) -> Result<W::Output, Response<Bytes>> {
        let parts = Arc::clone(&received.parts);
        let deadline = received.deadline.clone();
        self.unless_overdue(&deadline, work(received)).await.map_err(|failure| {
            tracing::warn!(method = %parts.method, path = parts.uri.path(), "a request was given up at its time limit");
            self.start_span(&parts.method, &parts.headers).end(self.reject(&parts, failure))
        })
    }

    pub(super) async fn unless_overdue<T>(
        &self,
        deadline: &Deadline,
        work: impl Future<Output = T>,
    ) -> Result<T, RequestError> {
        let seconds = self.shared.options.request_seconds.saturating_add(self.shared.options.work_seconds);
        let overdue = self.shared.registry.store().overdue(deadline, Duration::from_secs(seconds));
        // The work is polled first, so a request that never waits sets no timer.
        match select(pin!(work), pin!(overdue)).await {
            Either::Left((done, _)) => Ok(done),
            Either::Right(_) => Err(RequestError::Overdue(seconds)),
        }
    }
}
