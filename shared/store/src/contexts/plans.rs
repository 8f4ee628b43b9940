//! Builds the transactions that create a schema context, change its description, and delete it.

use super::item::DESCRIPTION;
use crate::protocol::guards::PlanName;
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::subjects::head::REVISION;
use crate::table::attributes::text;
use crate::table::{Change, Condition, Edit};
use registrar_model::{ContextName, Update};

/// The transaction that creates a context, or changes the description of an existing one.
pub fn describe_context(context: &ContextName, description: &Update<String>) -> Plan {
    // Adding 0 creates the record if it is missing, and leaves the revision of an existing one as it is.
    let mut edits = vec![Edit::Add(REVISION, 0)];
    match description {
        Update::Keep => {}
        Update::Clear => edits.push(Edit::Remove(DESCRIPTION)),
        Update::Set(description) => edits.push(Edit::Set(DESCRIPTION, text(description.clone()))),
    }
    let mut plan = Plan::new(PlanName::DescribeContext);
    plan.push(Key::Context(context.clone()), Change::Update(edits), Vec::new());
    plan
}

/// Builds the transaction that removes a context's record. The caller has raised the context's settings to `revision`,
/// and then found the context empty. A registration that commits later must have read that revision and written it to
/// the record first, which makes this transaction fail.
pub fn remove_context(context: &ContextName, revision: u64) -> Plan {
    let mut plan = Plan::new(PlanName::RemoveContext);
    let guards = vec![Guard::new(GuardName::ContextUnused, Condition::Below(REVISION, revision))];
    plan.push(Key::Context(context.clone()), Change::Delete, guards);
    plan
}
