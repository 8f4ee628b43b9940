//! Builds the writes and conditions that protect the versions which a new schema refers to, and that release those
//! references when the referring version is removed (`docs/internals/storage.md`, "References").

use super::intent::Intent;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::subjects::head::{DELETED_THROUGH, INCOMING_REFERENCES_REVISION, LATEST, STRONG};
use crate::table::attributes::number;
use crate::table::limits::MAX_ACTIONS;
use crate::table::{Change, Condition, Edit};
use crate::versions::row::{CREATED_AT_REVISION, DELETED, REFS_REVISION, Target, VersionRow};
use registrar_model::Subject;
use std::collections::BTreeMap;

/// A version that a schema refers to, as a registration or an undelete has read it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReferenceTarget {
    /// The subject and number of the referenced version.
    pub target: Target,
    /// The revision of its subject at which the referenced version's row was written.
    pub created_at_revision: u64,
    /// The revision at which the referenced subject was last deleted as a whole, or 0.
    pub deleted_through: u64,
    /// Whether the referenced version must be live at the commit (rest-api.md §6.9 "validating as new").
    pub must_be_live: bool,
    /// Whether the referenced version must be the latest version of its subject at the commit: the reference was to −1.
    pub must_be_latest: bool,
}

/// Builds the writes that check the referenced versions and mark them as having a new referrer. A delete that has read
/// their referrers earlier then fails. The writes are sent singly, because single writes do not cancel each other as
/// transactions do.
pub(crate) fn notices(targets: &[ReferenceTarget]) -> Plan {
    let mut plan = Plan::new(PlanName::Pin);
    let mut heads = BTreeMap::new();
    for required in targets {
        let Target { subject, version } = &required.target;
        let same = Condition::Is(CREATED_AT_REVISION, number(required.created_at_revision));
        let conditions = [Some(same), required.must_be_live.then_some(Condition::Unset(DELETED))];
        let guards = conditions.into_iter().flatten().map(|test| Guard::new(GuardName::TargetLive, test)).collect();
        plan.push(Key::Version(subject.clone(), *version), Change::Update(vec![Edit::Add(REFS_REVISION, 1)]), guards);
        heads.insert(subject, required.deleted_through);
    }
    for (subject, deleted_through) in heads {
        let guards = vec![
            Guard::new(GuardName::TargetSubjectKept, Condition::Counts(DELETED_THROUGH, deleted_through)),
            // rest-api.md §6.1 C7
            Guard::new(GuardName::TargetNotStrong, Condition::Counts(STRONG, 0)),
        ];
        plan.push(Key::Head(subject.clone()), Change::Update(vec![Edit::Add(INCOMING_REFERENCES_REVISION, 1)]), guards);
    }
    plan
}

/// Adds the condition that each version which was referenced as the latest is still the latest, because recording a
/// reference does not prevent a newer version. `own`, the subject of the registration, is skipped, since its revision
/// is checked anyway.
pub(crate) fn check_latest(plan: &mut Plan, own: &Subject, targets: &[ReferenceTarget]) {
    let latest = targets.iter().filter(|required| required.must_be_latest).map(|required| &required.target);
    for Target { subject, version } in latest.filter(|target| target.subject != *own) {
        let guard = Guard::new(GuardName::TargetLatest, Condition::Is(LATEST, number(version.get())));
        plan.push(Key::Head(subject.clone()), Change::Check, vec![guard]);
    }
}

/// Adds the removal of the pins that record the references of `rows`. The transaction deletes up to `most` pins itself.
/// If a row's pins do not fit, the transaction stores a list of them, and they are removed after the commit. Call this
/// last, since it uses the room that the other writes leave.
pub(crate) fn release<'a>(
    plan: &mut Plan,
    subject: &Subject,
    rows: impl IntoIterator<Item = &'a VersionRow>,
    most: usize,
) {
    let intents: Vec<Intent> = rows.into_iter().filter_map(|row| Intent::of_row(subject, row)).collect();
    // One action may be needed for a guard item, one for the counts, one for an epoch, and two for the audit event.
    let mut room = MAX_ACTIONS.saturating_sub(plan.actions.len() + plan.feed_actions() + intents.len() + 5).min(most);
    for intent in intents {
        if let Some(left) = room.checked_sub(intent.targets.len()) {
            room = left;
            for pin in intent.pins() {
                plan.push(pin, Change::Delete, Vec::new());
            }
        } else {
            plan.push(intent.key(), intent.put(true), Vec::new());
            plan.released.push(intent);
        }
    }
}
