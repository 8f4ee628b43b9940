//! The cost of a row without faults, with schemas of 1 KB, in a process that has read the caller's key before.

use std::sync::Arc;

use registrar_harness::{Clock, TestKey, TestTable, Usage, instant_runtime};
use registrar_http::{HttpOptions, ResponseCacheOptions, service};
use registrar_registry::{Registry, Settings};
use registrar_store::table::{ObservedTable, Operation};
use registrar_store::{SETTLING, Store};
use serde_json::Value;

use crate::events::Events;
use crate::served_table::with_destination;
use crate::{Caller, Row};

const SCHEMA_BYTES: usize = 1_000;
/// A request reads random copies of key and epoch. After this many the cache of the embedded table has them all.
const REQUESTS_FOR_ALL_COPIES: usize = 150;

/// After this many repetitions a process has kept the answer, if it can.
const REPEATS: usize = 4;
/// The key of a team, which may read only the subject `s`.
const TEAM: TestKey = TestKey::new(77, 77);

/// The cost of one request.
#[derive(Debug)]
pub struct Measured {
    /// Calls and units. Over the embedded table only the calls that pass its cache count.
    pub usage: Usage,
    /// Whether its first call of DynamoDB is a read.
    pub reads_first: bool,
    /// How many events it left.
    pub events: usize,
    /// The bytes of both bodies.
    pub bytes: usize,
}

impl Row {
    /// Whether its request succeeds, and follows no death.
    pub const fn is_measured(&self) -> bool {
        self.status < 300 && self.abandoned.is_none()
    }

    /// Measures its request.
    ///
    /// # Panics
    /// If the answer has another status.
    pub async fn measure(&self, kind: TestTable, options: HttpOptions) -> Measured {
        self.measure_after(0, kind, options, None).await
    }

    /// The cost of a request that writes nothing, in a process that has kept its answer if it can.
    pub async fn measure_warm(&self) -> Usage {
        self.measure_after(REPEATS, TestTable::DynamoDb, with_response_cache(), None).await.usage
    }

    /// The cost of its request with a team's key, cold and warm.
    pub async fn measure_as_team(&self) -> (Measured, Usage) {
        let cold = Box::pin(self.measure_after(0, TestTable::DynamoDb, Caller::Known.options(), Some(TEAM))).await;
        let warm = Box::pin(self.measure_after(REPEATS, TestTable::DynamoDb, with_response_cache(), Some(TEAM))).await;
        (cold, warm.usage)
    }

    async fn measure_after(
        &self,
        repeats: usize,
        kind: TestTable,
        options: HttpOptions,
        team: Option<TestKey>,
    ) -> Measured {
        let clock = Clock::default();
        let at = kind.registry(if repeats == 0 { instant_runtime(1) } else { clock.runtime(1) }).await;
        let store = match kind {
            TestTable::DynamoDb => at.store.clone(),
            TestTable::Embedded => Store::new(
                at.table_with(|table| Arc::new(ObservedTable { table, observer: at.meter.clone() })),
                instant_runtime(2),
            ),
        };
        // One caller sends all requests.
        let settings = Settings { self_approval: true, ..with_destination() };
        let (service, mut last) = (service(Registry::new(store, settings), options), Value::Null);
        Caller::Known.create_keys(&at).await;
        service.prepare().await;
        for ask in &self.before {
            last =
                serde_json::from_slice(service.respond(ask.request_of(SCHEMA_BYTES)).await.body()).unwrap_or_default();
        }
        for _ in 0..if kind == TestTable::Embedded { REQUESTS_FOR_ALL_COPIES } else { 1 } {
            Caller::Known.meet(&service, &at).await;
        }
        let mut request = self.ask.request_of(SCHEMA_BYTES);
        if let Some(key) = team {
            at.registry.create_key(&key.item(&["viewer=s"])).await.unwrap();
            request.headers_mut().insert("x-api-key", key.header().parse().unwrap());

            let mut first = request.clone();
            *first.uri_mut() = "/schemas/types".parse().unwrap();
            assert_eq!(service.respond(first).await.status(), 200);
        }
        // The guid in the row is that of a smaller schema.
        if let Some((rest, guid)) = request.uri().path().strip_prefix("/schemas/guids/").zip(last["guid"].as_str()) {
            *request.uri_mut() = format!("/schemas/guids/{guid}{}", &rest[guid.len()..]).parse().unwrap();
        }
        // An epoch that the requests before have changed is noticed by the first repetition that can be kept.
        for _ in 0..repeats {
            service.respond(request.clone()).await;
            clock.advance(SETTLING);
        }
        let (sent, earlier) = (request.body().len(), Events::of(&at.audit.items().await).total());
        at.meter.take();
        at.faults.reset();
        let answer = service.respond(request).await;
        assert_eq!(answer.status(), self.status, "{}", self.name);
        Measured {
            usage: at.meter.take(),
            reads_first: at.faults.reset().first().copied().is_some_and(Operation::is_read),
            events: Events::of(&at.audit.items().await).total() - earlier,
            bytes: sent + answer.body().len(),
        }
    }
}

fn with_response_cache() -> HttpOptions {
    let response_cache = ResponseCacheOptions { bytes: 48_000_000, ..ResponseCacheOptions::default() };
    HttpOptions { response_cache, ..Caller::Known.options() }
}
