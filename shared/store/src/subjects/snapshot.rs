//! A subject and its settings as an operation has read them, and the writes that every transaction on it makes.
//!
//! The subject's *head* holds its state, and its *revision* grows with every write (`docs/internals/storage.md#terms`).

use super::directory::{ALIAS, STATE, state_of};
use super::head::{APART, CONFIG, Head, LAST_LATEST, LATEST, MODE, REVISION};
use crate::Layout;
use crate::protocol::key::{Key, Scope};
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::settings::item::SettingsItem;
use crate::table::attributes::{number, text};
use crate::table::{Change, Condition, Edit};
use registrar_model::{Subject, Version};

/// Which copy and revision of the settings of the registry or of a context an operation has read. Its transaction
/// checks that they are unchanged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingsSeen {
    /// The scope whose settings were read: the registry or a context.
    pub scope: Scope,
    /// Which of the 16 copies of the settings was read.
    pub copy: u8,
    /// The revision of the settings when they were read.
    pub revision: u64,
    layout: Option<Layout>,
    held_until: u64,
    has_feed: bool,
}

impl SettingsSeen {
    /// Records that `item` was read as the copy number `copy` of the settings of `scope`.
    pub fn new(scope: Scope, copy: u8, item: &SettingsItem) -> Self {
        Self {
            scope,
            copy,
            revision: item.revision,
            layout: item.layout,
            held_until: item.held_until,
            has_feed: item.has_feed,
        }
    }

    /// Adds to the transaction the condition that these settings still have the revision that was read.
    pub(crate) fn check(&self, plan: &mut Plan) {
        let guard = Guard::new(GuardName::SettingsRevision, Condition::Counts(REVISION, self.revision));
        plan.push(Key::Settings(self.scope.clone(), self.copy), Change::Check, vec![guard]);
        plan.layout = plan.layout.or(self.layout);
        plan.held_until = plan.held_until.max(self.held_until);
        if self.scope == Scope::Shared {
            plan.has_feed = Some(self.has_feed);
        }
    }
}

/// A subject's state and settings as an operation has read them. Its transaction commits only if they are unchanged.
#[derive(Clone, Copy, Debug)]
pub struct SubjectSnapshot<'a> {
    /// The subject that the operation has read.
    pub subject: &'a Subject,
    /// The subject's state when it was read.
    pub head: &'a Head,
    /// The settings that the operation has read. They must be unchanged at the commit.
    pub settings: &'a [SettingsSeen],
}

impl SubjectSnapshot<'_> {
    /// Returns the most writes that the feed of changes adds to a transaction on this subject, or 0 if the feed is off.
    pub fn feed_actions(&self) -> usize {
        if self.settings.iter().any(|seen| seen.has_feed) { crate::feed::MOST_ACTIONS } else { 0 }
    }

    /// Returns the revision number that the subject has after the transaction.
    pub(crate) fn next_revision(&self) -> u64 {
        self.head.revision + 1
    }

    /// Adds the write that applies `edits` to the subject's state (its head) and raises its revision. The transaction
    /// then commits only if that state, and all settings that the operation has read, are unchanged.
    pub(crate) fn write_head(&self, plan: &mut Plan, edits: Vec<Edit>, guards: Vec<Guard>) {
        self.write_only_head(plan, edits, guards);
        self.settings.iter().for_each(|seen| seen.check(plan));
    }

    /// Adds the write of the subject's state like [`SubjectSnapshot::write_head`], but no conditions on the settings. A
    /// transaction on several subjects adds those itself, since the subjects may share their settings.
    pub(crate) fn write_only_head(&self, plan: &mut Plan, mut edits: Vec<Edit>, mut guards: Vec<Guard>) {
        plan.counts.change_head(self.head, &edits);
        edits.push(Edit::Set(REVISION, number(self.next_revision())));
        guards.push(Guard::new(GuardName::HeadRevision, Condition::Counts(REVISION, self.head.revision)));
        plan.push(Key::Head(self.subject.clone()), Change::Update(edits), guards);
    }

    /// Returns the edits of the head that make `latest` the latest version. With `None`, they record which one it was.
    pub(crate) fn set_latest(&self, latest: Option<Version>) -> Vec<Edit> {
        let mut edits = vec![set_version(LATEST, latest)];
        if latest.is_none() && self.head.latest.is_some() {
            edits.push(set_version(LAST_LATEST, self.head.latest));
        }
        edits
    }

    /// Removes the subject's configuration and mode, which it loses with its last version (rest-api.md §6.7). Returns
    /// the edits that the caller must apply to the head.
    pub(crate) fn drop_settings(&self, plan: &mut Plan) -> [Edit; 4] {
        if self.head.config_apart {
            plan.push(Key::SubjectConfig(self.subject.clone()), Change::Delete, Vec::new());
        }
        [CONFIG, APART, ALIAS, MODE].map(Edit::Remove)
    }

    /// Updates the subject's state in the list of subjects, if the new `live` count and `latest` version change it.
    pub(crate) fn list_as(&self, plan: &mut Plan, live: u64, latest: Option<Version>) {
        if state_of(live, latest) != state_of(self.head.live, self.head.latest) {
            let edit = Edit::Set(STATE, text(state_of(live, latest)));
            plan.push(Key::Directory(self.subject.clone()), Change::Update(vec![edit]), Vec::new());
        }
    }

    /// Removes the subject from the list of subjects, since it has no versions left. If it has a mode or an alias, its
    /// entry stays, and only says that there are no versions.
    pub(crate) fn unlist_versions(&self, plan: &mut Plan) {
        if self.head.mode.is_none() && self.head.alias().is_none() {
            return self.unlist(plan);
        }
        plan.push(Key::Directory(self.subject.clone()), Change::Update(vec![Edit::Remove(STATE)]), Vec::new());
    }

    pub(crate) fn unlist(&self, plan: &mut Plan) {
        plan.push(Key::Directory(self.subject.clone()), Change::Delete, Vec::new());
    }
}

/// Returns the edit that sets the attribute `name` to a version number, or removes it for `None`.
pub(crate) fn set_version(name: &'static str, version: Option<Version>) -> Edit {
    version.map_or(Edit::Remove(name), |version| Edit::Set(name, number(version.get())))
}
