//! Parses a Lambda event from API Gateway, a function URL or a load balancer: which of them sent it, and the parts of
//! its HTTP request.
//!
//! The types of `lambda_http` read an event. Null members and headers that HTTP does not allow are left out first,
//! since either would fail the whole event. Three members are read beside the types, which do not keep them as sent
//! ([`Beside`]).

use crate::credential_headers;
use http::header::COOKIE;
use http::{HeaderMap, HeaderName, HeaderValue, Method};
use lambda_http::aws_lambda_events::alb::AlbTargetGroupRequest;
use lambda_http::aws_lambda_events::apigw::{ApiGatewayProxyRequest, ApiGatewayV2httpRequest};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::fmt;

/// Why an invocation fails, such as for an event that is no HTTP request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error(pub(crate) String);

impl Error {
    pub(crate) fn not_http(why: impl fmt::Display) -> Self {
        Self(format!("not an HTTP event: {why}"))
    }

    /// Returns the error for an event that cannot be parsed. It omits the parser's message, which may quote a secret.
    fn unreadable(_: serde_json::Error) -> Self {
        Self::not_http("a member is missing or has another type")
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Error {}

/// The service that received the client's request and sent the event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EventSource {
    /// A REST API of API Gateway, which passes the path as it was sent, but decodes the query.
    Rest,
    /// A Lambda function URL, or `cargo lambda watch`. Both pass the path and the query as they were sent.
    FunctionUrl,
    /// An application load balancer, which passes the path and the query still percent-encoded.
    Alb,
    /// An HTTP API of API Gateway, in payload format 1.0 or 2.0. It decodes the path.
    HttpApi,
}

/// The parts of an event that make a request, whatever its source.
#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) source: EventSource,
    pub(crate) method: Method,
    /// The path as the client sent it, except that an HTTP API of API Gateway, or `sam local`, has decoded it.
    pub(crate) path: Option<String>,
    pub(crate) stage: Option<String>,
    pub(crate) query: Query,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Option<String>,
    /// Whether `body` is base64.
    pub(crate) is_base64: bool,
    /// The `requestContext`, in which the source describes the caller.
    pub(crate) context: Value,
}

/// The query of an HTTP request, in the form in which its Lambda event has it.
#[derive(Debug)]
pub(crate) enum Query {
    /// The query string as the client sent it.
    Raw(String),
    /// The parameters, sorted by name. Several values of one name keep their order.
    Parameters(Vec<(String, String)>),
}

type Single = BTreeMap<String, Option<String>>;
type Multi = BTreeMap<String, Option<Vec<String>>>;

/// The members of an event that are parsed here instead of by `lambda_http`. That crate drops `version`, which tells an
/// HTTP API's event of format 1.0 from a REST API's. Its map of query parameters forgets the order of names, takes no
/// null and panics on an empty list.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Beside {
    version: Option<String>,
    query_string_parameters: Option<Single>,
    multi_value_query_string_parameters: Option<Multi>,
}

impl Event {
    /// Parses the JSON of a Lambda event from any of the HTTP sources. Null members and invalid headers do not fail it.
    pub(crate) fn read(mut event: Value) -> Result<Self, Error> {
        let beside = Beside::deserialize(&event).map_err(Error::unreadable)?;
        // The body may have megabytes, so it is moved and not copied.
        let body = event.get_mut("body").map(Value::take).unwrap_or_default();
        let credentials = credential_headers::take(&mut event);
        let mut event = acceptable(event);
        // `LambdaRequest` would write the event as text again, and parse that once for each source until one fits.
        let has = |member| event["requestContext"].get(member).is_some();
        let read = if has("elb") {
            Deserialize::deserialize(&event).map(|event| Self::load_balancer(event, beside))
        } else if has("http") {
            Deserialize::deserialize(&event).map(|event| Self::format_2(event, beside.version.as_deref()))
        } else {
            Deserialize::deserialize(&event).map(|event| Self::proxy(event, beside))
        };
        let mut read = read.map_err(Error::unreadable)?;
        read.headers.extend(credentials);
        read.body = Deserialize::deserialize(body).map_err(Error::unreadable)?;
        read.context = event.get_mut("requestContext").map(Value::take).unwrap_or_default();
        Ok(read)
    }

    /// Converts a proxy event of API Gateway. It comes from an HTTP API if it has a `version`, else from a REST API.
    fn proxy(event: ApiGatewayProxyRequest, beside: Beside) -> Self {
        Self {
            source: if beside.version.is_some() { EventSource::HttpApi } else { EventSource::Rest },
            method: event.http_method,
            path: event.path,
            stage: event.request_context.stage,
            query: beside.parameters(),
            headers: headers(event.multi_value_headers, event.headers),
            body: None,
            context: Value::Null,
            is_base64: event.is_base64_encoded,
        }
    }

    /// Converts an event of payload format 2.0. A function URL shares this format with an HTTP API, and is recognized
    /// by its domain (lambda-events.md §3).
    fn format_2(mut event: ApiGatewayV2httpRequest, version: Option<&str>) -> Self {
        let domain = event.request_context.domain_name.unwrap_or_default();
        // This format has the cookies apart from the headers.
        let cookies = event.cookies.iter().flatten().filter_map(|cookie| HeaderValue::try_from(cookie).ok());
        event.headers.extend(cookies.map(|cookie| (COOKIE, cookie)));
        let is_function_url = domain.contains(".lambda-url.") || domain == "localhost";
        Self {
            source: if version == Some("2.0") && is_function_url {
                EventSource::FunctionUrl
            } else {
                EventSource::HttpApi
            },
            method: event.request_context.http.method,
            path: event.raw_path,
            stage: event.request_context.stage,
            query: Query::Raw(event.raw_query_string.unwrap_or_default()),
            headers: event.headers,
            body: None,
            context: Value::Null,
            is_base64: event.is_base64_encoded,
        }
    }

    fn load_balancer(event: AlbTargetGroupRequest, beside: Beside) -> Self {
        Self {
            source: EventSource::Alb,
            method: event.http_method,
            path: event.path,
            stage: None,
            query: beside.parameters(),
            headers: headers(event.multi_value_headers, event.headers),
            body: None,
            context: Value::Null,
            is_base64: event.is_base64_encoded,
        }
    }
}

impl Beside {
    /// Returns the query parameters from the event's multi-value form, which has all values. If that form is switched
    /// off, it uses the single form, which has only the last value of each name.
    fn parameters(self) -> Query {
        let Some(multi) = self.multi_value_query_string_parameters else {
            let single = self.query_string_parameters.into_iter().flatten();
            return Query::Parameters(single.filter_map(|(name, value)| Some((name, value?))).collect());
        };
        let values = |(name, values): (String, Option<Vec<String>>)| {
            values.into_iter().flatten().map(move |value| (name.clone(), value))
        };
        Query::Parameters(multi.into_iter().flat_map(values).collect())
    }
}

/// Chooses between an event's two sets of headers: the multi-value one, which has all values, or the single-value one
/// if the other is empty.
fn headers(multi: HeaderMap, single: HeaderMap) -> HeaderMap {
    if multi.is_empty() { single } else { multi }
}

/// Returns the event in a form that the types of `lambda_http` can parse: without null members, invalid headers and the
/// maps of query parameters.
fn acceptable(mut event: Value) -> Value {
    drop_nulls(&mut event);
    let Some(members) = event.as_object_mut() else { return event };
    members.remove("queryStringParameters");
    members.remove("multiValueQueryStringParameters");
    for name in ["headers", "multiValueHeaders"] {
        if let Some(Value::Object(headers)) = members.get_mut(name) {
            keep_allowed(headers);
        }
    }
    repeat_method(members);
    event
}

/// Removes null members from nested objects, because the types of `lambda_http` accept a missing member instead.
fn drop_nulls(value: &mut Value) {
    let Value::Object(members) = value else { return };
    members.retain(|_, member| !member.is_null());
    members.values_mut().for_each(drop_nulls);
}

/// Leaves out headers and values that HTTP does not allow.
fn keep_allowed(headers: &mut Map<String, Value>) {
    let is_allowed = |value: &Value| value.as_str().is_none_or(|text| HeaderValue::from_str(text).is_ok());
    headers.retain(|name, value| HeaderName::from_bytes(name.as_bytes()).is_ok() && is_allowed(value));
    for value in headers.values_mut() {
        if let Value::Array(values) = value {
            values.retain(is_allowed);
        }
    }
}

/// Copies `httpMethod` into the `requestContext` of a REST API's event if it is missing there, because `lambda_http`
/// requires it. A real event has it, but one that was made by hand may not.
fn repeat_method(event: &mut Map<String, Value>) {
    let Some(method) = event.get("httpMethod").cloned() else { return };
    let context = event.entry("requestContext").or_insert_with(|| Value::Object(Map::new()));
    let Some(context) = context.as_object_mut() else { return };
    if !context.contains_key("elb") && !context.contains_key("http") {
        context.entry("httpMethod").or_insert(method);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lambda_http::request::LambdaRequest;
    use serde_json::json;

    /// Checks that `lambda_http` refuses these events unless [`acceptable`] has cleaned them.
    #[test]
    fn the_types_refuse_what_is_made_acceptable() {
        let proxy = json!({"httpMethod": "GET", "path": "/", "requestContext": {"httpMethod": "GET"}});
        let url = json!({"version": "2.0", "rawPath": "/", "requestContext": {
            "domainName": "localhost", "http": {"method": "GET"}}});
        for (event, member, value) in [
            (&proxy, "headers", json!({"a b": "c"})),
            (&proxy, "headers", json!({"a": "b\u{0}"})),
            (&proxy, "headers", json!({"a": null})),
            (&proxy, "multiValueHeaders", json!({"a": ["\u{0}"], "b": null})),
            (&proxy, "queryStringParameters", json!({"a": null})),
            (&proxy, "requestContext", json!({})),
            (&proxy, "requestContext", json!({"httpMethod": "GET", "identity": null})),
            (&url, "isBase64Encoded", json!(null)),
            (&url, "queryStringParameters", json!({"a": null})),
        ] {
            let mut event = event.clone();
            event[member] = value;
            assert!(LambdaRequest::deserialize(&event).is_err(), "{event}");
            let read = Event::read(event.clone()).unwrap();
            assert_eq!((read.method, read.path.as_deref()), (Method::GET, Some("/")), "{event}");
            assert!(read.headers.is_empty(), "{event}");
        }
    }
}
