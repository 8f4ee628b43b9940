//! The connections to DynamoDB, and what happens when idle ones have died.
//!
//! | A call on a dead connection | Then |
//! |---|---|
//! | is reset or closed | the pool is discarded, and the store's retry opens a new connection |
//! | stays silent, and is a read | the pool is discarded; once a new connection has had a response, the read is sent a second time |
//! | stays silent, and is a write | the pool is discarded; the store retries when the attempt has timed out |
//!
//! A silent read waits for that response because the table may only be slow, and must not get twice the load then.

use crate::CaCertificates;
use aws_sdk_dynamodb::config::AsyncSleep;
use aws_smithy_runtime_api::client::http::{
    HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use futures_util::future::select;
use registrar_net::pool::{PooledClient, RenewablePool};
use registrar_store::Runtime;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// Less than the 750 ms after which the store probes a silent table, so that its first probe gets a new connection.
const SILENCE: Duration = Duration::from_millis(600);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const READ_OPERATIONS: [&str; 4] = [".GetItem", ".BatchGetItem", ".Query", ".Scan"];

type CallResult = Result<HttpResponse, ConnectorError>;

/// The connections to DynamoDB. Clones share them. The default trusts the CA certificates of the system.
#[derive(Clone, Debug)]
pub struct ConnectionPool(Arc<SharedPool>);

#[derive(Debug)]
struct SharedPool {
    connectors: RenewablePool<SharedHttpConnector>,
    /// The newest generation of the pool that has had a response.
    working_generation: AtomicU64,
    runtime: Runtime,
}

impl Default for ConnectionPool {
    fn default() -> Self {
        CaCertificates::default().pool()
    }
}

impl ConnectionPool {
    pub(crate) fn new(build: impl Fn() -> SharedHttpConnector + Send + Sync + 'static) -> Self {
        let connectors = RenewablePool::new(build);
        Self(Arc::new(SharedPool { connectors, working_generation: AtomicU64::new(0), runtime: Runtime::system() }))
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
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let pool = Arc::clone(&self.0);
        HttpConnectorFuture::new(async move {
            let pooled = pool.checkout();
            let repeatable = if is_read(&request) { request.try_clone() } else { None };
            let first = pin!(pool.send(&pooled, request));
            let second = pin!(pool.recover_from_silence(&pooled, repeatable));
            select(first, second).await.factor_first().0
        })
    }
}

impl SharedPool {
    fn checkout(&self) -> PooledClient<SharedHttpConnector> {
        self.connectors.checkout(self.runtime.clock.now())
    }

    async fn send(&self, pooled: &PooledClient<SharedHttpConnector>, request: HttpRequest) -> CallResult {
        let result = pooled.client.call(request).await;
        if result.is_ok() {
            self.working_generation.fetch_max(pooled.generation, Ordering::Relaxed);
        } else {
            self.connectors.discard(pooled);
        }
        result
    }

    /// Runs beside a call, and is dropped when that ends or times out.
    async fn recover_from_silence(
        &self,
        silent: &PooledClient<SharedHttpConnector>,
        repeatable: Option<HttpRequest>,
    ) -> CallResult {
        self.runtime.sleep.sleep(SILENCE).await;
        self.connectors.discard(silent);
        let Some(request) = repeatable else { return std::future::pending().await };
        while self.working_generation.load(Ordering::Relaxed) <= silent.generation {
            self.runtime.sleep.sleep(POLL_INTERVAL).await;
        }
        self.send(&self.checkout(), request).await
    }
}

fn is_read(request: &HttpRequest) -> bool {
    let target = request.headers().get("x-amz-target").unwrap_or_default();
    READ_OPERATIONS.iter().any(|operation| target.ends_with(operation))
}
