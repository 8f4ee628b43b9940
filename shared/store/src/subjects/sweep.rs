//! Builds the transactions that remove a subject's versions from the table after the subject was deleted permanently.
//! This cleanup is called a sweep.

use super::head::{PURGE_REVISION, PURGED};
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan, PlanError};
use crate::references::plans::release;
use crate::schemas::uses::{DeletedRow, UseLedger};
use crate::table::attributes::number;
use crate::table::{Change, Condition, Edit};
use crate::versions::row::CREATED_AT_REVISION;
use crate::{Gauge, Store, StoreError};
use registrar_model::{Sha256Hash, Subject};
use std::collections::BTreeSet;

/// Builds the transaction that removes some versions of a permanently deleted subject, with all items that belong to
/// them. It removes at most `pins_per_commit` records of their references. The rest are removed after the commit.
pub fn sweep_rows(subject: &Subject, rows: &[DeletedRow], pins_per_commit: usize) -> Result<Plan, PlanError> {
    let mut plan = Plan::new(PlanName::Sweep);
    let mut uses = UseLedger::new(subject);
    for swept in rows {
        let row = &swept.row;
        // Stops two sweepers from releasing one use twice.
        let same =
            Guard::new(GuardName::VersionRevision, Condition::Is(CREATED_AT_REVISION, number(row.created_at_revision)));
        plan.push(Key::Version(subject.clone(), row.version), Change::Delete, vec![same]);
        plan.push(Key::Usage(subject.clone(), row.id, row.version), Change::Delete, Vec::new());
        uses.release(swept)?;
    }
    let lookups: BTreeSet<Sha256Hash> = rows.iter().map(|swept| swept.row.equality).collect();
    for equality in lookups {
        plan.push(Key::Lookup(subject.clone(), equality), Change::Delete, Vec::new());
        plan.push(Key::SearchHint(subject.clone(), equality), Change::Delete, Vec::new());
    }
    uses.write(&mut plan);
    release(&mut plan, subject, rows.iter().map(|swept| &swept.row), pins_per_commit);
    Ok(plan)
}

/// Builds the transaction that records that all versions of a permanently deleted subject have been removed from the
/// table.
pub fn end_purge(subject: &Subject, purge_revision: u64) -> Plan {
    let mut plan = Plan::new(PlanName::EndSweep);
    plan.counts[Gauge::UnsweptSubjects] -= 1;
    let guard = Guard::new(GuardName::PurgeRevision, Condition::Is(PURGE_REVISION, number(purge_revision)));
    plan.push(
        Key::Head(subject.clone()),
        Change::Update(vec![Edit::Remove(PURGE_REVISION), Edit::Remove(PURGED)]),
        vec![guard],
    );
    plan
}

impl Store {
    /// Scans the table for permanently deleted subjects whose cleanup has not ended, so that versions may be left in
    /// the table.
    pub async fn unswept_subjects(&self) -> Result<Vec<Subject>, StoreError> {
        let mut subjects = Vec::new();
        self.scan_each(|address, item| {
            if item.get(PURGE_REVISION).is_some()
                && let Some(Key::Head(subject)) = Key::parse(&address.pk, &address.sk)
            {
                subjects.push(subject);
            }
            Ok(())
        })
        .await?;
        Ok(subjects)
    }
}
