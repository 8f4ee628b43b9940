//! Builds the transaction that enables, deprecates or disables a version.
//!
//! Every change of a version's state, and every undelete, gives the version item a new `created_at_revision`. Readers
//! detect the change by that number. It also stops a running registration from referring to a version that was just
//! disabled: its notice to that version requires the number that it has read, and so fails.
//!
//! A version's state costs a read no extra round trip. The lookup item has a copy of the state, and the head names the
//! highest live version that is not disabled.
//!
//! When a version is disabled, or overwritten by an import, its referrers stay as they are. But a running registration
//! may have checked its schema against the earlier version, so the writer cancels such registrations by closing their
//! intents.

use super::delete::lookup_item;
use super::lookup::Lookup;
use super::row::{CREATED_AT_REVISION, REFS_REVISION, STATE_NOTE, VersionRow};
use super::state;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::subjects::head::HAS_DISABLED;
use crate::subjects::snapshot::SubjectSnapshot;
use crate::table::attributes::{number, text};
use crate::table::{Change, Condition, Edit, Value};
use registrar_model::{DatedState, Version};

/// A validated request to enable, deprecate or disable a version, with what its transaction needs.
#[derive(Debug)]
pub struct StateChange<'a> {
    /// The version's subject, with its state as the operation has read it.
    pub seen: SubjectSnapshot<'a>,
    /// The version whose state changes. It is not soft-deleted.
    pub row: &'a VersionRow,
    /// The index entry that finds a version of the subject by this version's schema, as it was read.
    pub lookup: Option<&'a Lookup>,
    /// The version's new state: enabled, deprecated or disabled.
    pub state: DatedState,
    /// The note that the version has after the change.
    pub note: Option<&'a str>,
    /// The subject's latest version after the change. `None` if all its live versions are disabled then.
    pub latest: Option<Version>,
}

/// Builds the transaction that changes the state of a version. The row gets a new `created_at_revision`, so that a
/// registration which has read the old state cannot add a reference to it.
pub fn set_state(change: &StateChange<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::SetState);
    let seen = change.seen;

    let mut head_edits = seen.set_latest(change.latest);
    if change.state.is_disabled() {
        head_edits.push(Edit::Set(HAS_DISABLED, Value::Flag(true)));
    }
    seen.write_head(&mut plan, head_edits, Vec::new());
    seen.list_as(&mut plan, seen.head.live, change.latest);

    let mut row = change.row.clone();
    row.state = change.state;
    row.created_at_revision = seen.next_revision();
    let mut edits = Vec::from(state::edits(row.state));
    edits.push(change.note.map_or(Edit::Remove(STATE_NOTE), |note| Edit::Set(STATE_NOTE, text(note.to_owned()))));
    edits.push(Edit::Set(CREATED_AT_REVISION, number(row.created_at_revision)));
    // Disabling must fail if a registration has begun to refer to this version since it was read.
    let no_new_pin = Guard::new(GuardName::VersionRefs, Condition::Counts(REFS_REVISION, row.refs_revision));
    let guards = if row.state.is_disabled() { vec![no_new_pin] } else { Vec::new() };
    plan.push(Key::Version(seen.subject.clone(), row.version), Change::Update(edits), guards);

    if let Some(lookup) = change.lookup.filter(|lookup| lookup.version == row.version) {
        let item = lookup_item(&row, lookup.several);
        plan.push(Key::Lookup(seen.subject.clone(), row.equality), Change::Put(item), Vec::new());
    }
    plan
}
