//! Strongly consistent queries of a range of items within one partition of the table.

use crate::table::{AttemptError, Item, Range, limits};
use crate::{Store, StoreError};
use futures_util::future::Either;

impl Store {
    pub(crate) fn query(&self, range: Range) -> impl Future<Output = Result<Vec<Item>, StoreError>> {
        if let Some(trace) = &self.trace {
            trace.note_range(&range);
        }
        match self.unread_authorization() {
            Some(_) => Either::Left(Box::pin(self.query_with_authorization(range))),
            None => Either::Right(self.read_range(range)),
        }
    }

    pub(crate) async fn read_range(&self, range: Range) -> Result<Vec<Item>, StoreError> {
        if !limits::fits(&range.pk, &range.prefix) {
            return Ok(Vec::new());
        }

        self.before_reading(std::iter::once(&range.pk));
        let read = self.retry_call_with((range, Vec::new()), |(mut range, mut items)| async move {
            let outcome = self.read_pages(&mut range, &mut items).await;
            (outcome.map(|()| std::mem::take(&mut items)), (range, items))
        });
        Ok(read.await?)
    }

    /// Appends pages to `items` until the range ends or its limit is reached. If a call fails, `range` is left at the
    /// page that failed, so a retry continues there.
    async fn read_pages(&self, range: &mut Range, items: &mut Vec<Item>) -> Result<(), AttemptError> {
        loop {
            let page = self.shared.table.range(range, self.consistency()).await?;
            limits::check_page(range, &page)?;
            self.record_page(range, &page.items)?;
            if items.is_empty() {
                *items = page.items;
            } else {
                items.extend(page.items);
            }

            if page.next.is_none() || range.limit.is_some_and(|limit| items.len() >= limit) {
                return Ok(());
            }
            // An empty page need not be the last one. But a page that repeats its start key would loop for ever.
            if page.next == range.after {
                return Err(AttemptError::Busy("a range goes on where it was".to_owned()));
            }
            range.after = page.next;
        }
    }
}
