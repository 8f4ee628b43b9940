//! `Store`, the handle through which the registry reads and writes its table, and the state that all handles of a
//! process share.

use crate::access::PendingAuthorization;
use crate::feed::FeedMemory;
use crate::outage::{OutageWatch, ReadSet};
use crate::protocol::deadline::Deadline;
use crate::protocol::guards::ProtocolGuard;
use crate::response_cache::{CacheValidator, ReadTracker};
use crate::schemas::body::Bodies;
use crate::settings::large::ConfigCache;
use crate::table::Table;
use crate::{Author, Keyring, Runtime, TimeLimit};
use registrar_model::{IdRange, SchemaContent, Sha256Hash};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The time limit of a handle that belongs to no request. It covers the whole start of a process, in which creating a
/// new table takes some seconds.
const TIME_WITHOUT_REQUEST: TimeLimit = TimeLimit::Within(Duration::from_secs(30));

/// The most pins (records of references) that one transaction removes. With this many, a permanent delete still has
/// fewer than 100 actions.
pub const MAX_PINS_PER_COMMIT: usize = 40;

/// A handle on the registry's table, with typed reads, transactions and retries. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct Store {
    pub(crate) shared: Arc<StoreState>,
    /// The deadline of the request that this handle is for, or of the start of the process.
    pub(crate) deadline: Deadline,
    /// The request's authorization, if it still has to be confirmed against the table.
    pub(crate) pending_authorization: Option<Arc<PendingAuthorization>>,
    /// Tracks what the request reads, if its response may be cached.
    pub(crate) trace: Option<Arc<ReadTracker>>,
    /// Records what the request reads, if the result may be served during an outage of the table.
    pub(crate) read_set: Option<Arc<ReadSet>>,
    /// Who makes the changes, for audit events and the feed. `None` unless `Store::authored` has named an author.
    pub(crate) author: Option<Arc<Author>>,
}

/// The state that all `Store` handles of a process share, such as the table, the encryption keys and the caches.
#[derive(Clone, Debug)]
pub(crate) struct StoreState {
    pub(crate) table: Arc<dyn Table>,
    runtime: Runtime,
    keys: Keyring,
    pub(crate) ids: IdRange,
    /// The limits on new schema ids, from the table's metadata item. `None` until that item has been read or created.
    pub(crate) stored_ids: Arc<std::sync::Mutex<Option<crate::StoredIds>>>,
    pub(crate) bodies: Arc<Bodies>,
    pub(crate) configs: Arc<ConfigCache>,
    /// Decides whether cached responses are still valid. `None` if the process caches no responses.
    pub(crate) cache_validator: Option<Arc<CacheValidator>>,
    /// Detects outages of the table. `None` for an embedded table, and in a command.
    pub(crate) outage_watch: Option<Arc<OutageWatch>>,
    pub(crate) feed: Arc<FeedMemory>,
    /// Whether a commit has changed the counts of subjects, versions or schemas since `Store::take_counts_change` last
    /// ran.
    pub(crate) has_counted: Arc<AtomicBool>,
    /// The table's layout when the process last read it. A commit checks the layout, so an outdated value only costs an
    /// attempt.
    pub(crate) last_layout: Arc<Mutex<crate::Layout>>,
    /// Whether the table's metadata item was found to be lost, and has not been found again since.
    pub(crate) has_lost_layout: Arc<AtomicBool>,
    /// Whether the recording of schema fetches had begun when the table's layout item was last read.
    pub(crate) saw_fetch_record: Arc<AtomicBool>,
    /// How many registrations of this process are writing their versions.
    pub(crate) writing_registrations: Arc<AtomicUsize>,
    pub(crate) exact_hash: Option<fn(&SchemaContent) -> Sha256Hash>,
    pins_per_commit: usize,
    pub(crate) disabled_guards: BTreeSet<ProtocolGuard>,
}

impl Store {
    /// Creates a handle on the table for the start of a process. Its calls may wait 30 seconds altogether, and as long
    /// again after each commit. Each request needs a handle of its own, from [`Store::for_request`].
    pub fn new(table: Arc<dyn Table>, runtime: Runtime) -> Self {
        let deadline = Deadline::new(TIME_WITHOUT_REQUEST);
        deadline.resume(runtime.now());

        Self {
            shared: Arc::new(StoreState {
                table,
                runtime,
                keys: Keyring::default(),
                ids: IdRange::ALL,
                bodies: Arc::default(),
                configs: Arc::default(),
                cache_validator: None,
                outage_watch: None,
                feed: Arc::default(),
                stored_ids: Arc::default(),
                has_counted: Arc::default(),
                last_layout: Arc::default(),
                has_lost_layout: Arc::default(),
                saw_fetch_record: Arc::default(),
                writing_registrations: Arc::default(),
                exact_hash: None,
                pins_per_commit: MAX_PINS_PER_COMMIT,
                disabled_guards: BTreeSet::new(),
            }),
            deadline,
            pending_authorization: None,
            trace: None,
            read_set: None,
            author: None,
        }
    }

    /// Returns a handle on the table that encrypts and decrypts sensitive values with these keys.
    #[must_use]
    pub fn with_keys(mut self, keys: Keyring) -> Self {
        Arc::make_mut(&mut self.shared).keys = keys;
        self
    }

    /// Returns a handle on the table that assigns new schema ids from the range `ids`.
    #[must_use]
    pub fn with_ids(mut self, ids: IdRange) -> Self {
        Arc::make_mut(&mut self.shared).ids = ids;
        self
    }

    /// Returns a handle on the table that caches decompressed schemas and large configurations, in up to this many
    /// bytes.
    #[must_use]
    pub fn with_body_cache(mut self, bytes: usize) -> Self {
        let shared = Arc::make_mut(&mut self.shared);
        shared.bodies = Arc::new(Bodies::new(bytes - bytes / 4));
        shared.configs = Arc::new(ConfigCache::new(bytes / 4));
        self
    }

    /// Returns a handle on the table that verifies schemas with the function `hash`. It can then read the parts of a
    /// large schema with cheaper, eventually consistent reads. Without the function, they are read strongly.
    #[must_use]
    pub fn with_exact_hash(mut self, hash: fn(&SchemaContent) -> Sha256Hash) -> Self {
        Arc::make_mut(&mut self.shared).exact_hash = Some(hash);
        self
    }

    /// Returns a handle on the table whose transactions each remove at most this many pins (records of references). The
    /// number is clamped to between 1 and [`MAX_PINS_PER_COMMIT`].
    #[must_use]
    pub fn with_pins_per_commit(mut self, pins: usize) -> Self {
        Arc::make_mut(&mut self.shared).pins_per_commit = pins.clamp(1, MAX_PINS_PER_COMMIT);
        self
    }

    /// Returns the most pins (records of references) that one transaction removes.
    pub fn pins_per_commit(&self) -> usize {
        self.shared.pins_per_commit
    }

    /// The keys that encrypt sensitive values. Functions that plan to write such values need them.
    pub fn keys(&self) -> &Keyring {
        &self.shared.keys
    }

    /// Returns the clock, the timer and the source of random numbers that this store uses.
    pub fn runtime(&self) -> &Runtime {
        &self.shared.runtime
    }
}
