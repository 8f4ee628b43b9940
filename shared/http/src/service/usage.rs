//! Records which schemas clients fetch. A request only records that in memory, once a day for each schema and
//! principal, and it is stored later.

use crate::auth::{Caller, DAY_MILLIS, KEY_USE};
use crate::protocol::reply::Reply;
use crate::{HttpService, RouteSet, UiUser};
use futures_util::future::BoxFuture;
use http::request::Parts;
use registrar_access::AuthMethod;
use registrar_api::UNCOUNTED_HEADER;
use registrar_store::{ByteCache, Fetch, FetchedSchema};
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tracing::field::display;
use xxhash_rust::xxh3::Xxh3Default;

/// The size in bytes of the cache that remembers which schema fetches are recorded already. It is enough for about
/// 140,000 pairs of a schema and a principal. A pair that was evicted is written again.
const NOTED_BYTES: usize = 16 << 20;
/// The most records of schema fetches that may wait to be written to the table, as they do while it fails. A further
/// fetch is dropped, and is recorded when it happens again.
const MAX_PENDING: usize = 50_000;
const SIDE_BY_SIDE: usize = 16;

/// The fetches of schemas that this process has recorded, and those that it still has to write to the table.
pub(crate) struct FetchNotes {
    /// The last day on which each fetch was recorded, keyed by the hash of its schema, kind and principal.
    last_noted_day: ByteCache<u64, u64>,
    /// Each fetch with its principal and its day.
    pending: Mutex<Vec<(Fetch, String, u64)>>,
    /// The last day on which this process made sure that the table has a start date for the record of schema fetches.
    /// It checks daily, because a process that records no fetches may remove that date at any time.
    begun_on: AtomicU64,
}

impl FetchNotes {
    pub(crate) fn new() -> Self {
        Self { last_noted_day: ByteCache::new(NOTED_BYTES), pending: Mutex::default(), begun_on: AtomicU64::new(0) }
    }

    fn pending(&self) -> MutexGuard<'_, Vec<(Fetch, String, u64)>> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl HttpService {
    /// Records that the caller uses the schema in a reply, if usage is recorded. The note is queued for the table, or
    /// logged if this process may not write. That happens once a day for each schema, subject, principal and kind of use.
    /// Requests of the web UI, and those with the header `x-registrar-uncounted`, are not recorded.
    pub(super) fn note_fetch(&self, reply: &Reply, caller: Option<&Caller>, parts: &Parts) {
        let (Some(notes), Some(fetch @ Fetch { schema, kind, subject })) = (&self.shared.fetches, reply.fetch()) else {
            return;
        };
        let principal = caller.map_or(AuthMethod::Anonymous.name(), |caller| caller.permissions.principal.name());

        // One note a day is enough for each principal and fetch.
        let mut hasher = Xxh3Default::new();
        (fetch, principal).hash(&mut hasher);
        let key = hasher.finish();
        let day = self.shared.registry.store().runtime().now_millis() / DAY_MILLIS;
        if notes.last_noted_day.get(&key) == Some(day)
            || parts.headers.contains_key(UNCOUNTED_HEADER)
            || parts.extensions.get::<UiUser>().is_some()
        {
            return;
        }

        if self.may_write() {
            let mut pending = notes.pending();
            if pending.len() >= MAX_PENDING {
                return;
            }
            pending.push((fetch.clone(), principal.to_owned(), day));
        } else {
            let (context, id, guid) = match schema {
                FetchedSchema::Id(context, id) => (Some(context.as_str()), Some(id.get()), None),
                FetchedSchema::Guid(guid) => (None, None, Some(display(guid))),
            };
            let subject = subject.as_ref().map(ToString::to_string);
            tracing::info!(target: KEY_USE, context, id, guid, subject, kind = kind.name(), principal, day, "a schema was fetched");
        }
        notes.last_noted_day.insert(key, day, 0);
    }

    pub(super) fn may_write(&self) -> bool {
        self.shared.options.access == RouteSet::All && !self.shared.options.replica
    }

    /// Writes the queued records of schema fetches and of refused requests to the table. What is not written, because
    /// the table fails or the future is dropped, stays queued for the next call.
    pub fn store_notes(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if self.shared.registry.store().is_down() {
                return;
            }
            self.store_refusals().await;

            let Some(notes) = &self.shared.fetches else { return };
            if !self.may_write() {
                return;
            }
            if let Err(error) = self.write_pending(notes).await {
                tracing::warn!(%error, "fetches were not recorded; the next attempt repeats them");
            }
        })
    }

    /// Removes from the table the date since which all schema fetches are recorded, if this process may write but has
    /// `REGISTRAR_USAGE` off. The record would lack the fetches that this process serves.
    pub fn end_incomplete_usage(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if self.shared.fetches.is_some() || !self.may_write() {
                return;
            }
            match self.shared.registry.store().for_request(&self.deadline()).end_fetches().await {
                Ok(true) => {
                    tracing::warn!("REGISTRAR_USAGE is off in this process, so the recorded period of usage ends");
                }
                Ok(false) => {}
                Err(error) => {
                    tracing::warn!(%error, "REGISTRAR_USAGE is off, and the recorded period of usage was not ended");
                }
            }
        })
    }

    async fn write_pending(&self, notes: &FetchNotes) -> Result<(), registrar_store::StoreError> {
        let store = || self.shared.registry.store().for_request(&self.deadline());
        let today = self.shared.registry.store().runtime().now_millis() / DAY_MILLIS;
        if notes.begun_on.load(Relaxed) != today {
            store().begin_fetches(today).await?;
            notes.begun_on.store(today, Relaxed);
        }
        loop {
            let (store, batch): (_, Vec<_>) = (store(), notes.pending().iter().take(SIDE_BY_SIDE).cloned().collect());
            if batch.is_empty() {
                return Ok(());
            }
            let writes = batch.iter().map(|(fetch, principal, day)| store.note_fetch(fetch, principal, *day));
            futures_util::future::try_join_all(writes).await?;
            let mut pending = notes.pending();
            if pending.starts_with(&batch) {
                pending.drain(..batch.len());
            }
        }
    }
}
