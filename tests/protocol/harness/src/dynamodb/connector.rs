//! The faults that only DynamoDB has, made below the SDK, so that the SDK reads them.

use aws_smithy_runtime_api::client::http::{
    HttpClient, HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use serde_json::{Value, json};

use super::{parts, request};
use crate::faults::{FAULT, Fault};

/// Lets a call fail if the script has a fault for it.
pub(crate) fn failing(inner: SharedHttpClient) -> SharedHttpClient {
    http_client_fn(move |settings, parts| SharedHttpConnector::new(Failing(inner.http_connector(settings, parts))))
}

#[derive(Debug)]
struct Failing(SharedHttpConnector);

impl HttpConnector for Failing {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let operation = request::operation(&request);
        let request = parts::from_the_start(request);
        match FAULT.try_with(std::cell::Cell::take).ok().flatten() {
            None => self.0.call(request),
            Some(Fault::HalfUnprocessed) => {
                let (request, left) = parts::without_half(request);
                let answer = self.0.call(request);
                HttpConnectorFuture::new(async move { Ok(parts::with_unprocessed(answer.await?, left)) })
            }
            Some(Fault::Silence) => HttpConnectorFuture::new(std::future::pending()),
            Some(fault) if fault.takes_effect() => {
                let done = self.0.call(request);
                HttpConnectorFuture::new(async move { done.await.and_then(|_| fault.respond(&operation, b"")) })
            }
            Some(fault) => HttpConnectorFuture::ready(fault.respond(&operation, request::body(&request))),
        }
    }
}

impl Fault {
    fn respond(self, operation: &str, body: &[u8]) -> Result<HttpResponse, ConnectorError> {
        match self {
            Self::InternalError | Self::InternalErrorAfter => refusal(500, "InternalServerError"),
            Self::Refused => refusal(400, "AccessDeniedException"),
            Self::NotSeenYet => refusal(400, "ResourceNotFoundException"),
            Self::Throttled => refusal(400, "ThrottlingException"),
            Self::CancelledForLoad => cancellation("ThrottlingError", body),
            Self::Conflict if operation == "TransactWriteItems" => cancellation("TransactionConflict", body),
            Self::Conflict => refusal(400, "TransactionConflictException"),
            Self::TimeoutBefore | Self::TimeoutAfter => Err(ConnectorError::timeout("injected time-out".into())),
            Self::Unprocessed => parts::all_unprocessed(body),
            Self::EmptyPage => parts::empty_page(body),
            _ => panic!("{self:?} is no answer of a connector"),
        }
    }
}

fn refusal(status: u16, kind: &str) -> Result<HttpResponse, ConnectorError> {
    respond(status, &json!({ "__type": format!("com.amazonaws.dynamodb.v20120810#{kind}"), "message": "injected" }))
}

/// A cancellation with a reason for each action; the first action is the cause.
fn cancellation(code: &str, body: &[u8]) -> Result<HttpResponse, ConnectorError> {
    let request: Value = serde_json::from_slice(body).unwrap_or_default();
    let actions = request["TransactItems"].as_array().map_or(1, Vec::len);
    let reasons: Vec<Value> = (0..actions)
        .map(|i| if i == 0 { json!({ "Code": code, "Message": "injected" }) } else { json!({ "Code": "None" }) })
        .collect();
    let cancelled = json!({
        "__type": "com.amazonaws.dynamodb.v20120810#TransactionCanceledException",
        "Message": "injected",
        "CancellationReasons": reasons,
    });
    respond(400, &cancelled)
}

pub(super) fn respond(status: u16, body: &Value) -> Result<HttpResponse, ConnectorError> {
    request::respond(status, body.to_string())
}
