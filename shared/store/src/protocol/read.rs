//! Strongly consistent reads of single items, in batches.

use super::key::Key;
use crate::keyring::Keyring;
use crate::table::{AttemptError, Consistency, Item, PrimaryKey, ReadOutcome, limits};
use crate::{ProtocolStep, Store, StoreError};
use futures_util::future::{Either, try_join_all};

/// How many batches of 100 keys one large read sends concurrently.
const PARALLEL_BATCHES: usize = 16;

/// The items that a read by keys has returned. They are no snapshot: each was current at some moment of the call, but
/// not all at the same one.
#[derive(Debug, Default)]
pub struct FetchedItems {
    /// The keys that were read, in sorted order, each with its item if that exists.
    pub(crate) items: Vec<(Key, Option<Item>)>,
    pub(crate) keys: Keyring,
}

impl FetchedItems {
    pub(crate) fn item(&self, key: &Key) -> Option<&Item> {
        let at = self.items.binary_search_by(|(other, _)| other.cmp(key)).ok()?;
        self.items[at].1.as_ref()
    }
}

impl Store {
    /// Reads the items with these keys, which may be in any order, strongly consistent. Up to 1,600 small items
    /// normally take one round trip. A key that is too long for DynamoDB counts as absent.
    pub async fn fetch(&self, keys: impl IntoIterator<Item = Key>) -> Result<FetchedItems, StoreError> {
        let mut items: Vec<(Key, Option<Item>)> = keys.into_iter().map(|key| (key, None)).collect();
        items.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        items.dedup_by(|a, b| a.0 == b.0);

        let mut addresses = Vec::with_capacity(items.len());
        items.retain(|(key, _)| {
            let Some(address) = key.possible_address() else { return false };
            addresses.push(address);
            true
        });

        let found = match addresses.len() {
            0 => Vec::new(),
            1..=limits::MAX_READS => self.read_batch(&addresses).await?,
            _ => Box::pin(self.read_batches(&addresses)).await?,
        };
        for (found, (_, item)) in found.into_iter().zip(&mut items) {
            *item = found.into_item();
        }
        Ok(FetchedItems { items, keys: self.keys().clone() })
    }

    async fn read_batches(&self, addresses: &[PrimaryKey]) -> Result<Vec<ReadOutcome>, StoreError> {
        let mut found = Vec::with_capacity(addresses.len());
        for group in addresses.chunks(PARALLEL_BATCHES * limits::MAX_READS) {
            let reads: Vec<_> = group.chunks(limits::MAX_READS).map(|batch| self.read_batch(batch)).collect();
            found.extend(try_join_all(reads).await?.into_iter().flatten());
        }
        Ok(found)
    }

    pub(crate) fn read_batch(
        &self,
        addresses: &[PrimaryKey],
    ) -> impl Future<Output = Result<Vec<ReadOutcome>, StoreError>> {
        match &self.trace {
            Some(trace) => Either::Left(Box::pin(self.read_traced(trace, addresses))),
            None => Either::Right(self.read_with_authorization(addresses)),
        }
    }

    /// Reads a batch of items. If the request's authorization is still to be confirmed and the batch has room, the
    /// items that confirm it are read in the same call.
    pub(crate) fn read_with_authorization(
        &self,
        addresses: &[PrimaryKey],
    ) -> impl Future<Output = Result<Vec<ReadOutcome>, StoreError>> {
        let has_room = addresses.len() + 2 <= limits::MAX_READS;
        let authorization = if has_room { self.unread_authorization() } else { None };
        match authorization {
            Some(pending_authorization) => Either::Left(Box::pin(self.read_with(pending_authorization, addresses))),
            None => Either::Right(self.read_addresses(addresses, self.consistency())),
        }
    }

    /// Reads one batch of items by their keys. It repeats the call for the keys that an overloaded table has skipped.
    pub(crate) async fn read_addresses(
        &self,
        addresses: &[PrimaryKey],
        consistency: Consistency,
    ) -> Result<Vec<ReadOutcome>, StoreError> {
        self.before_reading(addresses.iter().map(|address| &address.pk));
        let read = self.retry_call_with(Vec::new(), |mut found| async move {
            let outcome = self.read_rest(addresses, consistency, &mut found).await;
            (outcome.map(|()| std::mem::take(&mut found)), found)
        });
        let found = read.await?;
        self.record_reads(addresses, &found)?;
        Ok(found)
    }

    /// Makes one call for the keys that have no result in `found` yet, and fills their results in. Fails with `Busy` if
    /// the table has skipped some of them, so that the caller tries again.
    async fn read_rest(
        &self,
        addresses: &[PrimaryKey],
        consistency: Consistency,
        found: &mut Vec<ReadOutcome>,
    ) -> Result<(), AttemptError> {
        let count_read = |found: &[ReadOutcome]| found.iter().filter(|found| **found != ReadOutcome::Unread).count();
        let read_before = count_read(found);
        if found.is_empty() {
            *found = self.shared.table.read(addresses, consistency).await?;
        } else {
            let unread = addresses.iter().cloned().zip(&mut *found).filter(|(_, found)| **found == ReadOutcome::Unread);
            let (rest, places): (Vec<_>, Vec<_>) = unread.unzip();
            let more = self.shared.table.read(&rest, consistency).await?;
            places.into_iter().zip(more).for_each(|(place, found)| *place = found);
        }

        if !found.contains(&ReadOutcome::Unread) {
            return Ok(());
        }
        if count_read(found) > read_before {
            self.record_partial_response();
        }
        Err(AttemptError::Busy("keys left unprocessed".to_owned()))
    }

    pub(crate) async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        let Some(address) = key.possible_address() else { return Ok(None) };
        Ok(self.read_batch(&[address]).await?.pop().and_then(ReadOutcome::into_item))
    }

    pub(crate) fn consistency(&self) -> Consistency {
        if self.enabled(ProtocolStep::StrongRead) { Consistency::Strong } else { Consistency::Eventual }
    }
}
