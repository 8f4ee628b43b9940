//! Schemas that wait for approval. Only in registrar.

use crate::Call;
use crate::text::encoded;
use http::header::WARNING;
use http::{HeaderMap, Method};
use registrar_api::{Draft, RegisterSchemaResponse};
use serde_json::Value;
use std::fmt::Display;

fn path(subject: impl Display) -> String {
    format!("/subjects/{}/drafts", encoded(subject))
}

/// Lists the drafts of a subject, without their texts.
pub fn list(subject: impl Display) -> Call<Vec<Draft<'static>>> {
    Call::new(Method::GET, path(subject), None)
}

/// Lists a page of the drafts of all subjects, without their texts.
pub fn all() -> Call<Vec<Draft<'static>>> {
    Call::new(Method::GET, "/x/drafts", None)
}

/// Returns what a response to [`all`] says about drafts that it leaves out.
pub fn warning(headers: &HeaderMap) -> Option<&str> {
    headers.get(WARNING)?.to_str().ok()?.split('"').nth(1)
}

/// Stores a schema as a draft.
pub fn create(subject: impl Display, body: Value) -> Call<Draft<'static>> {
    Call::new(Method::POST, path(subject), Some(body))
}

/// Reads a draft.
pub fn get(subject: impl Display, draft: u32) -> Call<Draft<'static>> {
    Call::new(Method::GET, format!("{}/{draft}", path(subject)), None)
}

/// Registers a draft.
pub fn approve(subject: impl Display, draft: u32) -> Call<RegisterSchemaResponse<'static>> {
    Call::new(Method::POST, format!("{}/{draft}/approve", path(subject)), None)
}

/// Deletes a draft. The response is its number.
pub fn discard(subject: impl Display, draft: u32) -> Call<u32> {
    Call::new(Method::DELETE, format!("{}/{draft}", path(subject)), None)
}
