//! Computes how a transaction changes a *share*, one of up to 16 counters of the versions that use a schema id. The
//! count is split so that subjects which register the same schema rarely conflict (see the module `uses`).

use super::fingerprint::{Share, USES};
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan, PlanError};
use crate::references::intent::CLOSED;
use crate::table::attributes::number;
use crate::table::{Change, Condition, Edit, Value};
use crate::versions::row::ID;
use registrar_model::SchemaId;

/// How a transaction changes one `Share` item, which counts the uses of a schema id in a sixteenth of the subjects.
pub(crate) struct ShareChange {
    before: Option<Share>,
    after: Option<Share>,
    is_used: bool,
}

impl ShareChange {
    pub(crate) fn of(share: Option<Share>) -> Self {
        Self { before: share, after: share, is_used: false }
    }

    pub(crate) fn exists(&self) -> bool {
        self.after.is_some()
    }

    /// Counts one more version that uses `id`, the schema's current id. Returns false, and counts nothing, if this item
    /// dates from before an import changed the schema's id.
    pub(crate) fn take(&mut self, id: SchemaId) -> bool {
        let share = self.after.get_or_insert(Share { id, uses: 0, closed: false });
        let takes = share.id == id && !share.closed;
        share.uses += u64::from(takes);
        self.is_used |= takes;
        takes
    }

    /// Subtracts one from this item's count of the versions that use `id`. The item is deleted when that reaches 0.
    pub(crate) fn release(&mut self, id: SchemaId) -> Result<(), PlanError> {
        let share = self.after.as_mut().filter(|share| share.id == id).ok_or(PlanError::Inconsistent)?;
        share.uses = share.uses.saturating_sub(1);
        self.after.take_if(|share| share.uses == 0);
        self.is_used = true;
        Ok(())
    }

    /// Returns by how much the transaction changes the number of `Share` items that accept new uses of the schema id: 1
    /// if it creates this one, −1 if it deletes one that still accepted uses, and otherwise 0.
    pub(crate) fn opened(&self) -> i64 {
        let open = |share: Option<Share>| i64::from(share.is_some_and(|share| !share.closed));
        open(self.after) - open(self.before)
    }

    /// Adds the write of this `Share` item, which counts uses of a schema id, to the plan if the item changes. `closes`
    /// says that the schema gets another id. An item that stays is then marked, so that it accepts no new uses.
    pub(crate) fn write(&self, plan: &mut Plan, key: Key, closes: bool) {
        let mut edits = Vec::from_iter(closes.then_some(Edit::Set(CLOSED, Value::Flag(true))));
        let mut conditions = Vec::new();
        let change = match (self.before, self.after) {
            (Some(before), after) if self.is_used => {
                conditions.push(Condition::Is(ID, number(before.id.get())));
                conditions.extend((!before.closed).then_some(Condition::Unset(CLOSED)));
                if let Some(after) = after {
                    conditions.push(Condition::Above(USES, before.uses.saturating_sub(after.uses)));
                    edits.push(Edit::Add(USES, after.uses.wrapping_sub(before.uses).cast_signed()));
                    Change::Update(edits)
                } else {
                    conditions.push(Condition::Counts(USES, before.uses));
                    Change::Delete
                }
            }
            (None, Some(new)) => {
                conditions.push(Condition::Absent);
                Change::Put(vec![(ID, number(new.id.get())), (USES, number(new.uses))])
            }
            _ if closes => Change::Update(edits),
            _ => return,
        };
        plan.push(key, change, conditions.into_iter().map(|test| Guard::new(GuardName::ShareSeen, test)).collect());
    }
}
