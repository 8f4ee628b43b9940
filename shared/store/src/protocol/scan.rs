//! Scans the whole table page by page. Work on the whole table may take any time, so each of its steps gets a deadline
//! of its own.

use crate::table::{Item, PrimaryKey};
use crate::{Deadline, Store, StoreError, TimeLimit};
use std::time::Duration;

const PAGE_ITEMS: usize = 5_000;
const STEP_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(30));
/// How many corrections a recount or a rebuild of the search index makes concurrently. In an embedded table, concurrent
/// writes share one sync to the disk.
pub(crate) const SIDE_BY_SIDE: usize = 30;

impl Store {
    /// Returns a handle on the table with a fresh deadline of 30 seconds, for one step of work on the whole table.
    #[must_use]
    pub fn for_step(&self) -> Self {
        self.for_request(&Deadline::new(STEP_TIME))
    }

    /// Whether the table has no item at all.
    pub async fn is_empty(&self) -> Result<bool, StoreError> {
        let page = self.retry_call(|| self.shared.table.scan(None, 1)).await?;
        Ok(page.items.is_empty() && page.next.is_none())
    }

    /// Calls `visit` with each item of the table. Only one page of items is in memory at a time.
    pub(crate) async fn scan_each(
        &self,
        mut visit: impl FnMut(PrimaryKey, Item) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let mut after = None;
        loop {
            let page = self.for_step().retry_call(|| self.shared.table.scan(after.as_ref(), PAGE_ITEMS)).await?;
            page.items.into_iter().try_for_each(|(address, item)| visit(address, item))?;
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }
}
