//! A test fixture: a registry that requires authentication, with a clock that only the test advances.

use aws_smithy_async::time::{SharedTimeSource, TimeSource};
use bytes::Bytes;
use http::{Request, Response};
use registrar_access::{AuthMethod, Grant, Principal, Role};
use registrar_harness::{InMemory, TestTable, instant_runtime};
use registrar_http::{HttpService, Peer, ServerSettings, service};
use registrar_store::Runtime;
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

pub(crate) const DAY: u64 = 86_400;
pub(crate) const START: u64 = 20_000 * DAY;
pub(crate) const NONE: &Value = &Value::Null;

#[derive(Clone, Debug, Default)]
struct Clock(Arc<AtomicU64>);

impl TimeSource for Clock {
    fn now(&self) -> SystemTime {
        UNIX_EPOCH + Duration::from_secs(START + self.0.load(Relaxed))
    }
}

#[derive(Clone)]
pub(crate) struct Closed {
    pub(crate) at: InMemory,
    pub(crate) service: HttpService,
    pub(crate) admin: String,
    clock: Clock,
}

/// `variables` have no `REGISTRAR_` in front.
fn process(at: &InMemory, variables: &[(&str, &str)]) -> HttpService {
    let value = |name: &str| {
        variables.iter().chain(&[("ACCESS", "keys")]).find(|(own, _)| name.strip_prefix("REGISTRAR_") == Some(own))
    };
    let settings = ServerSettings::from_environment(|name| value(name).map(|(_, value)| (*value).to_owned())).unwrap();
    service(at.registry_with(settings.registry), settings.http)
}

/// `line` is a method and a path.
pub(crate) fn request(line: &str, headers: &[(&str, &str)], body: &Value, peer: Peer) -> Request<Bytes> {
    let (method, path) = line.split_once(' ').unwrap();
    let request = Request::builder().method(method).uri(path).extension(peer);
    let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    request.body(if body.is_null() { Bytes::new() } else { body.to_string().into() }).unwrap()
}

/// A record with one field of a type.
pub(crate) fn record(name: &str, of: &str) -> Value {
    json!({"schema": json!({"type": "record", "name": name, "fields": [{"name": "f", "type": of}]}).to_string()})
}

/// A record whose field has the type of the first version of a subject.
pub(crate) fn referring(name: &str, of: &str, subject: &str) -> Value {
    json!({"schema": record(name, of)["schema"], "references": [{"name": of, "subject": subject, "version": 1}]})
}

impl Closed {
    pub(crate) async fn new(table: TestTable) -> Self {
        let clock = Clock::default();
        let at = table.registry(Runtime { clock: SharedTimeSource::new(clock.clone()), ..instant_runtime(1) }).await;
        let closed = Self { service: process(&at, &[]), at, admin: String::new(), clock };
        let mut owner = Principal::new(AuthMethod::Owner, "test").unwrap();
        owner.grants.push(Grant::everywhere(Role::Administrator));
        let body = json!({"principal": "admin", "roles": ["administrator"]});
        let first =
            closed.send(request("POST /x/keys", &[], &body, Peer { principal: Some(owner), ..Peer::default() })).await;
        Self { admin: first.body()["key"].as_str().unwrap().to_owned(), ..closed }
    }

    /// Another process over the same table.
    pub(crate) fn beside(&self, variables: &[(&str, &str)]) -> Self {
        Self { service: process(&self.at, variables), ..self.clone() }
    }

    pub(crate) fn wait(&self, seconds: u64) {
        self.clock.0.fetch_add(seconds, Relaxed);
    }

    pub(crate) async fn send(&self, request: Request<Bytes>) -> Response<Value> {
        Box::pin(self.service.respond(request)).await.map(|body| serde_json::from_slice(&body).unwrap_or_default())
    }

    /// An empty key is none.
    pub(crate) async fn ask(&self, key: &str, line: &str, body: &Value) -> Response<Value> {
        let headers = Vec::from_iter((!key.is_empty()).then_some(("x-api-key", key)));
        self.send(request(line, &headers, body, Peer::default())).await
    }

    pub(crate) async fn status(&self, key: &str, line: &str) -> u16 {
        self.ask(key, line, NONE).await.status().as_u16()
    }

    /// A call of the administrator that has to succeed.
    pub(crate) async fn done(&self, line: &str, body: &Value) -> Value {
        let answer = self.ask(&self.admin, line, body).await;
        assert!(answer.status().is_success(), "{line}: {}", answer.body());
        answer.into_body()
    }

    pub(crate) async fn register(&self, subject: &str, schema: &Value) -> Value {
        self.done(&format!("POST /subjects/{subject}/versions"), schema).await
    }

    /// A key of the principal `key:ann`.
    pub(crate) async fn key(&self, roles: &[&str]) -> String {
        self.done("POST /x/keys", &json!({"principal": "ann", "roles": roles})).await["key"]
            .as_str()
            .unwrap()
            .to_owned()
    }

    /// All pages of a list.
    pub(crate) async fn pages(&self, key: &str, target: &str) -> Vec<Vec<Value>> {
        let (mut pages, mut next) = (Vec::new(), Some(target.to_owned()));
        while let Some(target) = next {
            let answer = self.ask(key, &format!("GET {target}"), NONE).await;
            pages.push(answer.body().as_array().unwrap_or_else(|| panic!("{target}: {}", answer.body())).clone());
            next = next_query(&answer).map(|query| format!("{}{query}", target.split('?').next().unwrap()));
        }
        pages
    }
}

pub(crate) fn next_query(answer: &Response<Value>) -> Option<&str> {
    answer.headers().get("link")?.to_str().ok()?.split(['<', '>']).nth(1)
}
