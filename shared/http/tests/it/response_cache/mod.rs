//! Tests of the response cache: its cost, its invalidation, and its behaviour when the table fails. The tests of its
//! races are in `tests/protocol/races`.

#![expect(clippy::unwrap_used, clippy::print_stdout, reason = "a test fails by panicking, and prints its figures")]

mod budget;
mod capacity;
mod responses;
mod shared_read;
mod staleness;

use bytes::Bytes;
use http::{Request, Response, request};
use registrar_harness::{Clock, InMemory, TestKey, TestTable};
use registrar_http::{AccessMode, AuthOptions, HttpOptions, HttpService, ResponseCacheOptions, service};
use registrar_registry::{Registry, Settings};
use registrar_store::{SETTLING, Store};

const OWNER: TestKey = TestKey::new(1, 1);
/// May do everything with the subject `s`, and nothing with others.
const CLIENT: TestKey = TestKey::new(2, 2);

const BY_ID: &str = "GET /schemas/ids/1";
const LATEST: &str = "GET /subjects/s/versions/latest";
const REGISTER: &str = r#"POST /subjects/s/versions {"schema":"\"int\""}"#;
const REGISTER_NEXT: &str = r#"POST /subjects/s/versions {"schema":"\"long\""}"#;
const LOOKUP: &str = r#"POST /subjects/s {"schema":"\"int\""}"#;
const CHECK: &str = r#"POST /compatibility/subjects/s/versions/latest {"schema":"\"long\""}"#;

/// A table with one version, a process that caches responses, and one that keeps none. The calls of both are metered.
struct Scene {
    at: InMemory,
    clock: Clock,
    keeper: HttpService,
    plain: HttpService,
}

fn options() -> HttpOptions {
    let auth = AuthOptions { mode: Some(AccessMode::Keys), ..AuthOptions::default() };
    HttpOptions {
        auth,
        response_cache: ResponseCacheOptions { bytes: 1 << 20, ..ResponseCacheOptions::default() },
        ..HttpOptions::default()
    }
}

fn process(store: Store, options: HttpOptions) -> HttpService {
    service(Registry::new(store, Settings::default()), options)
}

impl Scene {
    async fn new(table: TestTable, options: HttpOptions) -> Self {
        let clock = Clock::default();
        Self::over(table.registry(clock.runtime(1)).await, clock, options).await
    }

    async fn over(at: InMemory, clock: Clock, options: HttpOptions) -> Self {
        at.registry.create_key(&OWNER.item(&["administrator"])).await.unwrap();
        at.registry.create_key(&CLIENT.item(&["developer=s"])).await.unwrap();
        let plain = process(
            at.store.clone(),
            HttpOptions { response_cache: ResponseCacheOptions::default(), ..self::options() },
        );
        let scene = Self { keeper: process(at.store.clone(), options), plain, at, clock };
        scene.change(REGISTER).await;
        scene
    }

    /// A change by the other process.
    async fn change(&self, line: &str) -> Response<Bytes> {
        let answer = send(&self.plain, request(OWNER, line)).await;
        assert!(answer.status().is_success(), "{line}: {answer:?}");
        answer
    }

    async fn ask(&self, line: &str) -> Response<Bytes> {
        send(&self.keeper, request(CLIENT, line)).await
    }

    /// Asks until the response is cached, if it can be.
    async fn warm(&self, line: &str) -> Response<Bytes> {
        self.ask(line).await;
        self.clock.advance(SETTLING);
        self.ask(line).await
    }

    /// The response and the number of calls that it took.
    async fn counted(&self, line: &str) -> (Response<Bytes>, usize) {
        self.at.meter.take();
        (self.ask(line).await, self.at.meter.take().total_calls())
    }
}

/// Reads `METHOD PATH BODY`.
fn request(key: TestKey, line: &str) -> (request::Builder, Bytes) {
    let mut words = line.splitn(3, ' ');
    let request = Request::builder().method(words.next().unwrap()).uri(words.next().unwrap());
    let request = request.header("x-api-key", key.header()).header("x-request-id", "the same");
    (request, words.next().unwrap_or_default().to_owned().into())
}

async fn send(process: &HttpService, (request, body): (request::Builder, Bytes)) -> Response<Bytes> {
    Box::pin(process.respond(request.body(body).unwrap())).await
}

fn assert_same(got: &Response<Bytes>, right: &Response<Bytes>, what: &str) {
    assert_eq!((got.status(), got.headers(), got.body()), (right.status(), right.headers(), right.body()), "{what}");
}
