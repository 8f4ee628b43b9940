//! Partial answers: what DynamoDB leaves out of a batch or of a page, to be asked for again.

use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use aws_smithy_types::body::SdkBody;
use serde_json::{Value, json};

use super::connector::respond;
use super::request;

/// A sort key that stands for the beginning of a range, which has no key.
const BEGIN: &str = "\u{1}begin";
const START: &str = "ExclusiveStartKey";
const TABLES: &str = "RequestItems";

/// The answer to a batch that left all keys unprocessed.
pub(super) fn all_unprocessed(body: &[u8]) -> Result<HttpResponse, ConnectorError> {
    respond(200, &json!({ "Responses": {}, "UnprocessedKeys": parsed(body)[TABLES] }))
}

/// A page without items; the next page starts with what this one left out.
pub(super) fn empty_page(body: &[u8]) -> Result<HttpResponse, ConnectorError> {
    let asked = parsed(body);
    // A scan names no partition.
    let pk = asked["ExpressionAttributeValues"].get(":pk").cloned().unwrap_or_else(|| json!({ "S": BEGIN }));
    let next = match &asked[START] {
        Value::Null => json!({ "pk": pk, "sk": { "S": BEGIN } }),
        start => start.clone(),
    };
    respond(200, &json!({ "Items": [], "Count": 0, "ScannedCount": 0, "LastEvaluatedKey": next }))
}

/// A request that continues from an empty first page is sent on as one for the first page.
pub(super) fn from_the_start(request: HttpRequest) -> HttpRequest {
    if !["Query", "Scan"].iter().any(|name| request::operation(&request) == *name) {
        return request;
    }
    let mut asked = parsed(request::body(&request));
    if asked[START]["sk"]["S"] != BEGIN {
        return request;
    }
    if let Some(asked) = asked.as_object_mut() {
        asked.remove(START);
    }
    with_body(request, &asked)
}

/// A batch without the second half of its keys, and these keys by table.
pub(super) fn without_half(request: HttpRequest) -> (HttpRequest, Value) {
    let mut asked = parsed(request::body(&request));
    let mut left = json!({});
    for (table, of_table) in asked[TABLES].as_object_mut().into_iter().flatten() {
        let Some(keys) = of_table["Keys"].as_array_mut() else { continue };
        let rest = keys.split_off(keys.len().div_ceil(2));
        if !rest.is_empty() {
            left[table] = of_table.clone();
            left[table]["Keys"] = Value::Array(rest);
        }
    }
    (with_body(request, &asked), left)
}

/// The answer to half a batch, as an answer to the whole.
pub(super) fn with_unprocessed(mut answer: HttpResponse, left: Value) -> HttpResponse {
    let mut told = parsed(answer.body().bytes().unwrap_or_default());
    told["UnprocessedKeys"] = left;
    let headers = answer.headers_mut();
    for checked in ["content-length", "x-amz-crc32"] {
        headers.remove(checked);
    }
    *answer.body_mut() = SdkBody::from(told.to_string());
    answer
}

fn with_body(mut request: HttpRequest, body: &Value) -> HttpRequest {
    let body = body.to_string();
    request.headers_mut().insert("content-length", body.len().to_string());
    *request.body_mut() = SdkBody::from(body);
    request
}

fn parsed(body: &[u8]) -> Value {
    serde_json::from_slice(body).unwrap_or_default()
}
