//! The table of the registry: key layout, item codecs, transaction plans and the one retry loop.
//!
//! Reads are strongly consistent and typed. Every change is one [`Plan`], a value whose conditions have names, sent as
//! one transaction of a [`table::Table`]. The protocol behind the plans is `docs/internals/storage.md`.
//! Nothing here can parse a schema.

mod access;
mod attributes;
mod audit;
mod blob;
mod byte_cache;
mod census;
mod codec;
mod commit;
mod configs;
mod contexts;
mod deadline;
mod drafts;
mod error;
mod hint_coverage;
mod hints;
mod hold;
mod intents;
mod items;
mod key;
mod key_registry;
mod keyring;
mod layout;
mod lists;
mod plan;
mod plans;
mod protocol_guard;
mod query;
mod read;
mod retry_budget;
mod runtime;
mod scan;
mod search_hints;
mod sequence;
mod store;
pub mod table;
mod update;
mod upgrade;
mod verify;

pub use access::{
    AccessItems, Epoch, KEY_COPIES, KeyId, KeyItem, PolicyItem, SecretHash, remove_key, set_key, set_policy,
};
pub use audit::{AuditEvent, Author, Effect, EventId, EventRange};
pub use blob::Body;
pub use byte_cache::ByteCache;
pub use census::{Census, Counts, Gauge};
pub use deadline::{Deadline, TimeLimit};
pub use drafts::{Draft, DraftEntry, DraftList, DraftNumber, MAX_DRAFT_BYTES};
pub use error::StoreError;
pub use intents::INTENT_LIFETIME;
pub use items::content_rules::PackedRules;
pub use items::{
    Chunks, ContextItem, DirectoryEntry, Fingerprint, Head, Intent, IntentId, ListedState, Lookup, Pin, PinKey,
    ResourceItem, SchemaItem, SettingsItem, SettingsPart, Share, Target, Usage, VersionRow,
};
pub use key::{COPIES, Key, Scope};
pub use key_registry::{DekItem, KekItem, MAX_DEK_BYTES, remove_kek, set_deks, set_kek};
pub use keyring::{DataKey, KeyError, Keyring};
pub use layout::{LAYOUT, Layout};
pub use lists::{Directory, HintedSubject, Listing, SearchHints, Users};
pub use plan::{Action, Guard, GuardName, Plan, PlanError};
pub use plans::{
    AssociatedSubject, AssociationChange, ContentIds, ContentKeys, DeletedRow, LookupAfter, NewVersion, Overwritten,
    PurgeVersion, ReferenceTarget, Seen, SettingsChange, SettingsSeen, SoftDeleteVersion, SubjectSettings,
    change_associations, clear_subject, config_fingerprint, describe_context, end_purge, new_version, purge_subject,
    purge_version, remove_context, set_scope, set_subject_settings, soft_delete_subject, soft_delete_version,
    stored_size, sweep_rows,
};
pub use plans::{StateChange, Undelete, set_state, undelete_version};
pub use plans::{add_draft, remove_draft, take_draft};
pub use protocol_guard::{PlanName, ProtocolGuard, ProtocolStep};
pub use quick_cache::Equivalent;
pub use read::Fetched;
pub use retry_budget::RetryBudget;
pub use runtime::{Entropy, Runtime};
pub use search_hints::{HintGaps, HintMaker};
pub use sequence::Counter;
pub use store::{MAX_PINS_PER_COMMIT, Store};
pub use verify::{Items, Verification, comes_of_imports};
