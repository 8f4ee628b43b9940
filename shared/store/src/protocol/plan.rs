//! Transactions as values: which items change how, under which named conditions.

use super::guards::PlanName;
use super::key::Key;
use crate::references::intent::Intent;
use crate::response_cache::epochs::EpochUpdate;
use crate::table::{Change, Condition};
use crate::{Counts, Effect, Layout, StoreError};
use std::fmt;

/// One transaction. At most one action an item, as DynamoDB demands.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The kind of the transaction.
    pub name: PlanName,
    /// The changes and checks of items that make up the transaction, in any order.
    pub actions: Vec<Action>,
    /// The changes as audit events and the feed report them. It is empty for housekeeping.
    pub effects: Vec<Effect>,
    /// Lists of the obsolete records of references that do not fit into this transaction. Those records are removed
    /// after the commit.
    pub(crate) released: Vec<Intent>,
    /// The table's layout, if the operation has read it from the registry-wide settings.
    pub(crate) layout: Option<Layout>,
    /// Which cached responses the transaction invalidates, by writing new epochs.
    pub(crate) epoch_update: EpochUpdate,
    /// The time before which the transaction should not be sent, in milliseconds since the epoch. A writer that is
    /// changing settings on which this transaction depends has asked for that pause.
    pub(crate) held_until: u64,
    /// Whether the transaction's changes enter the feed. `None` if the operation has not read whether the feed is on.
    pub(crate) has_feed: Option<bool>,
    /// Whether the feed is assumed to be on, if the operation has not read that. The commit checks the assumption.
    pub(crate) expects_feed: Option<bool>,
    /// How the transaction changes the counts of subjects, versions and schemas.
    pub(crate) counts: Counts,
}

/// Why a transaction could not be built.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlanError {
    /// The items that were read contradict each other: another writer changed some of them between the reads, so the
    /// operation starts again.
    Inconsistent,
    /// The new items cannot be made: they are too large, or a value cannot be encrypted.
    Store(StoreError),
}

impl fmt::Display for PlanError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Inconsistent => f.write_str("the items that were read contradict each other"),
            Self::Store(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for PlanError {}

impl From<StoreError> for PlanError {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

/// What happens to one item.
#[derive(Clone, Debug)]
pub struct Action {
    /// The key of the item that is changed or checked.
    pub key: Key,
    /// How the item changes.
    pub change: Change,
    /// What must hold for the transaction to commit.
    pub guards: Vec<Guard>,
}

/// A condition with a name.
#[derive(Clone, Debug)]
pub struct Guard {
    /// The name of the condition, by which tests can switch it off.
    pub name: GuardName,
    /// What must hold of the item for the transaction to commit.
    pub test: Condition,
}

/// The names of the conditions under which transactions commit. Each is necessary: without it, some interleaving of
/// requests goes wrong (`docs/internals/storage.md`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum GuardName {
    /// The subject is as it was read.
    HeadRevision,
    /// The settings on which the operation depends have not changed since it read them.
    SettingsRevision,
    /// The settings that the transaction changes have not changed since they were read.
    ScopeRevision,
    /// A content that had no id when it was read still has none.
    FingerprintAbsent,
    /// A known content still has the id that was read.
    FingerprintSeen,
    /// The count of the versions that use an id still supports the decision to keep or remove its schema.
    FingerprintUses,
    /// A `Share` item, which counts some of the uses of a schema id, still has the id and count that the plan relies
    /// on. If a use is added, no import may have given the schema another id.
    ShareSeen,
    /// No other writer has stopped this registration or undelete, for example to remove a version that it refers to.
    IntentOpen,
    /// No schema has the new id yet. An import can take an id that the counter has not given out.
    IdAbsent,
    /// The referenced version is still the one that was read. If it has to be live, it is not soft-deleted either.
    TargetLive,
    /// The subject of a referenced version has not been deleted as a whole since it was read.
    TargetSubjectKept,
    /// The subject of a referenced version has no STRONG association.
    TargetNotStrong,
    /// A referenced version is still the latest, if the reference asked for the latest.
    TargetLatest,
    /// The version has got no new referrer since its referrers were read.
    VersionRefs,
    /// The version row that the transaction deletes is still the one that was read.
    VersionRevision,
    /// No version of the subject has got a new referrer since the subject's referrers were read.
    SubjectRefs,
    /// The permanent delete that is marked as finished is the one whose rows were removed, and not a later one.
    PurgeRevision,
    /// No registration has updated the context's record since the context was found empty.
    ContextUnused,
    /// A resource has the associations that were read.
    ResourceSeen,
    /// The drafts of the subject are as they were read.
    DraftsRevision,
    /// A KEK is as it was read.
    KekSeen,
    /// A KEK that is soft-deleted has no live DEK, and one that is deleted permanently has no DEK at all.
    KekUnused,
    /// The versions of a DEK are as they were read.
    DekSeen,
    /// A key or an exporter is as it was read.
    KeyRevision,
    /// The policy is as it was read.
    PolicyEpoch,
    /// The feed of changes is still on, or still off, as the process remembers it. Like `TurnSeen` and `FeedSeen`, this
    /// condition belongs to no single kind of transaction.
    SwitchSeen,
    /// No other change of the subject has entered the feed's outbox since the count of its changes was read.
    TurnSeen,
    /// The state of the feed, or a change that is being moved from its outbox to its log, is still as it was read.
    FeedSeen,
}

impl Plan {
    /// A transaction that does nothing yet.
    pub fn new(name: PlanName) -> Self {
        Self {
            name,
            actions: Vec::new(),
            effects: Vec::new(),
            released: Vec::new(),
            layout: None,
            epoch_update: name.raises(),
            held_until: 0,
            has_feed: None,
            expects_feed: None,
            counts: Counts::default(),
        }
    }

    /// Returns the most writes that the commit may add to this transaction, to record it in the feed of changes.
    pub(crate) fn feed_actions(&self) -> usize {
        if self.has_feed == Some(false) { 0 } else { crate::feed::MOST_ACTIONS }
    }

    /// Adds the change of one item. `PlanName::guards` must list its conditions for this kind of transaction.
    pub fn push(&mut self, key: Key, change: Change, guards: Vec<Guard>) {
        let known = |guard: &Guard| self.name.guards().contains(&guard.name);
        debug_assert!(guards.iter().all(known), "{:?}: a condition that is not listed: {guards:?}", self.name);
        self.actions.push(Action { key, change, guards });
    }
}

impl Guard {
    pub(crate) fn new(name: GuardName, test: Condition) -> Self {
        Self { name, test }
    }
}
