//! Sends the events of the registry's feed of changes to an Amazon EventBridge bus.

use futures_util::future::BoxFuture;
use registrar_delivery::{Backlog, Consumer, DeliveryError, Lease, NextPoll, show_change, unread};
use registrar_lambda::call_event_bridge;
use registrar_store::{FeedEntry, Progress, Store};
use serde_json::{Value, json};
use std::time::{Duration, SystemTime};
use tokio::sync::Mutex;

const KIND: &str = "bus";
/// The name under which this consumer's position in the change feed is stored. It is the same for every event bus, so a
/// newly configured bus goes on where the old one stopped.
const NAME: &str = "eventbridge";
/// The most changes that are sent in one `PutEvents` call of EventBridge.
const ENTRIES: usize = 10;
const LEASE: Duration = Duration::from_secs(20);
/// How long a successful check that the event bus exists is trusted before it is repeated.
const MAX_AGE: Duration = Duration::from_mins(1);

pub(crate) struct Bus {
    name: String,
    source: String,
    lease: Lease,
    seen_at: Mutex<Option<SystemTime>>,
}

impl Bus {
    pub(crate) fn new(name: String, source: String) -> Self {
        Self { name, source, lease: Lease::new(KIND, NAME, false).lasting(LEASE), seen_at: Mutex::default() }
    }

    /// Fails unless the event bus exists, because EventBridge accepts events for a missing bus and drops them. A
    /// success is cached for `MAX_AGE`. The check is not a part of `Consumer::begin`, whose failure would stop all
    /// consumers of the feed.
    async fn check_exists(&self) -> Result<(), DeliveryError> {
        let mut seen_at = self.seen_at.lock().await;
        if !seen_at.is_some_and(|time| time.elapsed().is_ok_and(|age| age < MAX_AGE)) {
            let described = call_event_bridge("DescribeEventBus", &json!({ "Name": self.name })).await;
            described.map_err(|why| DeliveryError::Destination(format!("DescribeEventBus: {why}")))?;
            *seen_at = Some(SystemTime::now());
        }
        Ok(())
    }

    /// Reads the stored position up to which changes were sent to the event bus. On the first run, it stores the
    /// current end of the change feed as that position, so older changes are not sent.
    async fn progress(&self, store: &Store) -> Result<Progress, DeliveryError> {
        let read = async || store.progress(KIND, NAME).await;
        let mut progress = read().await?;
        if progress.state.is_empty() {
            progress.state = store.feed().await?.last.to_string();
            self.lease.release(store, &mut progress).await?;
            return Ok(read().await?);
        }
        Ok(progress)
    }

    async fn work(&self, store: &Store) -> Result<NextPoll, DeliveryError> {
        store.untimed(self.check_exists()).await?;
        let mut progress = self.progress(store).await?;
        let changes = match unread(store, &progress.state, ENTRIES).await? {
            Backlog::Changes(changes) if !changes.is_empty() => changes,
            Backlog::Changes(_) | Backlog::Off => return Ok(NextPoll::Idle),
            Backlog::Gap(cursor) => {
                tracing::error!(
                    "changes are missing on the bus: they expired before they were sent, or the feed was off"
                );
                progress.state = cursor.to_string();
                self.lease.release(store, &mut progress).await?;
                return Ok(NextPoll::Again);
            }
        };
        if !self.lease.take(store, &mut progress).await? {
            return Ok(NextPoll::After(LEASE));
        }
        let sent = self.send(&changes, &mut progress.state).await;
        self.lease.release(store, &mut progress).await?;
        sent.map(|()| NextPoll::Again).map_err(DeliveryError::Destination)
    }

    /// Sends changes to the event bus in one `PutEvents` request, which can succeed although some changes are refused.
    /// It moves `cursor` past the accepted changes before the first refused one, and fails if there is such a change.
    async fn send(&self, changes: &[FeedEntry], cursor: &mut String) -> Result<(), String> {
        let entry = |entry| {
            let change = show_change(entry, &self.source);
            let detail = json!(change).to_string();
            json!({ "EventBusName": self.name, "Source": "registrar", "DetailType": change.kind, "Detail": detail })
        };
        let response =
            call_event_bridge("PutEvents", &json!({ "Entries": changes.iter().map(entry).collect::<Vec<Value>>() }))
                .await?;
        for (at, change) in changes.iter().enumerate() {
            let result = &response["Entries"][at];
            if !result["EventId"].is_string() || result["ErrorCode"].is_string() {
                return Err(format!("change {} is refused: {result}", change.event.id));
            }
            *cursor = change.cursor.to_string();
        }
        Ok(())
    }
}

impl Consumer for Bus {
    fn name(&self) -> String {
        format!("event bus {}", self.name)
    }

    fn begin<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<(), DeliveryError>> {
        Box::pin(async move { self.progress(store).await.map(drop) })
    }

    fn step<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<NextPoll, DeliveryError>> {
        Box::pin(self.work(store))
    }
}
