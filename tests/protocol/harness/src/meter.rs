//! The cost of the calls behind an operation: how many, how many in sequence, and how much capacity.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use aws_smithy_runtime_api::client::http::{
    HttpClient, HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_types::body::SdkBody;
use registrar_store::table::{Call, Observed, Observer, Operation, Table};
use serde_json::Value;

use crate::request;

tokio::task_local! {
    /// The meter of the call that is being made, for the connector below the SDK.
    static METER: Meter;
}

/// Counts the calls of a table.
#[derive(Clone, Debug, Default)]
pub struct Meter(Arc<Mutex<Counted>>);

/// The counts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Usage {
    /// Calls by their kind.
    pub calls: BTreeMap<Operation, usize>,
    /// Sequential round trips: the length of the longest chain of calls in which each began after the one before had
    /// ended.
    pub rounds: usize,
    /// Read request units, as DynamoDB reported them. A failed call reports 0, and so does the embedded table.
    pub read_units: f64,
    /// Write request units, likewise.
    pub write_units: f64,
}

impl Usage {
    /// The number of all calls.
    pub fn total_calls(&self) -> usize {
        self.calls.values().sum()
    }
}

impl fmt::Display for Usage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} rounds, {} RRU, {} WRU:", self.rounds, self.read_units, self.write_units)?;
        self.calls.iter().try_for_each(|(operation, times)| write!(f, " {times} {operation:?}"))
    }
}

impl Meter {
    /// The table with its calls counted.
    pub(crate) fn around(&self, table: Arc<dyn Table>) -> Arc<dyn Table> {
        Arc::new(Observed { table, observer: self.clone() })
    }

    /// Returns the counts since the last time, and starts again from zero.
    pub fn take(&self) -> Usage {
        std::mem::take(&mut *self.lock()).usage
    }

    /// Counts a call that begins, and returns its position in a chain.
    fn begin(&self, operation: Operation) -> usize {
        let mut counted = self.lock();
        *counted.usage.calls.entry(operation).or_default() += 1;
        let round = counted.ended + 1;
        counted.usage.rounds = counted.usage.rounds.max(round);
        round
    }

    fn lock(&self) -> MutexGuard<'_, Counted> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Observer for Meter {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: Call<'a, T>) -> Call<'a, T> {
        Box::pin(async move {
            let round = self.begin(operation);
            // A table in the process answers at once. Without this, concurrent calls would look like a chain.
            tokio::task::yield_now().await;
            let answer = METER.scope(self.clone(), call).await;
            let mut counted = self.lock();
            counted.ended = counted.ended.max(round);
            answer
        })
    }
}

/// Adds the units of each call to its meter. It asks for them in the body, after the signature. So this works only with
/// databases that do not check signatures.
pub(crate) fn counting_units(inner: SharedHttpClient) -> SharedHttpClient {
    http_client_fn(move |settings, parts| {
        SharedHttpConnector::new(CountingUnits(inner.http_connector(settings, parts)))
    })
}

#[derive(Debug)]
struct CountingUnits(SharedHttpConnector);

impl HttpConnector for CountingUnits {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let Ok(meter) = METER.try_with(Meter::clone) else { return self.0.call(request) };
        let operation = request::operation(&request);
        let answer = self.0.call(asking_for_capacity(request, &operation));
        HttpConnectorFuture::new(async move {
            let answer = answer.await?;
            let usage = &mut meter.lock().usage;
            for (read, write) in units(&operation, &answer) {
                usage.read_units += read;
                usage.write_units += write;
            }
            Ok(answer)
        })
    }
}

fn asking_for_capacity(mut request: HttpRequest, operation: &str) -> HttpRequest {
    let body = request::body(&request);
    if !request::is_on_items(operation) {
        return request;
    }
    // A request on items always has other members, so a comma follows.
    let asking = [b"{\"ReturnConsumedCapacity\":\"TOTAL\",", body.strip_prefix(b"{").unwrap_or(body)].concat();
    let length = asking.len();
    *request.body_mut() = SdkBody::from(asking);
    request.headers_mut().insert("content-length", length.to_string());
    request
}

#[derive(Debug, Default)]
struct Counted {
    usage: Usage,
    /// The length of the longest chain of calls that have ended.
    ended: usize,
}

/// Read and write units of each table in an answer.
fn units(operation: &str, answer: &HttpResponse) -> Vec<(f64, f64)> {
    let body: Value = serde_json::from_slice(answer.body().bytes().unwrap_or_default()).unwrap_or_default();
    let tables = match &body["ConsumedCapacity"] {
        Value::Array(tables) => tables.as_slice(),
        Value::Null => &[],
        table => std::slice::from_ref(table),
    };
    tables.iter().map(|table| split(operation, table)).collect()
}

/// The answer names the kind of unit only if it is unusual: a repeated transaction is charged as a read.
fn split(operation: &str, table: &Value) -> (f64, f64) {
    let all = table["CapacityUnits"].as_f64().unwrap_or_default();
    if request::is_read(operation) || table["ReadCapacityUnits"].is_number() { (all, 0.0) } else { (0.0, all) }
}
