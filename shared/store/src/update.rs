//! Single items that change beside transactions: counters, hints, records of contexts and the layout.

use crate::attributes::number;
use crate::key::Key;
use crate::retry_budget::NoAnswer;
use crate::table::{Change, Edit, Item, Test, Write, limits};
use crate::{ProtocolStep, Store, StoreError};
use std::sync::Arc;

impl Store {
    /// Changes one item, and again until the outcome is known, so a repeated change must do no harm. Returns the item
    /// afterwards; `None` if the test did not hold.
    pub(crate) async fn update(&self, key: Key, change: Change, test: Option<Test>) -> Result<Option<Item>, NoAnswer> {
        let write = Arc::new(Write { address: key.address(), change, tests: test.into_iter().collect() });
        limits::check_writes(std::slice::from_ref(&write)).map_err(NoAnswer::Failed)?;
        self.retry_call(|| self.shared.table.update(&write)).await
    }

    /// Sets a number to at least `least`. An absent item is created.
    pub(crate) async fn raise(&self, key: Key, attribute: &'static str, least: u64) -> Result<(), StoreError> {
        let test = self.enabled(ProtocolStep::OnlyUp).then_some(Test::NotReached(attribute, least));
        // If the test does not hold, the number is high enough already.
        self.update(key, Change::Update(vec![Edit::Set(attribute, number(least))]), test).await?;
        Ok(())
    }
}
