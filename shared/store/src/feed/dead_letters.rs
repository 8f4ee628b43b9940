//! Stores dead letters: copies of the registry's changes that could not be delivered to a webhook. They never expire.

use super::entry::FeedEntry;
use super::key::{letters_pk, position_sk};
use crate::table::attributes::{Attributes, number, text};
use crate::table::{Change, Item, Range, TransactionOutcome};
use crate::versions::row::WRITTEN;
use crate::{Key, Plan, PlanName, Store, StoreError};

const ERROR: &str = "error";

/// A change from the feed whose delivery to a webhook was given up. It is stored so that it can be sent again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeadLetter {
    /// The change that was not delivered, with its position in the feed.
    pub entry: FeedEntry,
    /// Why the last attempt to deliver the change failed.
    pub error: String,
    /// When the last attempt to deliver the change failed, in milliseconds since the epoch.
    pub failed: u64,
}

impl DeadLetter {
    fn decode(item: &Item) -> Result<Self, StoreError> {
        let attributes = Attributes::of(item);
        let error = attributes.text(ERROR)?.to_owned();
        let failed = attributes.number(WRITTEN)?;
        Ok(Self { entry: FeedEntry::decode(item)?, error, failed })
    }
}

impl Store {
    /// Stores a change that could not be delivered to `consumer`. It replaces an earlier dead letter of the same
    /// change.
    pub async fn put_dead_letter(&self, consumer: &str, letter: &DeadLetter) -> Result<(), StoreError> {
        let mut item = letter.entry.attributes();
        item.extend([(ERROR, text(letter.error.clone())), (WRITTEN, number(letter.failed))]);
        let key = Key::DeadLetter(consumer.to_owned(), letter.entry.cursor.position);
        self.update(key, Change::Put(item), None).await?;
        Ok(())
    }

    /// Reads up to `limit` dead letters of a consumer after the position `after`, in the order of the feed. A shorter
    /// result means that none follow.
    pub async fn dead_letters(&self, consumer: &str, after: u64, limit: usize) -> Result<Vec<DeadLetter>, StoreError> {
        let range =
            Range { after: Some(position_sk(after)), limit: Some(limit), ..Range::all(letters_pk(consumer), "") };
        self.query(range).await?.iter().take(limit).map(DeadLetter::decode).collect()
    }

    /// Removes these dead letters of a consumer in one transaction. The caller must pass fewer than 100, to fit it.
    pub async fn remove_dead_letters(&self, consumer: &str, letters: &[DeadLetter]) -> Result<(), StoreError> {
        let mut plan = Plan::new(PlanName::Clear);
        for letter in letters {
            plan.push(Key::DeadLetter(consumer.to_owned(), letter.entry.cursor.position), Change::Delete, Vec::new());
        }
        let mut budget = self.retry_budget();
        while self.commit(plan.clone()).await? == TransactionOutcome::Conflict {
            budget.conflict("remove dead letters").await?;
        }
        Ok(())
    }
}
