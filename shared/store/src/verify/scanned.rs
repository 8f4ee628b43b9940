//! A read-only table in memory that serves the items of one scan, so that the consistency checks need no further reads
//! of the real table.

use super::Items;
use crate::StoreError;
use crate::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction, TransactionOutcome, Write,
};
use std::future::ready;
use std::sync::Arc;

#[derive(Debug)]
pub(super) struct ScannedTable(pub(super) Items);

impl Table for ScannedTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        let found = addresses.iter().cloned().map(|PrimaryKey { pk, sk }| self.0.get(&(pk, sk)).cloned().into());
        Box::pin(ready(Ok(found.collect())))
    }

    fn range<'a>(&'a self, range: &'a Range, _: Consistency) -> TableCall<'a, Page> {
        let Range { pk, prefix, after, backward, limit } = range;
        let is_ahead = |sk| after.as_ref().is_none_or(|after| if *backward { sk < after } else { sk > after });
        let from = self.0.range((pk.clone(), prefix.clone())..);
        let within = from.take_while(|(key, _)| key.0 == *pk && key.1.starts_with(prefix));
        let mut items: Vec<Item> = within.filter(|&(key, _)| is_ahead(&key.1)).map(|(_, item)| item.clone()).collect();

        if *backward {
            items.reverse();
        }
        items.truncate(limit.unwrap_or(usize::MAX));

        let is_full_page = Some(items.len()) == *limit;
        let next = if is_full_page { items.last().map(|item| item.sort_key().to_owned()) } else { None };
        Box::pin(ready(Ok(Page { items, next })))
    }

    fn commit<'a>(&'a self, _: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        refused()
    }

    fn update<'a>(&'a self, _: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        refused()
    }
}

fn refused<'a, T>() -> TableCall<'a, T> {
    Box::pin(async { Err(StoreError::refused("a verification only reads".to_owned()).into()) })
}
