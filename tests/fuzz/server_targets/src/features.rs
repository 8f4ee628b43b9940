//! Pages, messages, content rules and search terms, each over a registry that has the schemas of the input.
//!
//! A schema is a part of the input. Its first byte names the language: `J` for JSON Schema, `P` for Protobuf, any other for Avro.

use std::borrow::Cow;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::header::{CONTENT_TYPE, HOST};
use http::{Method, Request, StatusCode, Uri};
use registrar_harness::InMemory;
use registrar_http::{HttpOptions, HttpService, ServedPages, SigningKey, service};
use registrar_registry::{Registry, Settings};
use serde_json::{Value, json};

use crate::answer::{Answer, ask};
use crate::bodies::empty_table;
use crate::{block_on, parts};

const MAX_PAGE_BYTES: usize = 6_000_000;
const PAGES: [&str; 9] = [
    "version?subject=s",
    "version?subject=s&view=text",
    "version?subject=s&view=stored",
    "version?subject=s&view=references",
    "version?subject=s&view=example",
    "difference?subject=s",
    "check?subject=s&from=1",
    "subject?subject=s",
    "lookup?q=1",
];

/// Two schemas, and the address of one more page below `/ui/`.
///
/// # Panics
/// If a page fails, is too long, or has markup of the input.
pub fn pages(data: &[u8]) {
    let ([old, new, address], server) = (texts(data), Server::new(data));
    server.send(Method::PUT, "/config", &json!({"compatibility": "NONE"}));
    server.register(&old);
    server.register(&new);
    let check = format!("check?subject=s&language={}&schema={}", language(&new), escaped(text_of(&new)));
    for page in PAGES.into_iter().chain([&*check, &*address]) {
        let Ok(uri) = Uri::try_from(format!("/ui/{page}")) else { continue };
        let Ok(request) = Request::get(uri).header(HOST, "localhost").body(Bytes::new()) else { continue };
        let response = block_on(server.service.respond(request));
        let text = String::from_utf8_lossy(response.body());
        assert!(!response.status().is_server_error(), "{page}: {text}");
        assert!(text.len() <= MAX_PAGE_BYTES && !text.contains("This page would have more than"), "{page} is too long");
        let is_html =
            response.headers().get(CONTENT_TYPE).is_some_and(|media| media.as_bytes().starts_with(b"text/html"));
        assert!(!is_html || !text.contains("<x-"), "{page}: {text}");
    }
}

/// A schema, a value as JSON, and the bytes of a message without its prefix.
///
/// # Panics
/// If a route fails, or what it has encoded cannot be decoded.
pub fn messages(data: &[u8]) {
    let ([schema, value, _], server) = (texts(data), Server::new(data));
    server.register(&schema);
    let payload = STANDARD.encode(parts(data).nth(2).unwrap_or_default());
    server.send(Method::POST, "/x/decode", &json!({"id": 1, "bare": true, "message": payload}));
    server.send(Method::POST, "/x/infer", &json!({"table": value}));
    let Ok(value) = serde_json::from_str::<Value>(&value) else { return };
    server.send(Method::POST, "/x/infer", &json!({"schemaType": language(&schema), "samples": [value]}));
    let encoded = server.send(Method::POST, "/x/encode", &json!({"id": 1, "value": value}));
    if encoded.status == StatusCode::OK {
        let decoded = server.send(Method::POST, "/x/decode", &json!({"message": encoded.json()["message"]}));
        assert_eq!(decoded.status, StatusCode::OK, "{encoded:?} is not decoded: {decoded:?}");
    }
}

/// The type of a content rule, its `config`, and a schema.
///
/// # Panics
/// If a route fails, or the dry run does not foretell the registration.
pub fn content_rules(data: &[u8]) {
    let ([rule_type, config, schema], server) = (texts(data), Server::new(data));
    server.send(
        Method::POST,
        "/config/validation/rules",
        &json!({"name": "r", "rule_type": rule_type, "config": config}),
    );
    let foretold = server.send(Method::POST, "/subjects/s/validate", &registration(&schema));
    let registered = server.register(&schema);
    assert_eq!(foretold.json()["is_valid"] == true, registered.status == StatusCode::OK, "{foretold:?} {registered:?}");
}

/// Search terms, and a schema.
///
/// # Panics
/// If the search fails, or finds something else when it is repeated over all versions of a subject that has only one.
pub fn search(data: &[u8]) {
    let ([terms, schema, _], server) = (texts(data), Server::new(data));
    server.register(&schema);
    let target = format!("/search?q={}", escaped(&terms));
    let [latest, all] =
        ["true", "false"].map(|only| server.send(Method::GET, &format!("{target}&latestOnly={only}"), &Value::Null));
    assert_eq!((latest.status, latest.body), (all.status, all.body), "{terms}");
}

fn texts(data: &[u8]) -> [Cow<'_, str>; 3] {
    let mut parts = parts(data);
    [(); 3].map(|()| String::from_utf8_lossy(parts.next().unwrap_or_default()))
}

fn language(schema: &str) -> &'static str {
    match schema.chars().next() {
        Some('J') => "JSON",
        Some('P') => "PROTOBUF",
        _ => "AVRO",
    }
}

fn text_of(schema: &str) -> &str {
    schema.get(1..).unwrap_or_default()
}

fn registration(schema: &str) -> Value {
    json!({"schemaType": language(schema), "schema": text_of(schema)})
}

fn escaped(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}

#[derive(Debug)]
struct FixedKey;

impl SigningKey for FixedKey {
    fn read(&self) -> BoxFuture<'_, Result<Arc<[u8]>, String>> {
        Box::pin(async { Ok([7; 32].into()) })
    }
}

/// An open registry with pages and codecs, over a table of its own.
struct Server {
    service: HttpService,
    _table: InMemory,
}

impl Server {
    fn new(input: &[u8]) -> Self {
        let mut options = HttpOptions { codecs: registrar_http_codecs::ON, ..HttpOptions::default() };
        let (pages, signing_key) = (registrar_pages::PAGES, Arc::new(FixedKey));
        options.pages.served = Some(ServedPages { pages, signing_key, are_alone: false, has_tls: false });
        let table = empty_table(input);
        Self { service: service(Registry::new(table.store.clone(), Settings::default()), options), _table: table }
    }

    fn register(&self, schema: &str) -> Answer {
        self.send(Method::POST, "/subjects/s/versions", &registration(schema))
    }

    /// A target that is too long for an address is sent as the root.
    fn send(&self, method: Method, target: &str, body: &Value) -> Answer {
        let mut request = Request::new(if body.is_null() { Bytes::new() } else { body.to_string().into() });
        (*request.method_mut(), *request.uri_mut()) = (method, Uri::try_from(target).unwrap_or_default());
        ask(&self.service, request)
    }
}
