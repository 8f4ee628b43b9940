//! `Plan`, a transaction that is built as a value before it is sent: which items change how, and under which named
//! conditions.

use super::guards::PlanName;
use super::key::Key;
use crate::references::intent::Intent;
use crate::response_cache::epochs::EpochUpdate;
use crate::table::{Change, Condition, Write};
use crate::{Counts, Effect, Layout, StoreError};
use std::fmt;

/// A transaction that has been built but not sent yet. It may have at most one action for each item, as DynamoDB
/// demands.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The kind of the transaction.
    pub name: PlanName,
    /// The changes and checks of items that make up the transaction, in any order.
    pub actions: Vec<Action>,
    /// The changes as audit events and the feed report them. It is empty if there is nothing to report, as for a
    /// cleanup.
    pub effects: Vec<Effect>,
    /// The writes that are made within the transaction instead of ahead of it ([`Plan::join`]).
    pub(crate) joined: Vec<Write>,
    /// Lists of the obsolete records of references that do not fit into this transaction. Those records are removed
    /// after the commit.
    pub(crate) released: Vec<Intent>,
    /// The table's format (layout), if the operation has read it from the registry-wide settings.
    pub(crate) layout: Option<Layout>,
    /// Which cached responses the transaction invalidates: none, those about its subjects, or all.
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
    /// The items of the transaction cannot be made, for example because they are too large.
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

/// The change or check of one item in a transaction, with the conditions on that item.
#[derive(Clone, Debug)]
pub struct Action {
    /// The key of the item that is changed or checked.
    pub key: Key,
    /// How the item changes.
    pub change: Change,
    /// What must hold for the transaction to commit.
    pub guards: Vec<Guard>,
}

/// A condition of a transaction on one item, with a name by which tests can switch it off.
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
    /// The condition that the subject's revision number is unchanged, so that no other writer has changed the subject.
    /// Without it, two writers both create version 2; a check passes against versions that are no longer the newest.
    HeadRevision,
    /// The condition that the settings on which the operation depends have not changed since it read them. Without it,
    /// a registration commits under a level or mode that was already changed.
    SettingsRevision,
    /// The condition that the settings of the registry or context, which the transaction replaces, are still as they
    /// were read. Without it, one of two concurrent changes of a scope is lost.
    ScopeRevision,
    /// The condition that a schema which had no id when it was looked up still has none. Without it, one content gets
    /// two ids.
    FingerprintAbsent,
    /// The condition that a schema still has the id that was read. Without it, a version gets an id that was released
    /// after it was read.
    FingerprintSeen,
    /// The condition that the count of the versions that use a schema id still justifies keeping or removing that id.
    /// Without it, the last use of an id is released twice, or an id is removed that is still used.
    FingerprintUses,
    /// A `Share` item, which counts some of the uses of a schema id, still has the id and count that the plan relies
    /// on. If a use is added, no import may have given the schema another id. Without it, a use is lost, or a version
    /// gets an id that is no longer the current one.
    ShareSeen,
    /// No other writer has stopped this registration or undelete, for example to remove a version that it refers to.
    /// Without it, a schema refers to a version whose delete has settled its pin.
    IntentOpen,
    /// The condition that no schema has the new id yet. An import can take an id that the counter has not given out.
    /// Without it, an import and the counter give one id to two contents.
    IdAbsent,
    /// The condition that a referenced version is still the one that was read, and is not soft-deleted if it has to be
    /// live. Without it, a schema refers to a version that was deleted.
    TargetLive,
    /// The condition that the subject of a referenced version has not been deleted as a whole since it was read.
    /// Without it, a schema refers to a version whose whole subject was deleted.
    TargetSubjectKept,
    /// The condition that the subject of a referenced version has no STRONG association. Without it, a schema refers to
    /// a subject that has just got a STRONG association.
    TargetNotStrong,
    /// The condition that a referenced version is still the latest of its subject, if the reference asked for the
    /// latest. Without it, a reference to the latest version names a version that is no longer the latest.
    TargetLatest,
    /// The condition that no further schema has begun to refer to the version since the version was read. Without it, a
    /// version is deleted or disabled that another writer has just referred to.
    VersionRefs,
    /// The condition that a version, which the cleanup of a deleted subject removes, is still the one that was read.
    /// Without it, two sweeps release one use twice; a new row is removed instead of the old one.
    VersionRevision,
    /// The condition that no further schema has begun to refer to any version of the subject since the subject was
    /// read. Without it, a subject is deleted, or gets a STRONG association, that another writer has just referred to.
    SubjectRefs,
    /// The condition that the permanent delete of a subject which is marked as finished is the one whose versions were
    /// removed, and not a later one. Without it, the sweep of an old delete ends a new one.
    PurgeRevision,
    /// The condition that no registration has begun in the context since its delete raised the revision of its
    /// settings. Without it, a context is removed in which another writer has just registered.
    ContextUnused,
    /// The condition that a resource, such as a topic, still has the associations that were read. Without it, one of
    /// two concurrent changes of a resource's associations is lost.
    ResourceSeen,
    /// The condition that the subject's list of drafts is unchanged since it was read. Without it, two drafts get one
    /// number; a discarded draft becomes a version.
    DraftsRevision,
    /// The condition that a key encryption key (KEK) is as it was read, or still does not exist. Without it, one of two
    /// changes of a KEK is lost; a DEK is created under a KEK that was deleted.
    KekSeen,
    /// The condition that a KEK has no live DEK when it is soft-deleted, and no DEK at all when it is deleted
    /// permanently. Without it, a KEK is deleted under which another writer has just created a DEK.
    KekUnused,
    /// The condition that the versions of a data encryption key (DEK) are as they were read. Without it, two producers
    /// both create version 1, and the records of one cannot be read.
    DekSeen,
    /// The condition that an API key or an exporter is as it was read, or still does not exist. Without it, a rotation
    /// brings a revoked key back, or one of two rotations is lost.
    KeyRevision,
    /// The condition that the access policy still has the revision that was read. Without it, two policies get the same
    /// number, and one replaces a policy that its writer has not read.
    PolicyEpoch,
    /// The feed of changes is still on, or still off, as the process remembers it. Like `TurnSeen` and `FeedSeen`, this
    /// condition belongs to no single kind of transaction. Without it, a change that reads no settings misses a feed
    /// that was just turned on.
    SwitchSeen,
    /// No other change of the subject has entered the feed's outbox since the count of its changes was read. Without
    /// it, one change of a subject overwrites another in the outbox.
    TurnSeen,
    /// The state of the feed, or a change that is being moved from its outbox to its log, is still as it was read.
    /// Without it, two processes assign one number.
    FeedSeen,
}

impl Plan {
    /// Creates an empty transaction of this kind.
    pub fn new(name: PlanName) -> Self {
        Self {
            name,
            actions: Vec::new(),
            effects: Vec::new(),
            joined: Vec::new(),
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

    /// Adds the change of one item to the transaction. The conditions in `guards` must be among those that
    /// `PlanName::guards` lists for this kind of transaction.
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
