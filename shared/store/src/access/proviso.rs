//! The authorization read. A request that is permitted by what the process has read earlier runs under the proviso that these
//! items are unchanged. They join its first read, so they cost no round trip. No write is sent before they are confirmed.

use super::keys::KEY_COPIES;
use super::{Epoch, KeyId, KeyItem};
use crate::kept::{Moment, ReadAt};
use crate::table::{Address, Found, Item, Range};
use crate::{COPIES, Key, ProtocolStep, Store, StoreError};
use futures_util::future::try_join;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

/// The items by which a request is authorized.
#[derive(Debug)]
pub struct AccessItems {
    /// The epoch of the policy.
    pub epoch: Epoch,
    /// The key, if one was asked for and exists.
    pub key: Option<KeyItem>,
    id: Option<KeyId>,
    /// Equal for all copies.
    found: Vec<Found>,
    /// When they were last known to be current.
    pub(crate) read: ReadAt,
}

#[derive(Debug)]
pub(crate) struct Proviso {
    expected: Arc<AccessItems>,
    began: Moment,
    is_being_read: AtomicBool,
    /// The first read decides, so a request that has written is never started again.
    holds: OnceLock<bool>,
}

impl Proviso {
    fn settle(&self, found: &[Found]) -> bool {
        let is_unchanged = found == self.expected.found;
        if is_unchanged {
            self.expected.read.renew(self.began);
        }
        *self.holds.get_or_init(|| is_unchanged)
    }
}

impl Store {
    /// Reads the epoch and a key, in one round trip.
    pub async fn access_items(&self, id: Option<KeyId>) -> Result<AccessItems, StoreError> {
        let read = ReadAt::new(self.moment());
        let found = self.read_addresses(&self.any_copies(id), self.consistency()).await?;
        let mut items = found.iter().cloned().map(Found::into_item);
        let epoch = Epoch::decode(items.next().flatten().as_ref())?;
        let key = items.next().flatten().as_ref().map(KeyItem::decode).transpose()?;
        Ok(AccessItems { epoch, key, id, found, read })
    }

    /// The same table for a request that was permitted by these items. Its answer counts only if [`Store::proviso_holds`].
    #[must_use]
    pub fn provided(self, expected: Arc<AccessItems>) -> Self {
        let proviso =
            Proviso { expected, began: self.moment(), is_being_read: AtomicBool::new(false), holds: OnceLock::new() };
        Self { proviso: Some(Arc::new(proviso)), ..self }
    }

    /// Whether the items are unchanged. Reads them unless that is known. If they are not, nothing was written.
    pub async fn proviso_holds(&self) -> Result<bool, StoreError> {
        let Some(proviso) = &self.proviso else { return Ok(true) };
        if let Some(&holds) = proviso.holds.get() {
            return Ok(holds);
        }
        Ok(proviso
            .settle(&Box::pin(self.read_addresses(&self.any_copies(proviso.expected.id), self.consistency())).await?))
    }

    pub(crate) fn provided_items(&self) -> Option<&AccessItems> {
        self.proviso.as_ref().map(|proviso| &*proviso.expected)
    }

    /// The items are confirmed without a read of their own.
    pub(crate) fn accept_proviso(&self) {
        if let Some(proviso) = &self.proviso {
            proviso.holds.get_or_init(|| true);
        }
    }

    pub(crate) async fn before_write(&self) -> Result<(), StoreError> {
        if let Some(trace) = &self.trace {
            trace.note_write();
        }
        go_on_if(!self.enabled(ProtocolStep::AccessBeforeWrite) || self.proviso_holds().await?)
    }

    /// Returns the proviso to the first read that asks.
    pub(crate) fn unread_proviso(&self) -> Option<&Proviso> {
        self.proviso.as_deref().filter(|proviso| !proviso.is_being_read.swap(true, Ordering::Relaxed))
    }

    /// A strong read of at most 98 items, together with those of the proviso.
    pub(crate) async fn read_with(&self, proviso: &Proviso, addresses: &[Address]) -> Result<Vec<Found>, StoreError> {
        let mut all = self.any_copies(proviso.expected.id);
        let own = all.len();
        all.extend_from_slice(addresses);
        let mut found = self.read_addresses(&all, self.consistency()).await?;
        go_on_if(proviso.settle(found.drain(..own).as_slice()))?;
        Ok(found)
    }

    /// A range cannot take further items, so they are read beside it.
    pub(crate) async fn query_with_proviso(&self, range: Range) -> Result<Vec<Item>, StoreError> {
        let (items, holds) = try_join(self.read_range(range), self.proviso_holds()).await?;
        go_on_if(holds).map(|()| items)
    }

    fn any_copies(&self, id: Option<KeyId>) -> Vec<Address> {
        let [first, second, ..] = self.runtime().entropy.next().to_le_bytes();
        let key = id.map(|id| Key::KeyCopy(id, second % KEY_COPIES));
        [Key::Epoch(first % COPIES)].iter().chain(&key).map(Key::address).collect()
    }
}

/// No client sees this error: the request starts again.
fn go_on_if(holds: bool) -> Result<(), StoreError> {
    if holds { Ok(()) } else { Err(StoreError::Refused("the key or the policy has changed".to_owned())) }
}
