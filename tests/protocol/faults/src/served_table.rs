//! A table with a process over it.

use std::sync::Arc;

use bytes::Bytes;
use http::Response;
use registrar_harness::{InMemory, TestTable};
use registrar_http::{HttpService, service};
use registrar_model::Subject;
use registrar_registry::{KeyProvider, LocalKeyProvider, Registry, Settings};
use registrar_store::Store;
use serde_json::Value;

use crate::caller::Caller;
use crate::contents::Contents;
use crate::row::Ask;
use crate::time::Time;

/// A registry over a table of its own.
pub(crate) struct ServedTable {
    at: InMemory,
    time: Time,
    caller: Caller,
    service: HttpService,
}

/// An answer to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The status.
    pub status: u16,
    /// The body.
    pub body: String,
}

impl Answer {
    /// The answer of a service to a request.
    pub async fn to(ask: &Ask, service: &HttpService) -> Self {
        Self::of(&Box::pin(service.respond(ask.request())).await)
    }

    /// The answer in a response.
    pub fn of(answer: &Response<Bytes>) -> Self {
        let status = answer.status().as_u16();
        Self { status, body: String::from_utf8_lossy(answer.body()).into_owned() }
    }

    /// Whether the answer says only that the table failed, in one of several answers or altogether.
    pub fn is_failure(&self) -> bool {
        self.status >= 500 || (self.status == 207 && self.body.contains("\"error_code\":500"))
    }

    /// Whether the answer is one of these codes of errors or bodies.
    pub(crate) fn is_one_of(&self, answers: &[Value]) -> bool {
        let body: Value = serde_json::from_str(&self.body).unwrap_or_default();
        answers.iter().any(|answer| *answer == body || (answer.is_number() && *answer == body["error_code"]))
    }
}

impl ServedTable {
    /// Makes a table that has only the keys.
    pub(crate) async fn empty(kind: TestTable, caller: Caller) -> Self {
        let table = Self::seeded(kind, caller, 1, None).await;
        caller.create_keys(&table.at).await;
        table.at.faults.reset();
        table
    }

    async fn seeded(kind: TestTable, caller: Caller, seed: u64, contents: Option<&Contents>) -> Self {
        let time = Time::default();
        let at = kind.not_made(time.runtime(seed));
        at.store.create_table().await.unwrap();
        // Before the start, since a process refuses a table that turns into another one.
        for ((pk, _), item) in contents.into_iter().flat_map(Contents::items) {
            assert!(at.put_item(pk, item).await);
        }
        let at = at.started().await;
        let service = service(at.registry_with(settings()), caller.options());
        Self { at, time, caller, service }
    }

    /// Makes a table with these contents.
    pub(crate) async fn with(kind: TestTable, caller: Caller, contents: &Contents) -> Self {
        let table = Self::seeded(kind, caller, 3, Some(contents)).await;
        caller.meet(&table.service, &table.at).await;
        table.at.faults.reset();
        table
    }

    pub(crate) fn faults(&self) -> &registrar_harness::Faults {
        &self.at.faults
    }

    pub(crate) fn time(&self) -> &Time {
        &self.time
    }

    /// The same table after the death of the process, with a new registry. The cache of an embedded table stays, as it does
    /// when only a request dies.
    pub(crate) fn reborn(self) -> Self {
        let store = Store::new(self.at.faults.table(), self.time.runtime(2));
        let service = service(Registry::new(store, settings()), self.caller.options());
        Self { service, ..self }
    }

    pub(crate) async fn ask(&self, ask: &Ask) -> Answer {
        Answer::to(ask, &self.service).await
    }

    pub(crate) async fn contents(&self) -> Contents {
        Contents::of(self.at.audit.items().await)
    }

    pub(crate) async fn clear_intents(&self) {
        self.at.audit.clear_intents().await;
    }

    /// Returns the violations that the audit finds.
    pub(crate) async fn audit(&self) -> Result<(), String> {
        let subjects: Vec<Subject> = self.contents().await.subjects();
        let mut violations = self.at.audit.violations(&subjects).await;
        // An import may give a content a second id. One that a fault has caused is a difference of the contents.
        violations.retain(|rule| !registrar_harness::comes_of_imports(rule));
        if violations.is_empty() { Ok(()) } else { Err(violations.join("; ")) }
    }
}

/// Three references are more than one transaction gives back.
fn settings() -> Settings {
    // Only with `exact_confluent` does the switch to IMPORT remove versions, which takes several steps.
    Settings { pins_per_commit: 2, exact_confluent: true, ..with_destination() }
}

/// With local keys, and the destination that the rows of exporters name.
pub(crate) fn with_destination() -> Settings {
    let exporter_destinations = registrar_registry::Destinations::parse("http://127.0.0.1:0").unwrap_or_default();
    Settings { exporter_destinations, ..with_local_keys() }
}

/// The default settings with the local key provider, which the rows of shared KEKs need.
pub fn with_local_keys() -> Settings {
    let local = LocalKeyProvider::new("only for tests").map(|local| Arc::new(local) as Arc<dyn KeyProvider>);
    Settings { key_providers: local.into_iter().collect(), ..Settings::default() }
}
