//! A stand-in for DynamoDB in the process, behind the ordinary SDK client: `dynoxide`, in memory.
//!
//! It gets the request that the SDK has built and signed, and the SDK's own parser reads the answer. Conflicts and throttling
//! never happen here; tests inject them in front of it.

mod digest;
mod dispatch;
mod tokens;

use std::fmt;

use aws_smithy_runtime_api::client::http::{
    HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::HttpRequest;
use dynoxide::Database;

use super::request;
use tokens::Tokens;

/// The HTTP client of a new database without tables.
///
/// # Panics
/// If the database cannot be made.
pub fn stand_in() -> SharedHttpClient {
    let connector = SharedHttpConnector::new(StandIn(Database::memory().unwrap(), Tokens::default()));
    http_client_fn(move |_, _| connector.clone())
}

struct StandIn(Database, Tokens);

impl fmt::Debug for StandIn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("StandIn")
    }
}

impl HttpConnector for StandIn {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let Self(database, tokens) = self;
        let answer = match dispatch::dispatch(database, tokens, &request::operation(&request), request::body(&request))
        {
            Some(Ok(body)) => request::respond(200, body),
            Some(Err(error)) => request::respond(error.status_code(), error.to_json()),
            None => request::respond(400, r#"{"__type":"com.amazon.coral.service#UnknownOperationException"}"#),
        };
        HttpConnectorFuture::ready(answer)
    }
}
