//! `ErrorResponse`: the error code and message that a client gets, with a detail that goes only to the log.

use http::StatusCode;
use registrar_api::{ErrorBody, ErrorCode};

/// An error response: a code and a message for the client, and a detail that goes only to the log.
#[derive(Debug)]
pub(crate) struct ErrorResponse {
    pub(crate) code: ErrorCode,
    pub(crate) message: String,
    pub(crate) detail: Option<String>,
}

impl ErrorResponse {
    pub(crate) fn new(code: ErrorCode, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), detail: None }
    }

    pub(crate) fn logged(code: ErrorCode, message: impl Into<String>, detail: &str) -> Self {
        Self { code, message: message.into(), detail: Some(detail.to_owned()) }
    }

    /// Returns the 500 response for a bug or a panic. `detail` goes only to the log.
    pub(crate) fn internal(detail: &str) -> Self {
        Self::logged(ErrorCode::Internal, "Internal Server Error", detail)
    }

    /// Returns the HTTP status and the JSON body of this error. The detail for the log is dropped.
    pub(crate) fn into_parts(self) -> (StatusCode, ErrorBody) {
        (self.code.status(), ErrorBody { error_code: self.code.number(), message: self.message })
    }
}
