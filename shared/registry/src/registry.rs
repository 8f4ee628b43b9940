//! The `Registry` type, which holds the store and the settings. The other files of this crate add its operations.

use crate::protocol::SubjectLocks;
use crate::schema::SchemaCache;
use crate::{Permissions, Precondition, RecordedChecks, ResponseCheck, Scheduler, Settings};
use registrar_store::{Deadline, Store};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

/// How many table reads run in parallel when an operation has to make many, such as one for each subject of a list.
pub(crate) const SIDE_BY_SIDE: usize = 16;

/// A schema registry over a table, with a method for each operation. It is cheap to clone, and holds no state that
/// another process could change.
#[derive(Clone, Debug)]
pub struct Registry {
    pub(crate) store: Store,
    pub(crate) settings: Arc<Settings>,
    pub(crate) schemas: Arc<SchemaCache>,
    /// Whether the last registration or lookup was configured to normalize. If so, the next one looks up its schema's
    /// normalized form too, before it knows its own configuration. If that form is needed and was not read, it costs a
    /// further round trip.
    pub(crate) normalizes: Arc<AtomicBool>,
    /// Where the live versions of a subject begin, as the last undelete has found it.
    pub(crate) lowest_live: Arc<crate::registering::LowestLive>,
    /// The locks that make the writers of one subject take turns in this process. They only avoid conflicts and
    /// retries, and no response depends on them.
    pub(crate) locks: SubjectLocks,
    /// Whether subject aliases apply. If so, most requests about an alias fail with `RegistryError::Aliased`, and the
    /// caller repeats them for the alias's target. Changes of associations go to the target directly.
    pub(crate) follows_aliases: bool,
    /// Whether a delete, an undelete, or a change of a state or configuration may end the encryption of a field.
    pub(crate) allows_plain_text: bool,
    /// Decides when a request may start a long computation. With `None`, it may do so at once, on any thread.
    pub(crate) scheduler: Option<Arc<dyn Scheduler>>,
    /// Checks before a commit that the response can be sent. It is `None` if every response can be sent.
    pub(crate) response_check: Option<Arc<dyn ResponseCheck>>,
    /// The writes that a dry run treats as already made. Only [`Registry::validate_after`] sets them.
    pub(crate) pending: Option<Arc<crate::PendingWrites>>,
    /// The caller's permissions, or `None` if everything is permitted.
    pub(crate) permissions: Option<Arc<Permissions>>,
    /// The original time, author and number of a write that is restored from a backup; `None` for other requests.
    pub(crate) original: Option<Arc<crate::RestoredAttributes>>,
    /// The permission checks that the request has made so far. They are recorded only if its response may be cached.
    pub(crate) checks: Option<Arc<Mutex<RecordedChecks>>>,
    /// The state that a configuration or mode must have for the request to change it; `None` if any state will do.
    pub(crate) precondition: Option<Arc<Precondition>>,
    pub(crate) expectation: crate::Expectation,
}

impl Registry {
    /// Creates a registry over `store`, with everything permitted and with empty caches.
    pub fn new(store: Store, settings: Settings) -> Self {
        let body_bytes = settings.schema_cache_bytes / 8;
        let store = store.with_ids(settings.id_range).with_body_cache(body_bytes);
        let store =
            store.with_pins_per_commit(settings.pins_per_commit).with_exact_hash(registrar_formats::content_hash);
        Self {
            store,
            schemas: Arc::new(SchemaCache::new(settings.schema_cache_bytes - body_bytes)),
            settings: Arc::new(settings),
            normalizes: Arc::default(),
            lowest_live: Arc::default(),
            locks: SubjectLocks::default(),
            follows_aliases: true,
            allows_plain_text: false,
            scheduler: None,
            response_check: None,
            pending: None,
            permissions: None,
            original: None,
            checks: None,
            precondition: None,
            expectation: crate::Expectation::default(),
        }
    }

    /// Makes requests wait for `scheduler` before they start a long computation.
    #[must_use]
    pub fn with_scheduler(self, scheduler: Arc<dyn Scheduler>) -> Self {
        Self { scheduler: Some(scheduler), ..self }
    }

    /// Returns a handle for one request, whose calls of the table all end by `deadline`. A request that is restarted
    /// keeps the deadline of its first start.
    #[must_use]
    pub fn for_request(&self, deadline: &Deadline) -> Self {
        Self { store: self.store.for_request(deadline), ..self.clone() }
    }

    /// Returns the store, for callers that use the table directly, such as for the reads before an operation and for
    /// housekeeping.
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Returns this registry with its store replaced by the result of `change`.
    #[must_use]
    pub fn with_store(self, change: impl FnOnce(Store) -> Store) -> Self {
        Self { store: change(self.store), ..self }
    }

    /// The settings of this process.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Returns a handle that ignores subject aliases, for a request that has already followed one.
    #[must_use]
    pub fn without_aliases(&self) -> Self {
        Self { follows_aliases: false, ..self.clone() }
    }

    pub(crate) fn expects_normalizing(&self) -> bool {
        self.normalizes.load(Ordering::Relaxed)
    }

    pub(crate) fn saw_normalizing(&self, normalizes: bool) {
        self.normalizes.store(normalizes, Ordering::Relaxed);
    }
}
