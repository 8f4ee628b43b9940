//! The registry's storage layer, over one key-value table: the keys and encodings of its items, its reads and
//! transactions, and their retries.
//!
//! Reads are strongly consistent and typed. Every change is one [`Plan`], a value whose conditions have names, sent as
//! one transaction of a [`table::Table`]. The protocol behind the plans is `docs/internals/storage.md`.
//! Nothing here can parse a schema.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod access;
mod associations;
mod audit;
mod byte_cache;
mod codec;
mod content_rules;
mod contexts;
mod counts;
mod doorkeeper;
mod drafts;
mod error;
mod exporters;
mod feed;
mod fetches;
mod inventory;
mod key_registry;
mod keyring;
mod layout;
mod lineage;
mod outage;
mod protocol;
mod references;
mod refusals;
mod repair;
mod response_cache;
mod restore;
mod schemas;
mod search;
mod settings;
mod store;
mod subjects;
pub mod table;
mod verify;
mod versions;

pub use access::{
    AccessItems, Epoch, KEY_COPIES, KeyId, KeyItem, PolicyItem, SecretHash, remove_key, set_key, set_policy,
};
pub use associations::item::ResourceItem;
pub use associations::plans::{AssociatedSubject, AssociationChange, change_associations};
pub use audit::{AuditEvent, Author, Effect, EventId, EventRange};
pub use byte_cache::ByteCache;
pub use content_rules::item::PackedRules;
pub use contexts::item::ContextItem;
pub use contexts::plans::{describe_context, remove_context};
pub use counts::{Counts, Gauge, TableCounts};
pub use doorkeeper::Doorkeeper;
pub use drafts::items::{Draft, DraftEntry, DraftList, DraftNumber, MAX_DRAFT_BYTES};
pub use drafts::plans::{add_draft, remove_draft, take_draft};
pub use error::{RefusalCause, StoreError};
pub use exporters::{
    ExportMarks, ExporterItem, ExporterProgress, ExporterScan, ExporterSecret, ExporterState, ExporterValue,
    remove_exporter, set_exporter,
};
pub use feed::key::OrderingKey;
pub use feed::{
    DeadLetter, FeedCursor, FeedEntry, FeedError, FeedHead, FeedNotifier, FeedPage, Notified, Progress, ask_consumer,
    forget_consumer, switch_feed,
};
pub use fetches::{Fetch, FetchKind, FetchedSchema, LastFetch, SubjectDigest};
pub use inventory::InventoryItem;
pub use key_registry::{DekItem, KekItem, MAX_DEK_BYTES, remove_kek, set_deks, set_kek};
pub use keyring::{DataKey, KeyError, Keyring};
pub use layout::ids::StoredIds;
pub use layout::{LAYOUT, Layout};
pub use lineage::{Lineage, LineageError};
pub use outage::{Concurrency, MAX_CALLS_IN_FLIGHT, Overloaded, ReadSet};
pub use protocol::deadline::{Deadline, TimeLimit};
pub use protocol::guards::{PlanName, ProtocolGuard, ProtocolStep};
pub use protocol::joined::{JoinedWrites, WritingRegistration};
pub use protocol::key::{COPIES, Key, Scope};
pub use protocol::plan::{Action, Guard, GuardName, Plan, PlanError};
pub use protocol::read::FetchedItems;
pub use protocol::retry_budget::RetryBudget;
pub use protocol::runtime::{Entropy, Runtime};
pub use quick_cache::Equivalent;
pub use references::intent::{Intent, IntentId};
pub use references::intent_life::INTENT_LIFETIME;
pub use references::pin::{Pin, PinKey};
pub use references::plans::ReferenceTarget;
pub use refusals::RefusalNote;
pub use repair::{LOST_AND_FOUND, RepairReport, RowDescriber};
pub use response_cache::{
    CacheDependencies, CacheRule, RESPONSE_LIFETIME, ResponseKind, RunningWrite, SETTLING, WriteClock,
};
pub use schemas::body::Body;
pub use schemas::counter::Counter;
pub use schemas::fingerprint::{Fingerprint, Share};
pub use schemas::invariants::comes_of_imports;
pub use schemas::item::{Chunks, CompressedSchema, SchemaItem};
pub use schemas::usage::Usage;
pub use schemas::users::UsageReader;
pub use schemas::uses::{ContentIds, DeletedRow};
pub use search::hints::{HintGaps, HintMaker};
pub use search::list::{HintedSubject, SearchHints};
pub use settings::item::{SettingsItem, SettingsPart};
pub use settings::plans::{
    SettingsChange, SubjectSettings, config_fingerprint, set_scope, set_subject_settings, stored_size,
};
pub use store::{MAX_PINS_PER_COMMIT, Store};
pub use subjects::delete::{clear_subject, purge_subject, soft_delete_subject};
pub use subjects::directory::{DirectoryEntry, ListedState};
pub use subjects::head::Head;
pub use subjects::list::{Directory, Listing};
pub use subjects::snapshot::{SettingsSeen, SubjectSnapshot};
pub use subjects::sweep::{end_purge, sweep_rows};
pub use verify::{Items, Verification};
pub use versions::change_state::{StateChange, set_state};
pub use versions::delete::{LookupAfter, PurgeVersion, SoftDeleteVersion, purge_version, soft_delete_version};
pub use versions::lookup::Lookup;
pub use versions::register::{ContentKeys, NewVersion, Overwritten, new_version};
pub use versions::row::{Target, VersionRow};
pub use versions::undelete::{Undelete, undelete_version};
