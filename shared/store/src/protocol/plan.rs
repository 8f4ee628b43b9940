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
    /// Which transaction it is.
    pub name: PlanName,
    /// Its actions, in any order.
    pub actions: Vec<Action>,
    /// What it changes, for the audit. Empty for housekeeping, such as a sweep.
    pub effects: Vec<Effect>,
    /// The closed intents that it writes, which are to be cleared after the commit.
    pub(crate) released: Vec<Intent>,
    /// The layout in a guard item that was read for it.
    pub(crate) layout: Option<Layout>,
    /// The epochs that it raises.
    pub(crate) epoch_update: EpochUpdate,
    /// Until when the settings that it checks are held, in milliseconds since the epoch.
    pub(crate) held_until: u64,
    /// The switch of the feed, if a guard item was read for it.
    pub(crate) has_feed: Option<bool>,
    /// Otherwise, the switch that it assumes and has as a condition.
    pub(crate) expects_feed: Option<bool>,
    /// How it changes the counts.
    pub(crate) counts: Counts,
}

/// Why there is no transaction for a decision.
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
    /// Which item.
    pub key: Key,
    /// How it changes.
    pub change: Change,
    /// What must hold for the transaction to commit.
    pub guards: Vec<Guard>,
}

/// A condition with a name.
#[derive(Clone, Debug)]
pub struct Guard {
    /// Its purpose.
    pub name: GuardName,
    /// Its test.
    pub test: Condition,
}

/// The conditions of the protocol. Each is necessary: a schedule goes wrong without it (`docs/internals/storage.md`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum GuardName {
    /// The subject is as it was read.
    HeadRevision,
    /// The settings consulted are as they were read.
    SettingsRevision,
    /// The settings being changed are as they were read.
    ScopeRevision,
    /// A new content is still new.
    FingerprintAbsent,
    /// A known content still has the id that was read.
    FingerprintSeen,
    /// The number of uses on which a release decided.
    FingerprintUses,
    /// A share has the id and the uses that were decided on, and is open if it takes a use.
    ShareSeen,
    /// No other writer has closed the intent.
    IntentOpen,
    /// A new id is free: imports take ids that the counter has not given out.
    IdAbsent,
    /// The version referred to is there, not deleted, and the one that was read.
    TargetLive,
    /// Its subject was not deleted as a whole.
    TargetSubjectKept,
    /// Its subject has no STRONG association.
    TargetNotStrong,
    /// It is the latest version, where that was asked for.
    TargetLatest,
    /// The version has got no pin since its pins were read.
    VersionRefs,
    /// A row that is deleted is the one that was read.
    VersionRevision,
    /// The subject has got no pin since its pins were read.
    SubjectRefs,
    /// The purge revision that is removed is the one that was swept.
    PurgeRevision,
    /// No registration has noted the context since it was found empty.
    ContextUnused,
    /// A resource has the associations that were read.
    ResourceSeen,
    /// The drafts of the subject are as they were read.
    DraftsRevision,
    /// A KEK is as it was read.
    KekSeen,
    /// A KEK that is deleted has no DEK that forbids it.
    KekUnused,
    /// The versions of a DEK are as they were read.
    DekSeen,
    /// A key or an exporter is as it was read.
    KeyRevision,
    /// The policy is as it was read.
    PolicyEpoch,
    /// The switch of the feed is as the process remembers it. Like the next two, it belongs to no single kind of
    /// transaction.
    SwitchSeen,
    /// No other change of the subject has entered the outbox since its turn was read.
    TurnSeen,
    /// The head of the feed is as it was read.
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

    /// The most actions that the feed adds to it at its commit.
    pub(crate) fn feed_actions(&self) -> usize {
        if self.has_feed == Some(false) { 0 } else { crate::feed::MOST_ACTIONS }
    }

    /// Adds an action, whose conditions must be among those of the transaction.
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
