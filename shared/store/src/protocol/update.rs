//! Writes single items outside of any transaction, such as id counters, entries of the search index, and the items that
//! a registration writes before it commits.

use super::key::Key;
use super::retry_budget::NoResponse;
use crate::table::attributes::number;
use crate::table::{Change, Condition, Edit, Item, Write, limits};
use crate::{ProtocolStep, Store, StoreError};
use futures_util::future::try_join_all;
use std::sync::Arc;

/// The most single writes that are sent concurrently. Each of them takes a connection.
const SIDE_BY_SIDE: usize = 30;

impl Store {
    /// Changes one item outside a transaction. It sends the write again if a response is lost, so a repeated change
    /// must do no harm. Returns the changed item, or `None` if the condition `test` did not hold.
    pub(crate) async fn update(
        &self,
        key: Key,
        change: Change,
        test: Option<Condition>,
    ) -> Result<Option<Item>, NoResponse> {
        self.write_alone(Write { address: key.address(), change, conditions: test.into_iter().collect() }).await
    }

    /// Sends the writes outside of any transaction, several at a time. Stops and returns `false` if the condition of
    /// one does not hold.
    pub(crate) async fn write_each(&self, writes: Vec<Write>) -> Result<bool, StoreError> {
        for group in writes.chunks(SIDE_BY_SIDE) {
            let written = try_join_all(group.iter().map(|write| self.write_alone(write.clone()))).await?;
            if written.contains(&None) {
                return Ok(false);
            }
            if group.len() == SIDE_BY_SIDE {
                // As much progress as a commit.
                self.deadline.renew(self.runtime().now());
            }
        }
        Ok(true)
    }

    async fn write_alone(&self, write: Write) -> Result<Option<Item>, NoResponse> {
        self.before_write().await.map_err(NoResponse::Failed)?;
        let write = Arc::new(write);
        limits::check_writes(std::slice::from_ref(&write)).map_err(NoResponse::Failed)?;
        self.retry_call(|| self.shared.table.update(&write)).await
    }

    /// Raises the number `attribute` of an item to `least`, unless it is that high already. An absent item is created.
    pub(crate) async fn raise(&self, key: Key, attribute: &'static str, least: u64) -> Result<(), StoreError> {
        let test = self.enabled(ProtocolStep::OnlyUp).then_some(Condition::NotReached(attribute, least));
        // If the test does not hold, the number is high enough already.
        self.update(key, Change::Update(vec![Edit::Set(attribute, number(least))]), test).await?;
        Ok(())
    }
}
