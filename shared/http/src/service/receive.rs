//! The entry point for requests to `registrar serve`, which reads bodies from a socket and so must limit the memory
//! that requests and responses hold.

use super::call::ServiceState;
use super::{HttpService, body};
use crate::auth::Authorizer;
use crate::protocol::in_flight::BytePermit;
use crate::protocol::request_error::RequestError;
use bytes::{Buf, Bytes};
use futures_util::future::BoxFuture;
use http::request::Parts;
use http::{Method, Request, Response};
use http_body_util::BodyExt;
use registrar_registry::LIGHT_BYTES;
use registrar_store::Deadline;
use std::sync::Arc;

/// A request with its whole body, which counts against the server's memory limit until the request is answered.
#[derive(Debug)]
pub struct BufferedRequest {
    pub(super) parts: Arc<Parts>,
    pub(super) body: Bytes,
    pub(super) hold: BytePermit,
    pub(super) deadline: Deadline,
}

impl BufferedRequest {
    /// Whether the request has a body.
    pub fn has_body(&self) -> bool {
        !self.body.is_empty()
    }
}

impl HttpService {
    /// Reads a request's whole body into memory. It fails if the body is too long, does not fit into the memory limit,
    /// breaks off, or is not complete when `deadline` ends. Before a body that may be large, it checks the credentials.
    /// The error is the response to send. Before it is returned, the client may go on sending until `linger` ends.
    pub async fn receive<B>(
        &self,
        request: Request<B>,
        deadline: impl Future<Output = ()>,
        linger: impl AsyncFnOnce(),
    ) -> Result<BufferedRequest, Response<Bytes>>
    where
        B: BodyExt,
        B::Data: Buf,
    {
        let ServiceState { options, in_flight, authorizer, .. } = &*self.shared;
        let (parts, body) = request.into_parts();

        // Credentials are checked before a large body is read, so that an unknown client cannot fill the memory.
        let may_be_large = body.size_hint().upper().is_none_or(|bytes| bytes > body::AT_ONCE as u64);
        let refusal = match authorizer {
            Some(authorizer) if may_be_large => self.check_credentials(authorizer, &parts).await.err(),
            _ => None,
        };

        let mut hold = in_flight.hold();
        let request = Request::from_parts(parts.clone(), body);
        match body::read(request, refusal, options, &mut hold, deadline, linger).await {
            Ok(body) => Ok(BufferedRequest { parts: Arc::new(parts), body, hold, deadline: self.deadline() }),
            Err(failure) => Err(self.start_span(&parts.method, &parts.headers).end(self.reject(&parts, failure))),
        }
    }

    fn check_credentials<'a>(
        &'a self,
        authorizer: &'a Authorizer,
        parts: &'a Parts,
    ) -> BoxFuture<'a, Result<(), RequestError>> {
        Box::pin(async move {
            let deadline = self.deadline();
            let check = async {
                match self.ui_request(parts, &deadline) {
                    Some(ui_request) => ui_request.check_credentials(authorizer).await,
                    None => {
                        authorizer.check_credentials(parts, &self.shared.registry.store().for_request(&deadline)).await
                    }
                }
            };
            self.unless_overdue(&deadline, || false, check).await?
        })
    }

    /// Builds the error response for a failure outside a handler, such as a body that is too large or a time limit. A
    /// request for the web UI gets an error page.
    pub(super) fn reject(&self, parts: &Parts, failure: RequestError) -> Response<Bytes> {
        match self.ui_request(parts, &self.deadline()) {
            Some(ui_request) => ui_request.refuse(failure),
            None => self.refuse(parts, failure, None).finish(parts, &self.shared.options),
        }
    }

    /// Copies a GET or HEAD request without a body, with the same deadline, so that it can be restarted at any time.
    /// Returns `None` for any other request, even one that only reads.
    pub fn copy_if_read_only(&self, received: &BufferedRequest) -> Option<BufferedRequest> {
        let reads = matches!(received.parts.method, Method::GET | Method::HEAD) && !received.has_body();
        let hold = self.shared.in_flight.hold();
        let deadline = received.deadline.clone();
        reads.then(|| BufferedRequest { parts: Arc::clone(&received.parts), body: Bytes::new(), hold, deadline })
    }

    /// Responds to a request whose body has been read. A long response counts against the memory limit until its last
    /// byte is sent, and is replaced by a 429 if it does not fit.
    pub async fn respond_to_received(&self, received: BufferedRequest) -> Response<Bytes> {
        let BufferedRequest { parts, body, hold, deadline } = received;
        let span = self.start_span(&parts.method, &parts.headers);
        let response = self.dispatch(Request::from_parts(Parts::clone(&parts), body), &deadline, &span).await;
        drop(hold);
        if response.body().len() <= LIGHT_BYTES {
            return span.end(response);
        }
        let ServiceState { options, in_flight, .. } = &*self.shared;
        if let Some(body) = in_flight.keep(response.body().clone()) {
            return span.end(response.map(|_| body));
        }
        let failure = RequestError::TooManyRequests(options.max_bytes_in_flight);
        span.end(self.reject(&parts, failure))
    }
}
