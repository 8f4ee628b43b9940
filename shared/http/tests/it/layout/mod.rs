//! Tests, through the API, of what depends on the table's storage layout: pagination, the upgrade and the consistency
//! check.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod pages;
mod upgrade;
mod verify;

use bytes::Bytes;
use http::{Request, Response};
use registrar_harness::InMemory;
use registrar_http::{HttpOptions, service};
use registrar_registry::Settings;
use serde_json::Value;

/// `line` is a method and a path.
async fn ask(at: &InMemory, line: &str, body: &Value) -> Response<Value> {
    let (method, path) = line.split_once(' ').unwrap();
    let body = if body.is_null() { Bytes::new() } else { body.to_string().into() };
    let request = Request::builder().method(method).uri(path).header("content-type", "application/json").body(body);
    // The recorded answers are from a release that behaved like Confluent's registry.
    let registry = at.registry_with(Settings { exact_confluent: true, ..Settings::default() });
    let answer = Box::pin(service(registry, HttpOptions::default()).respond(request.unwrap())).await;
    answer.map(|body| serde_json::from_slice(&body).unwrap_or_default())
}
