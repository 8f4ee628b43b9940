//! Builds the transactions that delete a whole subject, softly or permanently. They mark the item with the subject's
//! state (its head) rather than each version, so their size does not depend on the number of versions.

use super::codec::encode_versions;
use super::directory::{HAS_MODE, STATE};
use super::head::{
    DELETED_BEFORE, DELETED_THROUGH, HAS_REFERENCES, HIGHEST, INCOMING_REFERENCES_REVISION, LIVE, MODE, PURGE_REVISION,
    PURGED, TOTAL,
};
use super::snapshot::SubjectSnapshot;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::settings::plans::mode_value;
use crate::table::attributes::{binary, number};
use crate::table::{Change, Condition, Edit, Value};
use registrar_model::{Mode, Version};

/// Builds the transaction that soft-deletes a subject. All versions created up to now then count as deleted.
pub fn soft_delete_subject(seen: SubjectSnapshot<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::DeleteSubject);
    seen.write_head(&mut plan, dead_rows(seen), unreferenced(seen));
    seen.list_as(&mut plan, 0, None);
    plan
}

/// Builds the transaction that deletes a subject permanently. Later transactions remove the items of its versions.
/// Until they have ended, the subject's state lists the deleted `versions`, for a client that repeats the request.
pub fn purge_subject(seen: SubjectSnapshot<'_>, versions: &[Version]) -> Plan {
    let mut plan = Plan::new(PlanName::PurgeSubject);
    let mut edits = purge(&mut plan, seen);
    edits.push(Edit::Set(PURGED, binary(encode_versions(versions))));
    seen.write_head(&mut plan, edits, unreferenced(seen));
    seen.unlist(&mut plan);
    plan
}

/// Builds the transaction that empties a subject for an import. It deletes all versions permanently and sets the
/// subject's mode, but keeps its configuration.
pub fn clear_subject(seen: SubjectSnapshot<'_>, mode: Mode) -> Plan {
    let mut plan = Plan::new(PlanName::ClearSubject);
    let mut edits = no_rows(seen);
    edits.push(Edit::Set(MODE, mode_value(mode)));
    seen.write_head(&mut plan, edits, unreferenced(seen));
    let listed = vec![Edit::Remove(STATE), Edit::Set(HAS_MODE, Value::Flag(true))];
    plan.push(Key::Directory(seen.subject.clone()), Change::Update(listed), Vec::new());
    plan
}

/// Returns the edits that mark a subject's state as permanently deleted, without versions and settings. If a large
/// configuration has an item of its own, its removal is added to `plan`.
pub(crate) fn purge(plan: &mut Plan, seen: SubjectSnapshot<'_>) -> Vec<Edit> {
    let mut edits = no_rows(seen);
    edits.extend(seen.drop_settings(plan));
    edits
}

fn no_rows(seen: SubjectSnapshot<'_>) -> Vec<Edit> {
    let mut edits = dead_rows(seen);
    edits.extend([
        Edit::Set(TOTAL, number(0)),
        Edit::Remove(HIGHEST),
        Edit::Set(PURGE_REVISION, number(seen.next_revision())),
        Edit::Remove(HAS_REFERENCES),
    ]);
    edits
}

fn dead_rows(seen: SubjectSnapshot<'_>) -> Vec<Edit> {
    let mut edits = vec![Edit::Set(DELETED_THROUGH, number(seen.next_revision())), Edit::Set(LIVE, number(0))];
    edits.extend(seen.set_latest(None));
    if seen.head.deleted_through > 0 {
        edits.push(Edit::Set(DELETED_BEFORE, number(seen.head.deleted_through)));
    }
    edits
}

/// Returns the condition that the subject has got no new referrer since it was read. A new referrer does not raise the
/// subject's revision, so the condition tests a separate counter of incoming references.
pub(crate) fn unreferenced(seen: SubjectSnapshot<'_>) -> Vec<Guard> {
    vec![Guard::new(
        GuardName::SubjectRefs,
        Condition::Counts(INCOMING_REFERENCES_REVISION, seen.head.incoming_references_revision),
    )]
}
