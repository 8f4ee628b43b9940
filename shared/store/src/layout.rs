//! The table itself: its creation, and the number of its layout.

use crate::attributes::{Attributes, number, wrong};
use crate::key::Key;
use crate::table::{Change, Item, Test};
use crate::{Store, StoreError};

/// The layout this version writes. A table with a higher number is left alone.
const LAYOUT: u64 = 1;
const NUMBER: &str = "layout";

impl Store {
    /// Creates the table if it is missing, and waits until it can be used.
    pub async fn create_table(&self) -> Result<(), StoreError> {
        self.retry_call(|| self.shared.table.create()).await?;
        Ok(self.retry_call(|| self.shared.table.ready()).await?)
    }

    /// Checks that this version can read the table: one read, which also opens the connection. An empty table has no
    /// layout yet; with `write_if_absent` it gets one.
    pub async fn check_layout(&self, write_if_absent: bool) -> Result<(), StoreError> {
        let Some(item) = self.get(&Key::Layout).await? else {
            return if write_if_absent { self.write_layout().await } else { Ok(()) };
        };
        check(&item)
    }

    async fn write_layout(&self) -> Result<(), StoreError> {
        let put = Change::Put(vec![(NUMBER, number(LAYOUT))]);
        if self.update(Key::Layout, put, Some(Test::Absent)).await?.is_some() {
            return Ok(());
        }
        // Another process wrote it first.
        check(&self.get(&Key::Layout).await?.ok_or_else(|| wrong(NUMBER, None))?)
    }
}

fn check(item: &Item) -> Result<(), StoreError> {
    let found: u64 = Attributes::of(item).number(NUMBER)?;
    if found == LAYOUT {
        return Ok(());
    }
    Err(StoreError::Broken(format!("the data have layout {found}, this version of registrar reads layout {LAYOUT}")))
}
