//! The pool of HTTP connections to DynamoDB, and what happens when idle ones have died
//! (`docs/internals/storage.md#calls-of-the-table`).
//!
//! Lambda, NAT gateways and load balancers drop idle connections silently, and those die together. So a connection
//! error, or silence on all connections, replaces the whole pool, unless another call has had a response since the
//! failed one was sent. A read that is silent while later calls get responses is sent again. A write is repeated only
//! when its attempt times out.

use crate::CaCertificates;
use aws_sdk_dynamodb::config::AsyncSleep;
use aws_smithy_runtime_api::client::http::{
    HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use futures_util::future::select;
use registrar_net::ResponseProgress;
use registrar_net::pool::{PooledClient, RenewablePool};
use registrar_store::Runtime;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// The period of the timer that measures how long a call to DynamoDB has had no response. It is long, because each tick
/// polls the future of the whole request, which an overloaded process cannot afford often.
const TICK: Duration = Duration::from_millis(400);
/// After this many periods of `TICK` in which no call has had a response, the connections to DynamoDB are replaced. By
/// then the circuit breaker has sent two probes over them. Counting ticks keeps a pause of the process from counting as
/// silence.
const SILENT_TICKS: u32 = 3;
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const READ_OPERATIONS: [&str; 4] = [".GetItem", ".BatchGetItem", ".Query", ".Scan"];

type CallResult = Result<HttpResponse, ConnectorError>;

/// The connections to DynamoDB. Clones share them. The default trusts the CA certificates of the system.
#[derive(Clone, Debug)]
pub struct ConnectionPool(Arc<SharedPool>);

#[derive(Debug)]
struct SharedPool {
    connectors: RenewablePool<SharedHttpConnector>,
    calls: AtomicU64,
    responses: AtomicU64,
    /// The sequence number of the most recently begun call that has had a response.
    newest_answered: AtomicU64,
    runtime: Runtime,
}

/// A call to DynamoDB that is under way: its client, its sequence number, and how many responses the pool had seen
/// before it.
struct SentCall {
    pooled: PooledClient<SharedHttpConnector>,
    number: u64,
    earlier_responses: u64,
}

impl Default for ConnectionPool {
    fn default() -> Self {
        CaCertificates::default().pool()
    }
}

impl ConnectionPool {
    pub(crate) fn new(build: impl Fn() -> SharedHttpConnector + Send + Sync + 'static) -> Self {
        let connectors = RenewablePool::new(build);
        Self(Arc::new(SharedPool {
            connectors,
            calls: AtomicU64::new(0),
            responses: AtomicU64::new(0),
            newest_answered: AtomicU64::new(0),
            runtime: Runtime::system(),
        }))
    }

    pub(crate) fn http_client(&self) -> SharedHttpClient {
        let connector = SharedHttpConnector::new(self.clone());
        http_client_fn(move |_, _| connector.clone())
    }

    pub(crate) fn reconnect(&self) {
        self.0.connectors.reconnect();
    }
}

impl HttpConnector for ConnectionPool {
    fn call(&self, mut request: HttpRequest) -> HttpConnectorFuture {
        let pool = Arc::clone(&self.0);
        HttpConnectorFuture::new(async move {
            let call = pool.begin_call();
            let repeatable = if is_read(&request) { request.try_clone() } else { None };
            let progress = ResponseProgress::default();
            request.add_extension(progress.clone());

            let first = pin!(pool.send(&call, request));
            let second = pin!(pool.recover_from_silence(&call, &progress, repeatable));
            select(first, second).await.factor_first().0
        })
    }
}

impl SharedPool {
    fn begin_call(&self) -> SentCall {
        SentCall {
            pooled: self.connectors.checkout(self.runtime.clock.now()),
            number: self.calls.fetch_add(1, Ordering::Relaxed),
            earlier_responses: self.responses.load(Ordering::Relaxed),
        }
    }

    async fn send(&self, call: &SentCall, request: HttpRequest) -> CallResult {
        let result = call.pooled.client.call(request).await;
        if result.is_ok() {
            self.responses.fetch_add(1, Ordering::Relaxed);
            self.newest_answered.fetch_max(call.number, Ordering::Relaxed);
        } else {
            self.discard_unless_answering(call);
        }
        result
    }

    fn discard_unless_answering(&self, call: &SentCall) {
        if self.responses.load(Ordering::Relaxed) == call.earlier_responses {
            self.connectors.discard(&call.pooled);
        }
    }

    /// Runs concurrently with the call `silent`, and replaces the connections if no call gets a response for a while.
    /// If `silent` is a read, it is sent again once a later call has had a response. This future is dropped when the
    /// original call ends or times out.
    async fn recover_from_silence(
        &self,
        silent: &SentCall,
        progress: &ResponseProgress,
        repeatable: Option<HttpRequest>,
    ) -> CallResult {
        loop {
            let pieces = self.wait_for_silence(progress).await;
            self.discard_unless_answering(silent);

            // Until a later call has overtaken this one, the table may only be slow, and must not get twice the load.
            if repeatable.is_none() {
                return std::future::pending().await;
            }
            while self.newest_answered.load(Ordering::Relaxed) <= silent.number {
                self.runtime.sleep.sleep(POLL_INTERVAL).await;
            }
            if progress.pieces() == pieces
                && let Some(request) = repeatable
            {
                return self.send(&self.begin_call(), request).await;
            }
        }
    }

    /// Waits until nothing of a response has arrived for `SILENT_TICKS`, and returns the pieces that came before.
    async fn wait_for_silence(&self, progress: &ResponseProgress) -> u64 {
        let mut pieces = progress.pieces();
        let mut silent_ticks = 0;
        while silent_ticks < SILENT_TICKS {
            self.runtime.sleep.sleep(TICK).await;
            silent_ticks = if progress.pieces() == pieces { silent_ticks + 1 } else { 0 };
            pieces = progress.pieces();
        }
        pieces
    }
}

fn is_read(request: &HttpRequest) -> bool {
    let target = request.headers().get("x-amz-target").unwrap_or_default();
    READ_OPERATIONS.iter().any(|operation| target.ends_with(operation))
}
