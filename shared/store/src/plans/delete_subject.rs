//! Deleting a subject as a whole: one write of its head, whatever its size.

use super::Seen;
use super::settings::mode_value;
use crate::attributes::number;
use crate::items::directory::{HAS_MODE, STATE};
use crate::items::head::{
    CONFIG, DELETED_THROUGH, HAS_REFERENCES, HIGHEST, INCOMING_REFERENCES_REVISION, LATEST, LIVE, MODE, PURGE_REVISION,
    TOTAL,
};
use crate::key::Key;
use crate::plan::{Guard, GuardName, Plan};
use crate::protocol_guard::PlanName;
use crate::table::{Change, Edit, Test, Value};
use registrar_model::Mode;

/// The transaction of a soft delete: rows created up to now are dead.
pub fn soft_delete_subject(seen: Seen<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::DeleteSubject);
    seen.write_head(&mut plan, dead_rows(seen), unreferenced(seen));
    seen.list_as(&mut plan, false);
    plan
}

/// The transaction that commits a permanent delete. A sweep then removes the rows, as the purge revision demands.
pub fn purge_subject(seen: Seen<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::PurgeSubject);
    seen.write_head(&mut plan, purge(seen), unreferenced(seen));
    seen.unlist(&mut plan);
    plan
}

/// The transaction that clears a subject for an import: a permanent delete that keeps the settings and sets the mode.
pub fn clear_subject(seen: Seen<'_>, mode: Mode) -> Plan {
    let mut plan = Plan::new(PlanName::ClearSubject);
    let mut edits = no_rows(seen);
    edits.push(Edit::Set(MODE, mode_value(mode)));
    seen.write_head(&mut plan, edits, unreferenced(seen));
    let listed = vec![Edit::Remove(STATE), Edit::Set(HAS_MODE, Value::Flag(true))];
    plan.push(Key::Directory(seen.subject.clone()), Change::Update(listed), Vec::new());
    plan
}

/// The changes of the head by a permanent delete.
pub(super) fn purge(seen: Seen<'_>) -> Vec<Edit> {
    let mut edits = no_rows(seen);
    // With its last version a subject loses its settings (rest-api.md §6.7).
    edits.extend([Edit::Remove(CONFIG), Edit::Remove(MODE)]);
    edits
}

fn no_rows(seen: Seen<'_>) -> Vec<Edit> {
    let mut edits = dead_rows(seen);
    edits.extend([
        Edit::Set(TOTAL, number(0)),
        Edit::Remove(HIGHEST),
        Edit::Set(PURGE_REVISION, number(seen.next_revision())),
        Edit::Remove(HAS_REFERENCES),
    ]);
    edits
}

fn dead_rows(seen: Seen<'_>) -> Vec<Edit> {
    vec![Edit::Set(DELETED_THROUGH, number(seen.next_revision())), Edit::Set(LIVE, number(0)), Edit::Remove(LATEST)]
}

/// References change without a new revision of the head, so they have a revision of their own.
pub(super) fn unreferenced(seen: Seen<'_>) -> Vec<Guard> {
    vec![Guard::new(
        GuardName::SubjectRefs,
        Test::Counts(INCOMING_REFERENCES_REVISION, seen.head.incoming_references_revision),
    )]
}
