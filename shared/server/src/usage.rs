//! Background tasks of `serve` that store which clients have fetched which schemas, and which requests were refused
//! (`docs/guides/versions.md`).

use registrar_http::HttpService;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const PAUSE: Duration = Duration::from_secs(1);
const HOUR: Duration = Duration::from_hours(1);

/// Stores the schema fetches and the refusals that requests have noted, once a second and for ever. A second without a
/// new note costs no call of the table.
pub(crate) async fn keep_storing(service: HttpService) {
    loop {
        service.store_notes().await;
        sleep(PAUSE).await;
    }
}

/// Once an hour, removes from the table the date since which all schema fetches are recorded. It runs on a server that
/// does not record fetches, and so leaves gaps in that record. It repeats because another server may set the date again
/// at any time.
pub(crate) async fn keep_ending(service: HttpService) {
    loop {
        sleep(HOUR).await;
        service.end_incomplete_usage().await;
    }
}

/// Stores the fetches and refusals that the last requests have noted, when the server stops. It gives up after two
/// seconds.
pub(crate) async fn finish(service: &HttpService) {
    if timeout(2 * PAUSE, service.store_notes()).await.is_err() {
        tracing::warn!("the last fetches were not recorded");
    }
}
