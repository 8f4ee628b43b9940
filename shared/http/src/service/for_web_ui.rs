//! Recognizes requests for the web UI, checks their sessions, and passes them to it.

use super::web_ui::{UiRequest, finish};
use super::{HttpService, panic_text};
use crate::auth::Authorizer;
use crate::protocol::request_error::RequestError;
use bytes::Bytes;
use futures_util::FutureExt;
use http::Response;
use http::request::Parts;
use registrar_store::Deadline;
use std::panic::AssertUnwindSafe;

impl HttpService {
    /// Wraps a request for the web UI. Returns `None` if its path is not below `/ui`, or if no web UI is served.
    pub(super) fn ui_request<'a>(&'a self, request: &'a Parts, deadline: &Deadline) -> Option<UiRequest<'a>> {
        let (served, path) = self.shared.options.pages_of(request)?;
        Some(UiRequest {
            service: self,
            served,
            request,
            path,
            registry: self.shared.registry.for_request(deadline),
            condition: None,
        })
    }
}

impl UiRequest<'_> {
    /// Has the web UI render the requested page. A panic in the web UI becomes a 500 and a line in the log.
    pub(super) async fn respond(&self, body: Bytes) -> Response<Bytes> {
        let limit = self.options().max_body_bytes;
        if body.len() > limit {
            return self.refuse(RequestError::BodyTooLarge(limit));
        }
        match AssertUnwindSafe(self.served.pages.respond(self.clone(), body)).catch_unwind().await {
            Ok(page) => {
                self.admit(page.body().len()).await;
                finish(self, page)
            }
            Err(panic) => self.refuse(RequestError::Internal(panic_text(&*panic))),
        }
    }

    /// Checks the session of a web UI request with [`Authorizer::check_credentials`], before its body is read.
    pub(super) async fn check_credentials(&self, authorizer: &Authorizer) -> Result<(), RequestError> {
        let ui_user = self.served.pages.ui_user(self.clone()).await;
        authorizer.check_credentials(&self.parts(&ui_user), self.registry.store()).await
    }

    pub(super) fn refuse(&self, failure: RequestError) -> Response<Bytes> {
        let refusal = self.service.refusal(failure, None);
        if let Some(detail) = &refusal.detail {
            tracing::error!(path = self.path, response = refusal.message, detail, "a page failed");
        }
        let (status, body) = refusal.into_parts();
        finish(self, self.served.pages.refusal(self, status, &body.message))
    }
}
