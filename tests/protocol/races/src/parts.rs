//! Reads several items one by one.
//!
//! DynamoDB promises that each item of a batch was current at some moment, and that each page of a query is as
//! committed, but no more. So each item is a call that waits for a turn of its own.

use std::sync::{Arc, PoisonError};

use registrar_store::table::{
    AttemptError, Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};

use crate::turns::Turns;

/// Longer batches are read in one call, because scenarios are small.
const LONGEST: usize = 24;
/// In the text of a transaction that writes or checks an item of a key or of the policy.
pub(crate) const ON_ACCESS: &str = "on key or policy";

impl Table for Turns {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(self.batch(addresses, consistency))
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        Box::pin(self.page(range, consistency))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        let is_on_access = |write: &Write| matches!(write.address.pk.split('/').next(), Some("KEY" | "POL"));
        let items = if transaction.writes.iter().any(is_on_access) { ON_ACCESS } else { "on data" };
        let what = format!("Commit {} actions {items}", transaction.writes.len());
        Box::pin(self.in_turn(what, Consistency::Strong, |table| table.commit(transaction)))
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        let what = format!("Update {} {}", write.address.pk, write.address.sk);
        Box::pin(self.in_turn(what, Consistency::Strong, |table| table.update(write)))
    }
}

impl Turns {
    async fn batch(
        &self,
        addresses: &[PrimaryKey],
        consistency: Consistency,
    ) -> Result<Vec<ReadOutcome>, AttemptError> {
        let mut order: Vec<(&PrimaryKey, usize)> = addresses.iter().zip(0..).collect();
        order.sort();
        self.order.lock().unwrap_or_else(PoisonError::into_inner).shuffle(&mut order);
        if order.len() > LONGEST {
            let what = format!("Read {} keys", order.len());
            return self.in_turn(what, consistency, |table| table.read(addresses, consistency)).await;
        }
        let mut found = vec![ReadOutcome::Unread; addresses.len()];
        for (PrimaryKey { pk, sk }, at) in order {
            let read = self
                .in_turn(format!("Read {pk} {sk}"), consistency, |table| table.read(&addresses[at..=at], consistency));
            found[at] = read.await?.remove(0);
        }
        Ok(found)
    }

    async fn page(&self, range: &Range, consistency: Consistency) -> Result<Page, AttemptError> {
        let (mut items, mut part) = (Vec::new(), Range { limit: Some(1), ..range.clone() });
        loop {
            let what = format!("Range {} {} {}", range.pk, range.prefix, items.len());
            let page = self.in_turn(what, consistency, |table| table.range(&part, consistency)).await?;
            items.extend(page.items);
            if page.next.is_none() || range.limit.is_some_and(|limit| items.len() >= limit) {
                return Ok(Page { items, next: page.next });
            }
            part.after = page.next;
        }
    }
}
