//! Builds the transactions that delete one version of a subject, softly or permanently.

use super::lookup::SEVERAL;
use super::row::{
    CREATED_AT_REVISION, DELETED, DISCRIMINATOR, FIRST_WRITTEN, HASH, ID, NUMBER, REFS_REVISION, VersionRow, WRITTEN,
    encode_discriminator,
};
use super::state;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan, PlanError};
use crate::references::plans::release;
use crate::schemas::uses::{DeletedRow, UseLedger};
use crate::subjects::head::{HAS_REFERENCES, HIGHEST, LIVE, TOTAL};
use crate::subjects::snapshot::{SubjectSnapshot, set_version};
use crate::table::attributes::{binary, number, text};
use crate::table::{Change, Condition, Edit, Value};
use registrar_model::{Sha256Hash, Subject, Version};

/// How a lookup row, the index entry that finds a subject's version by its schema, changes when a version with that
/// schema is deleted or overwritten.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LookupAfter {
    /// The index entry for the schema points to another version, and stays as it is.
    Keep,
    /// The index entry for the schema stays, but is marked as deleted, because its version is soft-deleted now.
    Deleted,
    /// The index entry for the schema now points to this other version, which has the same schema. Further ones may
    /// too.
    Means(Box<VersionRow>),
    /// No other version of the subject has the schema, so its index entry is removed, and so is its entry in the search
    /// index.
    Gone,
}

/// A validated soft delete of one version, with what its transaction needs.
#[derive(Debug)]
pub struct SoftDeleteVersion<'a> {
    /// The version's subject, with its state as the operation has read it.
    pub seen: SubjectSnapshot<'a>,
    /// The version that is to be soft-deleted.
    pub row: &'a VersionRow,
    /// The subject's latest version after the delete.
    pub latest: Option<Version>,
    /// How the delete changes the index entry that finds a version of the subject by this schema.
    pub lookup: LookupAfter,
    /// The time of the delete, in milliseconds since the epoch.
    pub written: u64,
    /// The time of the version's registration, if that is to be kept.
    pub first_written: Option<u64>,
}

/// Builds the transaction that soft-deletes one version.
pub fn soft_delete_version(delete: &SoftDeleteVersion<'_>) -> Plan {
    let mut plan = Plan::new(PlanName::DeleteVersion);
    let seen = delete.seen;
    let live = seen.head.live.saturating_sub(1);
    let mut head_edits = vec![Edit::Set(LIVE, number(live))];
    head_edits.extend(seen.set_latest(delete.latest));
    seen.write_head(&mut plan, head_edits, Vec::new());
    seen.list_as(&mut plan, live, delete.latest);
    let mut edits = vec![Edit::Set(DELETED, Value::Flag(true)), Edit::Set(WRITTEN, number(delete.written))];
    edits.extend(delete.first_written.map(|time| Edit::Set(FIRST_WRITTEN, number(time))));
    let unreferenced = Guard::new(GuardName::VersionRefs, Condition::Counts(REFS_REVISION, delete.row.refs_revision));
    plan.push(Key::Version(seen.subject.clone(), delete.row.version), Change::Update(edits), vec![unreferenced]);
    let usage = Key::Usage(seen.subject.clone(), delete.row.id, delete.row.version);
    plan.push(usage, Change::Put(vec![(WRITTEN, number(delete.written))]), Vec::new());
    delete.lookup.write(&mut plan, seen.subject, delete.row.equality);
    plan
}

/// A validated permanent delete of one version, with what its transaction needs.
#[derive(Debug)]
pub struct PurgeVersion<'a> {
    /// The version's subject, with its state as the operation has read it.
    pub seen: SubjectSnapshot<'a>,
    /// The soft-deleted version that is to be deleted permanently, with the counts of uses of its schema id.
    pub row: &'a DeletedRow,
    /// The subject's highest version after the delete, soft-deleted ones included.
    pub highest: Option<Version>,
    /// How the delete changes the index entry that finds a version of the subject by this schema.
    pub lookup: LookupAfter,
    /// Whether the subject keeps its configuration and mode if this was its last version.
    pub keep_settings: bool,
    /// The most pins (records of references) that the transaction removes. The rest are removed after the commit.
    pub pins_per_commit: usize,
}

/// Builds the transaction that deletes one soft-deleted version permanently. If that was the subject's last version,
/// the subject also leaves the list of subjects, unless it keeps a mode or an alias.
pub fn purge_version(delete: &PurgeVersion<'_>) -> Result<Plan, PlanError> {
    let mut plan = Plan::new(PlanName::PurgeVersion);
    let seen = delete.seen;
    let row = &delete.row.row;

    let total = seen.head.total.saturating_sub(1);
    let mut head_edits = vec![Edit::Set(TOTAL, number(total)), set_version(HIGHEST, delete.highest)];
    if total == 0 {
        head_edits.push(Edit::Remove(HAS_REFERENCES));
        if delete.keep_settings {
            seen.unlist_versions(&mut plan);
        } else {
            head_edits.extend(seen.drop_settings(&mut plan));
            seen.unlist(&mut plan);
        }
    }
    seen.write_head(&mut plan, head_edits, Vec::new());

    let no_new_referrer = Guard::new(GuardName::VersionRefs, Condition::Counts(REFS_REVISION, row.refs_revision));
    plan.push(Key::Version(seen.subject.clone(), row.version), Change::Delete, vec![no_new_referrer]);
    plan.push(Key::Usage(seen.subject.clone(), row.id, row.version), Change::Delete, Vec::new());
    delete.lookup.write(&mut plan, seen.subject, row.equality);

    // The version gives up its use of the schema id, and its pins on the versions that it refers to.
    let mut uses = UseLedger::new(seen.subject);
    uses.release(delete.row)?;
    uses.write(&mut plan);
    release(&mut plan, seen.subject, [row], delete.pins_per_commit);
    Ok(plan)
}

impl LookupAfter {
    pub(crate) fn write(&self, plan: &mut Plan, subject: &Subject, equality: Sha256Hash) {
        let change = match self {
            Self::Keep => return,
            Self::Gone => {
                plan.push(Key::SearchHint(subject.clone(), equality), Change::Delete, Vec::new());
                Change::Delete
            }
            Self::Deleted => Change::Update(vec![Edit::Set(DELETED, Value::Flag(true))]),
            Self::Means(row) => Change::Put(lookup_item(row, true)),
        };
        plan.push(Key::Lookup(subject.clone(), equality), change, Vec::new());
    }
}

/// Returns the attributes of the index entry (lookup row) that finds the version `row` by its schema. `several` says
/// that other versions of the subject may have the same schema.
pub(crate) fn lookup_item(row: &VersionRow, several: bool) -> Vec<(&'static str, Value<'static>)> {
    let mut item = vec![
        (NUMBER, number(row.version.get())),
        (ID, number(row.id.get())),
        (HASH, binary(row.hash.0)),
        (CREATED_AT_REVISION, number(row.created_at_revision)),
    ];
    item.extend(several.then_some((SEVERAL, Value::Flag(true))));
    item.extend(state::attributes(row.state).into_iter().flatten());
    item.extend(encode_discriminator(&row.discriminator).map(|discriminator| (DISCRIMINATOR, text(discriminator))));
    if row.deleted {
        item.push((DELETED, Value::Flag(true)));
    }
    item
}
