//! The router: from method, target and headers to a route, over a table in which nothing is found.

use bytes::Bytes;
use http::header::{CACHE_CONTROL, CONTENT_LENGTH};
use http::{HeaderName, HeaderValue, Method, Request, Uri};
use registrar_http::audit::AuditOptions;
use registrar_http::{HttpOptions, HttpService, ServerSettings, service};
use registrar_lambda::{EventConfig, handle};
use registrar_registry::{Registry, Settings};
use serde_json::Value;

use crate::answer::{Answer, ask};
use crate::nothing::{Call, Nothing};
use crate::spelling::RequestTarget;
use crate::{block_on, parts};

const BASE: &str = "/a%2Fb/c";

struct Server {
    table: Nothing,
    plain: HttpService,
    based: HttpService,
    closed: HttpService,
}

impl Server {
    fn new() -> Self {
        let table = Nothing::default();
        let registry = Registry::new(table.store(), Settings::default());
        // The keys of audit events differ from request to request.
        let plain =
            HttpOptions { audit: AuditOptions { days: 0, ..AuditOptions::default() }, ..HttpOptions::default() };
        let based = HttpOptions { base_path: BASE.to_owned(), ..plain.clone() };
        let closed = service(registry.clone(), closed());
        Self { closed, plain: service(registry.clone(), plain), based: service(registry, based), table }
    }
}

/// Nobody has the private key of this issuer.
fn closed() -> HttpOptions {
    let issuers = r#"[{"name": "a", "issuer": "a", "audience": "a",
        "jwks": {"keys": [{"kty": "OKP", "crv": "Ed25519", "x": "Vl7m9ZDIeWjuItz1ToZiD6qd2pmiCNq3kprZ0Gr2Wdo"}]}}]"#;
    let variable = |name: &str| match name {
        "REGISTRAR_ACCESS" => Some("keys".to_owned()),
        "REGISTRAR_ISSUERS" => Some(issuers.to_owned()),
        _ => None,
    };
    ServerSettings::from_environment(variable).unwrap_or_else(|error| panic!("{error}")).http
}

thread_local! {
    static SERVER: Server = Server::new();
}

/// A method, a target, header lines and a body; or the JSON of a Lambda event.
pub fn router(data: &[u8]) {
    SERVER.with(|server| match serde_json::from_slice(data) {
        Ok(event @ Value::Object(_)) => event_of(server, event),
        _ => request_of(server, data),
    });
}

/// Any event is answered, or refused because it is not an HTTP event.
fn event_of(server: &Server, event: Value) {
    let config = EventConfig { base_path: BASE.to_owned(), ..EventConfig::default() };
    if let Ok(answer) = block_on(handle(&server.plain, &config, event)) {
        let Ok(answer) = serde_json::to_value(answer) else { panic!("an answer that is no JSON") };
        let status = answer["statusCode"].as_u64().unwrap_or_default();
        assert!((200..500).contains(&status) || status == 501, "{answer}");
    }
    server.table.take();
}

#[derive(Clone)]
struct Asked {
    method: Method,
    headers: Vec<(HeaderName, HeaderValue)>,
    body: Bytes,
}

fn request_of(server: &Server, data: &[u8]) {
    let mut parts = parts(data);
    let [method, target, headers, body] = [(); 4].map(|()| parts.next().unwrap_or_default());
    let (Ok(method), Ok(uri)) = (Method::from_bytes(method), Uri::try_from(target)) else { return };
    let asked = Asked { method, headers: headers_of(headers), body: Bytes::copy_from_slice(body) };
    is_turned_away(server, &asked, &uri);
    if !uri.path().starts_with('/') || uri.authority().is_some() {
        ask(&server.plain, asked.at(uri));
        return;
    }
    let target = RequestTarget { path: uri.path().to_owned(), query: uri.query().map(str::to_owned) };
    let expected = respond(server, &server.plain, &asked, &target);
    let under_base = RequestTarget { path: format!("{BASE}{}", target.path), query: target.query.clone() };
    same(&expected, &respond(server, &server.based, &asked, &under_base), &under_base);
    for spelling in target.spellings() {
        same(&expected, &respond(server, &server.plain, &asked, &spelling), &spelling);
    }
    if let Some([before, named]) = target.in_a_context() {
        let expected = respond(server, &server.plain, &asked, &named);
        same(&expected, &respond(server, &server.plain, &asked, &before), &before);
    }
    if asked.method == Method::GET {
        let head = Asked { method: Method::HEAD, ..asked };
        same_head(&expected.0, &respond(server, &server.plain, &head, &target).0);
    }
}

/// A closed registry without keys answers nothing but probes, whatever the credentials are.
fn is_turned_away(server: &Server, asked: &Asked, uri: &Uri) {
    let answer = ask(&server.closed, asked.at(uri.clone()));
    let is_probe = asked.method == Method::HEAD || answer.body == r#"{"status":"UP"}"#;
    assert!(answer.status.is_client_error() || is_probe, "{answer:?}");
}

fn headers_of(lines: &[u8]) -> Vec<(HeaderName, HeaderValue)> {
    let lines = lines.split(|&byte| byte == b'\n').filter_map(|line| {
        let at = line.iter().position(|&byte| byte == b':')?;
        let value = line.get(at + 1..)?.trim_ascii();
        Some((HeaderName::from_bytes(&line[..at]).ok()?, HeaderValue::from_bytes(value).ok()?))
    });
    lines.collect()
}

impl Asked {
    fn at(&self, uri: Uri) -> Request<Bytes> {
        let mut request = Request::new(self.body.clone());
        *request.method_mut() = self.method.clone();
        *request.uri_mut() = uri;
        for (name, value) in &self.headers {
            request.headers_mut().append(name, value.clone());
        }
        request
    }
}

fn respond(server: &Server, service: &HttpService, asked: &Asked, target: &RequestTarget) -> (Answer, Vec<Call>) {
    let Ok(uri) = Uri::try_from(target.text()) else { panic!("{target:?} is no target") };
    server.table.take();
    let mut answer = ask(service, asked.at(uri));
    answer.headers.remove("x-request-id");
    // `/ready` reads only once a second. Like the other calls of access, it may not be stored.
    let is_no_store = answer.headers.get(CACHE_CONTROL).is_some_and(|value| value == "no-store");
    (answer, if is_no_store { Vec::new() } else { server.table.take() })
}

/// Another spelling of the target reads the same items and has the same answer.
fn same(expected: &(Answer, Vec<Call>), found: &(Answer, Vec<Call>), spelling: &RequestTarget) {
    assert_eq!(found, expected, "{spelling:?}");
}

fn same_head(get: &Answer, head: &Answer) {
    assert_eq!(head.status, get.status);
    let length = head.headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    assert_eq!(length, Some(get.body.len()), "the length of {get:?}");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_not_there_is_told() {
        router(b"GET\x1e/subjects/a%2Fb/versions/latest?deleted=true\x1eAccept: */*");
        router(b"{\"httpMethod\":\"GET\",\"path\":\"/subjects\"}");
    }
}
