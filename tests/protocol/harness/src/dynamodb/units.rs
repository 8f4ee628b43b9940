//! Reads the consumed capacity from the responses of DynamoDB, for the meter.

use aws_smithy_runtime_api::client::http::{
    HttpClient, HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_types::body::SdkBody;
use serde_json::Value;

use super::request;
use crate::meter::{METER, Meter};

/// Adds the units of each call to its meter. It asks for them in the body, after the signature. So this works only with
/// databases that do not check signatures.
pub(crate) fn counting_units(inner: SharedHttpClient) -> SharedHttpClient {
    http_client_fn(move |settings, parts| {
        SharedHttpConnector::new(CountingUnits(inner.http_connector(settings, parts)))
    })
}

#[derive(Debug)]
struct CountingUnits(SharedHttpConnector);

impl HttpConnector for CountingUnits {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let Ok(meter) = METER.try_with(Meter::clone) else { return self.0.call(request) };
        let operation = request::operation(&request);
        let answer = self.0.call(asking_for_capacity(request, &operation));
        HttpConnectorFuture::new(async move {
            let answer = answer.await?;
            for (read, write) in units(&operation, &answer) {
                meter.charge(read, write);
            }
            Ok(answer)
        })
    }
}

fn asking_for_capacity(mut request: HttpRequest, operation: &str) -> HttpRequest {
    let body = request::body(&request);
    if !request::is_on_items(operation) {
        return request;
    }
    // A request on items always has other members, so a comma follows.
    let asking = [b"{\"ReturnConsumedCapacity\":\"TOTAL\",", body.strip_prefix(b"{").unwrap_or(body)].concat();
    let length = asking.len();
    *request.body_mut() = SdkBody::from(asking);
    request.headers_mut().insert("content-length", length.to_string());
    request
}

/// Read and write units of each table in an answer.
fn units(operation: &str, answer: &HttpResponse) -> Vec<(f64, f64)> {
    let body: Value = serde_json::from_slice(answer.body().bytes().unwrap_or_default()).unwrap_or_default();
    let tables = match &body["ConsumedCapacity"] {
        Value::Array(tables) => tables.as_slice(),
        Value::Null => &[],
        table => std::slice::from_ref(table),
    };
    tables.iter().map(|table| split(operation, table)).collect()
}

/// The answer names the kind of unit only if it is unusual: a repeated transaction is charged as a read.
fn split(operation: &str, table: &Value) -> (f64, f64) {
    let all = table["CapacityUnits"].as_f64().unwrap_or_default();
    if request::is_read(operation) || table["ReadCapacityUnits"].is_number() { (all, 0.0) } else { (0.0, all) }
}
