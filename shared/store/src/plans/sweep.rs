//! Sweeping the rows of a permanently deleted subject.

use super::references::ReferenceLedger;
use super::uses::{DeletedRow, UseLedger};
use crate::attributes::number;
use crate::items::head::PURGE_REVISION;
use crate::items::version::CREATED_AT_REVISION;
use crate::key::Key;
use crate::plan::{Guard, GuardName, Plan, PlanError};
use crate::protocol_guard::PlanName;
use crate::table::{Change, Edit, Test};
use registrar_model::{Sha256Hash, Subject};
use std::collections::BTreeSet;

/// The transaction that removes some rows with all items that belong to them. References within the subject are not counted
/// down, because their targets are deleted as well.
pub fn sweep_rows(subject: &Subject, rows: &[DeletedRow]) -> Result<Plan, PlanError> {
    let mut plan = Plan::new(PlanName::Sweep);
    let mut uses = UseLedger::new(subject.context());
    let mut references = ReferenceLedger::default();
    for swept in rows {
        let row = &swept.row;
        // Stops two sweepers from releasing one use twice.
        let same =
            Guard::new(GuardName::VersionRevision, Test::Is(CREATED_AT_REVISION, number(row.created_at_revision)));
        plan.push(Key::Version(subject.clone(), row.version), Change::Delete, vec![same]);
        plan.push(Key::Usage(subject.clone(), row.id, row.version), Change::Delete, Vec::new());
        uses.know(row.hash, swept.fingerprint.as_ref(), swept.other.as_ref());
        references.release(row.targets.iter().filter(|target| target.subject != *subject));
    }
    for swept in rows {
        uses.release(swept.row.hash, swept.row.id)?;
    }
    let lookups: BTreeSet<Sha256Hash> = rows.iter().map(|swept| swept.row.equality).collect();
    for equality in lookups {
        plan.push(Key::Lookup(subject.clone(), equality), Change::Delete, Vec::new());
    }
    uses.write(&mut plan)?;
    references.write(&mut plan, subject, &BTreeSet::new());
    Ok(plan)
}

/// The transaction that ends a sweep.
pub fn end_purge(subject: &Subject, purge_revision: u64) -> Plan {
    let mut plan = Plan::new(PlanName::EndSweep);
    let guard = Guard::new(GuardName::PurgeRevision, Test::Is(PURGE_REVISION, number(purge_revision)));
    plan.push(Key::Head(subject.clone()), Change::Update(vec![Edit::Remove(PURGE_REVISION)]), vec![guard]);
    plan
}
