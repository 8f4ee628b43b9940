//! A test fixture: a registry with authentication and the web UI, a clock that only the test advances, and a client
//! that keeps cookies.

use aws_smithy_async::time::{SharedTimeSource, TimeSource};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use registrar_access::{AuthMethod, Grant, Principal, Role};
use registrar_harness::{InMemory, TestTable, instant_runtime};
use registrar_http::{HttpService, Peer, ServedPages, ServerSettings, SigningKey, service};
use registrar_store::Runtime;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

pub(crate) const HOST: &str = "registry.example";
pub(crate) const ORIGIN: &str = "https://registry.example";
pub(crate) const START: u64 = 1_800_000_000;
pub(crate) const NONE: Value = Value::Null;

/// A number that a test changes: the seconds since the start, or the generation of the signing key.
#[derive(Clone, Debug, Default)]
pub(crate) struct Dial(Arc<AtomicU64>);

impl Dial {
    pub(crate) fn turn(&self, steps: u64) {
        self.0.fetch_add(steps, Relaxed);
    }
}

impl TimeSource for Dial {
    fn now(&self) -> SystemTime {
        UNIX_EPOCH + Duration::from_secs(START + self.0.load(Relaxed))
    }
}

impl SigningKey for Dial {
    fn read(&self) -> BoxFuture<'_, Result<Arc<[u8]>, String>> {
        Box::pin(async { Ok(self.0.load(Relaxed).to_be_bytes().repeat(4).into()) })
    }
}

#[derive(Clone)]
pub(crate) struct Site {
    pub(crate) at: InMemory,
    pub(crate) service: HttpService,
    pub(crate) clock: Dial,
    pub(crate) signing_key: Dial,
}

impl Site {
    pub(crate) async fn new(table: TestTable) -> Self {
        let clock = Dial::default();
        let at = table.registry(Runtime { clock: SharedTimeSource::new(clock.clone()), ..instant_runtime(1) }).await;
        let service =
            service(at.registry_with(registrar_registry::Settings::default()), registrar_http::HttpOptions::default());
        Self { at, service, clock, signing_key: Dial::default() }.beside(&[])
    }

    /// Another process over the same table. `variables` have no `REGISTRAR_` in front.
    pub(crate) fn beside(&self, variables: &[(&str, &str)]) -> Self {
        self.adjusted(variables, |_| {})
    }

    pub(crate) fn adjusted(&self, variables: &[(&str, &str)], adjust: impl FnOnce(&mut ServerSettings)) -> Self {
        let all = || variables.iter().chain(&[("ACCESS", "keys")]);
        let value = |name: &str| all().find(|(own, _)| name.strip_prefix("REGISTRAR_") == Some(own));
        let mut settings = ServerSettings::from_environment(|name| Some(value(name)?.1.to_owned())).unwrap();
        let signing_key = Arc::new(self.signing_key.clone());
        settings.http.pages.served =
            Some(ServedPages { pages: registrar_pages::PAGES, signing_key, are_alone: false, has_tls: false });
        adjust(&mut settings);
        Self { service: service(self.at.registry_with(settings.registry), settings.http), ..self.clone() }
    }

    /// A call of the API by the owner of the data. `line` is a method and a path.
    pub(crate) async fn api(&self, line: &str, body: Value) -> Response<Value> {
        let mut owner = Principal::new(AuthMethod::Owner, "test").unwrap();
        owner.grants.push(Grant::everywhere(Role::Administrator));
        let mut request = request(line, &[], if body.is_null() { String::new() } else { body.to_string() });
        request.extensions_mut().insert(Peer { principal: Some(owner), ..Peer::default() });
        Box::pin(self.service.respond(request)).await.map(|body| serde_json::from_slice(&body).unwrap_or_default())
    }

    pub(crate) async fn done(&self, line: &str, body: Value) -> Value {
        let answer = self.api(line, body).await;
        assert!(answer.status().is_success(), "{line}: {}", answer.body());
        answer.into_body()
    }

    /// Registers a record with one field of a type.
    pub(crate) async fn register(&self, subject: &str, of: &str) {
        self.done(&format!("POST /subjects/{}/versions", escaped(subject)), json!({"schema": record(of)})).await;
    }

    /// A key of the principal `key:ann`.
    pub(crate) async fn key(&self, roles: &[&str]) -> String {
        let key = self.done("POST /x/keys", json!({"principal": "ann", "roles": roles})).await;
        key["key"].as_str().unwrap().to_owned()
    }

    pub(crate) fn stranger(&self) -> Browser {
        Browser { service: self.service.clone(), cookies: BTreeMap::new(), token: String::new() }
    }

    pub(crate) async fn with_key(&self, key: &str) -> Browser {
        let mut browser = self.stranger();
        browser.get("sign-in").await;
        assert_eq!(browser.post("sign-in", &[("secret", key)]).await.status(), 303);
        assert_eq!(browser.get("check").await.status(), 200);
        browser
    }

    pub(crate) async fn signed_in(&self, roles: &[&str]) -> Browser {
        self.with_key(&self.key(roles).await).await
    }
}

pub(crate) fn record(of: &str) -> String {
    json!({"type": "record", "name": "R", "fields": [{"name": "f", "type": of}]}).to_string()
}

pub(crate) fn escaped(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>().replace('+', "%20")
}

pub(crate) fn form(fields: &[(&str, &str)]) -> String {
    form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish()
}

pub(crate) fn request(line: &str, headers: &[(&str, &str)], body: String) -> Request<Bytes> {
    let (method, path) = line.split_once(' ').unwrap();
    let mut request = Request::builder().method(method).uri(path);
    if headers.iter().all(|(name, _)| *name != "host") {
        request = request.header("host", HOST);
    }
    headers.iter().fold(request, |request, (name, value)| request.header(*name, *value)).body(body.into()).unwrap()
}

/// The text between two others.
pub(crate) fn between<'a>(text: &'a str, before: &str, after: &str) -> Option<&'a str> {
    text.split_once(before)?.1.split(after).next()
}

/// The words of a page, without its tags.
pub(crate) fn words(html: &str) -> String {
    let texts = html.split('<').filter_map(|piece| Some(piece.split_once('>')?.1));
    texts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
}

pub(crate) fn header<'a, T>(answer: &'a Response<T>, name: &str) -> &'a str {
    answer.headers().get(name).map_or("", |value| value.to_str().unwrap())
}

/// Keeps cookies and the last token, and ignores how long they last.
#[derive(Clone)]
pub(crate) struct Browser {
    pub(crate) service: HttpService,
    pub(crate) cookies: BTreeMap<String, String>,
    pub(crate) token: String,
}

impl Browser {
    pub(crate) async fn send(&mut self, line: &str, headers: &[(&str, &str)], body: String) -> Response<String> {
        let cookies: Vec<_> = self.cookies.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let request = request(line, &[headers, &[("cookie", &cookies.join("; "))]].concat(), body);
        let answer =
            Box::pin(self.service.respond(request)).await.map(|body| String::from_utf8_lossy(&body).into_owned());
        for cookie in answer.headers().get_all("set-cookie") {
            let (name, value) = cookie.to_str().unwrap().split(';').next().unwrap().split_once('=').unwrap();
            self.cookies.insert(name.to_owned(), value.to_owned());
        }
        if let Some(token) = between(answer.body(), "name=\"token\" value=\"", "\"") {
            token.clone_into(&mut self.token);
        }
        answer
    }

    /// `page` is what follows `/ui/`.
    pub(crate) async fn get(&mut self, page: &str) -> Response<String> {
        self.send(&format!("GET /ui/{page}"), &[], String::new()).await
    }

    pub(crate) async fn post(&mut self, page: &str, fields: &[(&str, &str)]) -> Response<String> {
        let body = form(&[fields, &[("token", &self.token)]].concat());
        self.send(&format!("POST /ui/{page}"), &[("origin", ORIGIN), FORM], body).await
    }

    pub(crate) async fn is_signed_in(&mut self) -> bool {
        self.get("check").await.body().contains("Sign out")
    }
}

pub(crate) const FORM: (&str, &str) = ("content-type", "application/x-www-form-urlencoded");
