//! Schemas that wait for approval. Only in registrar.

use crate::Call;
use crate::text::encoded;
use http::Method;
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

/// Deletes a draft, and names it.
pub fn discard(subject: impl Display, draft: u32) -> Call<u32> {
    Call::new(Method::DELETE, format!("{}/{draft}", path(subject)), None)
}
