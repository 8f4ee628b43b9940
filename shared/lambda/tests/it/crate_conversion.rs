//! Shows each reason for not using the conversion of `lambda_http`. If an update of the crate makes a test fail, that
//! reason has ended: revise `docs/internals/dependencies.md#lambda_http`.

use lambda_http::{Request, RequestExt};
use serde_json::{Value, json};

fn rest_event() -> Value {
    json!({"httpMethod": "GET", "path": "/subjects", "headers": {"Host": "registry.example.com"},
        "requestContext": {"httpMethod": "GET", "stage": "prod"}})
}

fn convert(event: &Value) -> serde_json::Result<Request> {
    lambda_http::request::from_str(&event.to_string())
}

/// Returns whether the conversion panics. An error does not count.
fn panics(event: &Value) -> bool {
    let text = event.to_string();
    std::panic::catch_unwind(|| lambda_http::request::from_str(&text).is_ok()).is_err()
}

#[test]
fn an_http_api_cannot_be_told_from_a_rest_api() {
    let mut event = rest_event();
    let rest = convert(&event).unwrap();
    event["version"] = json!("1.0");
    let http_api = convert(&event).unwrap();
    assert_eq!(http_api.uri(), rest.uri());
    assert_eq!(http_api.headers(), rest.headers());
    assert_eq!(json!(http_api.request_context()), json!(rest.request_context()));
    // These are the raw path, the query, the path parameters, the stage variables and the context. A sixth could hold
    // the version.
    assert_eq!(http_api.extensions().len(), 5);
}

#[test]
fn only_the_last_of_two_credentials_is_kept() {
    let mut event = rest_event();
    event["multiValueHeaders"] = json!({"Authorization": ["first", "second"]});
    // A REST API repeats the last value in the single form.
    event["headers"]["Authorization"] = json!("second");
    let request = convert(&event).unwrap();
    assert_eq!(request.headers().get_all("authorization").iter().collect::<Vec<_>>(), ["second"]);
}

#[test]
fn the_client_certificate_of_a_rest_api_is_dropped() {
    let mut event = rest_event();
    event["requestContext"]["identity"] = json!({"sourceIp": "203.0.113.7", "clientCert": {"subjectDN": "CN=orders"}});
    let request = convert(&event).unwrap();
    let context = json!(request.request_context());
    assert_eq!(context["identity"]["sourceIp"], "203.0.113.7");
    assert!(!context.to_string().contains("CN=orders"), "{context}");
}

#[test]
fn a_host_that_makes_no_uri_causes_a_panic() {
    let mut event = rest_event();
    assert!(convert(&event).is_ok());
    event["headers"]["Host"] = json!("a b");
    assert!(panics(&event));
}

#[test]
fn a_query_that_makes_no_uri_causes_a_panic() {
    let mut event = json!({"version": "2.0", "rawPath": "/subjects", "rawQueryString": "subjectPrefix=a%20b",
        "requestContext": {"domainName": "localhost", "http": {"method": "GET"}}});
    assert!(convert(&event).is_ok());
    event["rawQueryString"] = json!("subjectPrefix=a b");
    assert!(panics(&event));
}

#[test]
fn invalid_base64_causes_a_panic() {
    let mut event = rest_event();
    event["body"] = json!("not base64!");
    assert!(convert(&event).is_ok());
    event["isBase64Encoded"] = json!(true);
    assert!(panics(&event));
}

#[test]
fn the_raw_path_has_no_stage_and_keeps_its_dots() {
    let mut event = rest_event();
    event["path"] = json!("/subjects/../versions");
    assert_eq!(convert(&event).unwrap().raw_http_path(), "/subjects/../versions");
}
