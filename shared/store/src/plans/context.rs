//! Deleting a context.

use crate::items::head::REVISION;
use crate::key::Key;
use crate::plan::{Guard, GuardName, Plan};
use crate::protocol_guard::PlanName;
use crate::table::{Change, Test};
use registrar_model::ContextName;

/// The transaction that removes a context's record, once the context was found empty after its settings had moved to
/// `revision`. A registration that commits later has read them since, and noted that in the record first.
pub fn remove_context(context: &ContextName, revision: u64) -> Plan {
    let mut plan = Plan::new(PlanName::RemoveContext);
    let guards = vec![Guard::new(GuardName::ContextUnused, Test::Below(REVISION, revision))];
    plan.push(Key::Context(context.clone()), Change::Delete, guards);
    plan
}
