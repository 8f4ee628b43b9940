//! Sending a plan: one transaction, repeated unchanged until its outcome is known.

use crate::plan::{Action, Guard, Plan};
use crate::protocol_guard::{PlanName, ProtocolGuard, ProtocolStep};
use crate::retry_budget::NoAnswer;
use crate::table::{Outcome, Transaction, Write, limits};
use crate::{Store, StoreError};
use std::sync::Arc;

impl Store {
    /// Commits a plan, or learns that a condition failed. After a conflict or throttling it is sent again. If an answer is
    /// lost, it is sent again with the same token, so the plan takes effect at most once.
    ///
    /// # Errors
    /// [`StoreError::OutcomeUnknown`] if the time is over and an attempt was not answered.
    pub async fn commit(&self, plan: Plan) -> Result<Outcome, StoreError> {
        let writes: Vec<Write> = plan.actions.into_iter().map(|action| self.write(plan.name, action)).collect();
        limits::check_writes(&writes)?;
        let transaction = Arc::new(Transaction { writes, token: self.runtime().token() });
        let sent = self.retry_call(|| async {
            let mut transaction = Arc::clone(&transaction);
            if !self.enabled(ProtocolStep::SameToken) {
                Arc::make_mut(&mut transaction).token = self.runtime().token();
            }
            self.shared.table.commit(&transaction).await
        });
        let outcome = sent.await.map_err(NoAnswer::of_change)?;
        if outcome == Outcome::Committed {
            self.deadline.renew(self.runtime().now());
        }
        Ok(outcome)
    }

    fn write(&self, plan: PlanName, action: Action) -> Write {
        let is_kept = |guard: &Guard| !self.shared.dropped.contains(&ProtocolGuard::Guard(plan, guard.name));
        let tests = action.guards.into_iter().filter(is_kept).map(|guard| guard.test).collect();
        Write { address: action.key.address(), change: action.change, tests }
    }
}
