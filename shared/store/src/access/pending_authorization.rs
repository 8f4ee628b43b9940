//! Reads the API key and the revision of the access policy that authorize a request.
//!
//! A request may begin with the values that the process has read earlier, on the condition that they are unchanged.
//! They are read again together with the request's own first read, so the check costs no round trip. No write is sent
//! before they are confirmed.

use super::key::KEYS_PK;
use super::keys::KEY_COPIES;
use super::{Epoch, KeyId, KeyItem, PolicyItem};
use crate::response_cache::{Moment, ReadAt};
use crate::table::{Consistency, Item, PrimaryKey, Range, ReadOutcome};
use crate::{COPIES, Key, ProtocolStep, ReadSet, Store, StoreError};
use futures_util::future::{join, try_join};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

/// The most API keys that a process reads at its start. Every new process reads them from the same partition.
const KEYS_AT_START: usize = 200;

/// The API key and the revision of the access policy by which a request is authorized, as read from the table.
#[derive(Debug)]
pub struct AccessItems {
    /// Identifies the revision of the access policy that was read.
    pub epoch: Epoch,
    /// The API key that was read. `None` if the caller has named no API key, or if that key does not exist.
    pub key: Option<KeyItem>,
    id: Option<KeyId>,
    /// The undecoded items of the policy's revision and of the API key, in that order. A later read is compared with
    /// them to detect a change. It may use any of their copies in the table, since those are equal.
    found: Vec<ReadOutcome>,
    /// When the policy's revision and the API key were last known to be current.
    pub(crate) read: ReadAt,
    /// Tells whether the process has seen the API key change since it was read. `None` if the process does not watch
    /// for outages.
    key_read_set: Option<Arc<ReadSet>>,
    /// Tells whether the process has seen the access policy change since its revision was read. `None` if the process
    /// does not watch for outages.
    policy_read_set: Option<Arc<ReadSet>>,
    /// Whether a request has found this API key and this revision of the policy in the table. It is false at first for
    /// those that the process has loaded at startup.
    is_confirmed: AtomicBool,
}

impl AccessItems {
    /// Whether the process has seen the API key or the access policy change since they were read. It is always false in
    /// a process that does not watch for outages.
    pub fn is_outdated(&self) -> bool {
        self.is_policy_outdated()
            || self.key_read_set.as_ref().is_some_and(|read_set| !read_set.is_unchanged_except_policy())
    }

    /// Whether the process has seen the access policy change since this revision of it was read.
    pub fn is_policy_outdated(&self) -> bool {
        self.policy_read_set.as_ref().is_some_and(|read_set| !read_set.has_same_policy())
    }

    /// Combines this API key with the revision of the access policy from `later`, a more recent read.
    #[must_use]
    pub fn with_policy_of(&self, later: &Self) -> Self {
        Self {
            epoch: later.epoch,
            key: self.key.clone(),
            id: self.id,
            found: later.found.iter().take(1).chain(self.found.iter().skip(1)).cloned().collect(),
            read: ReadAt::new(Moment::default()),
            key_read_set: self.key_read_set.clone(),
            policy_read_set: later.policy_read_set.clone(),
            is_confirmed: AtomicBool::new(self.is_confirmed()),
        }
    }

    /// Whether a request has found this API key and this revision of the policy in the table. Items that were loaded at
    /// startup begin unconfirmed.
    pub fn is_confirmed(&self) -> bool {
        self.is_confirmed.load(Ordering::Relaxed)
    }

    fn decode(
        id: Option<KeyId>,
        found: Vec<ReadOutcome>,
        moment: Moment,
        read_set: Option<Arc<ReadSet>>,
    ) -> Result<Self, StoreError> {
        let mut items = found.iter().cloned().map(ReadOutcome::into_item);
        let epoch = Epoch::decode(items.next().flatten().as_ref())?;
        let key = items.next().flatten().as_ref().map(KeyItem::decode).transpose()?;
        Ok(Self {
            epoch,
            key,
            id,
            found,
            read: ReadAt::new(moment),
            key_read_set: read_set.clone(),
            policy_read_set: read_set,
            is_confirmed: AtomicBool::new(false),
        })
    }
}

#[derive(Debug)]
pub(crate) struct PendingAuthorization {
    expected: Arc<AccessItems>,
    began: Moment,
    is_being_read: AtomicBool,
    /// Whether the request's API key and the access policy were found or accepted as unchanged. It is set only once, so
    /// that a request which has written is never started again.
    holds: OnceLock<bool>,
}

impl PendingAuthorization {
    fn settle(&self, found: &[ReadOutcome]) -> bool {
        let is_unchanged = found == self.expected.found;
        if is_unchanged {
            self.expected.read.renew(self.began);
            self.expected.is_confirmed.store(true, Ordering::Relaxed);
        }
        *self.holds.get_or_init(|| is_unchanged)
    }
}

impl Store {
    /// Reads the current revision of the access policy and the API key `id`, if there is one, in one round trip.
    pub async fn access_items(&self, id: Option<KeyId>) -> Result<AccessItems, StoreError> {
        let moment = self.moment();
        let (store, read_set) = self.clone().recording(ReadSet::of_caller());
        let found = store.read_addresses(&self.any_copies(id), self.consistency()).await?;
        Ok(AccessItems { is_confirmed: AtomicBool::new(true), ..AccessItems::decode(id, found, moment, read_set)? })
    }

    /// Reads the access policy and up to 200 API keys in one round trip, at startup. Returns unconfirmed `AccessItems`
    /// for each of those keys, and for callers without a key. A caller's first request confirms them with its own
    /// reads.
    pub async fn access_items_at_start(&self) -> Result<(PolicyItem, Vec<AccessItems>), StoreError> {
        let range = Range { limit: Some(KEYS_AT_START), ..Range::all(KEYS_PK.to_owned(), "") };
        // One attempt: in a burst the partition may be throttled, and a key that is missing here only costs a round
        // trip.
        let (policy, page) = join(self.policy(), self.shared.table.range(&range, Consistency::Eventual)).await;
        let policy = policy?;
        let listed = match page {
            Ok(page) => page.items,
            Err(fault) => {
                tracing::debug!(?fault, "the keys were not read at the start");
                Vec::new()
            }
        };
        let epoch = ReadOutcome::from((policy.epoch.number > 0).then(|| Item::new("#", policy.epoch.attributes())));
        let mut guesses = vec![self.guess(None, vec![epoch.clone()])?];
        for key in listed {
            let copy = ReadOutcome::Item(Item::new("#", key.attributes()));
            guesses.push(self.guess(Some(KeyItem::decode(&key)?.id), vec![epoch.clone(), copy])?);
        }
        Ok((policy, guesses))
    }

    fn guess(&self, id: Option<KeyId>, found: Vec<ReadOutcome>) -> Result<AccessItems, StoreError> {
        let (store, read_set) = self.clone().recording(ReadSet::of_caller());
        let addresses = self.any_copies(id);
        store.before_reading(addresses.iter().map(|address| &address.pk));
        store.record_reads(&addresses, &found)?;
        AccessItems::decode(id, found, Moment::default(), read_set)
    }

    /// Returns a handle on the table for a request that was permitted by the cached API key and policy in `expected`.
    /// Its response may be sent only if [`Store::authorization_holds`] confirms that they are unchanged.
    #[must_use]
    pub fn authorized_by(self, expected: Arc<AccessItems>) -> Self {
        let pending_authorization = PendingAuthorization {
            expected,
            began: self.moment(),
            is_being_read: AtomicBool::new(false),
            holds: OnceLock::new(),
        };
        Self { pending_authorization: Some(Arc::new(pending_authorization)), ..self }
    }

    /// Whether the API key and the policy that permitted this request are unchanged. It reads them unless an earlier
    /// read has decided that. If they have changed, the request has written nothing.
    pub async fn authorization_holds(&self) -> Result<bool, StoreError> {
        let Some(pending_authorization) = &self.pending_authorization else { return Ok(true) };
        if let Some(&holds) = pending_authorization.holds.get() {
            return Ok(holds);
        }
        Ok(pending_authorization.settle(
            &Box::pin(self.read_addresses(&self.any_copies(pending_authorization.expected.id), self.consistency()))
                .await?,
        ))
    }

    pub(crate) fn authorizing_items(&self) -> Option<&AccessItems> {
        self.pending_authorization.as_ref().map(|pending_authorization| &*pending_authorization.expected)
    }

    /// Treats the request's authorization as confirmed without reading it, unless a read has decided already.
    pub(crate) fn accept_authorization(&self) {
        if let Some(pending_authorization) = &self.pending_authorization {
            pending_authorization.holds.get_or_init(|| true);
        }
    }

    /// Accepts the request's authorization without a read, if this process has found its API key and policy in the
    /// table before, and has seen no change of them since. Returns whether the request may go on, which is always so
    /// if it has no authorization to confirm.
    pub fn accept_authorization_in_outage(&self) -> bool {
        let is_known = self.authorizing_items().is_none_or(|items| items.is_confirmed() && !items.is_outdated());
        if is_known {
            self.accept_authorization();
        }
        is_known
    }

    pub(crate) async fn before_write(&self) -> Result<(), StoreError> {
        if let Some(trace) = &self.trace {
            trace.note_write();
        }
        go_on_if(!self.enabled(ProtocolStep::AccessBeforeWrite) || self.authorization_holds().await?)
    }

    /// Returns the request's unconfirmed authorization on the first call, and `None` on later calls. So only the first
    /// read of a request also checks that the API key and the policy are unchanged.
    pub(crate) fn unread_authorization(&self) -> Option<&PendingAuthorization> {
        self.pending_authorization
            .as_deref()
            .filter(|pending_authorization| !pending_authorization.is_being_read.swap(true, Ordering::Relaxed))
    }

    /// Reads at most 98 items, strongly consistent. The same call reads the request's API key and the revision of the
    /// policy, and fails if either has changed since the request was authorized.
    pub(crate) async fn read_with(
        &self,
        pending_authorization: &PendingAuthorization,
        addresses: &[PrimaryKey],
    ) -> Result<Vec<ReadOutcome>, StoreError> {
        let mut all = self.any_copies(pending_authorization.expected.id);
        let own = all.len();
        all.extend_from_slice(addresses);
        let mut found = self.read_addresses(&all, self.consistency()).await?;
        go_on_if(pending_authorization.settle(found.drain(..own).as_slice()))?;
        Ok(found)
    }

    /// Reads a range, and confirms the request's authorization in a parallel call, since a query cannot include it.
    pub(crate) async fn query_with_authorization(&self, range: Range) -> Result<Vec<Item>, StoreError> {
        let (items, holds) = try_join(self.read_range(range), self.authorization_holds()).await?;
        go_on_if(holds).map(|()| items)
    }

    fn any_copies(&self, id: Option<KeyId>) -> Vec<PrimaryKey> {
        let [first, second, ..] = self.runtime().entropy.next().to_le_bytes();
        let key = id.map(|id| Key::KeyCopy(id, second % KEY_COPIES));
        [Key::Epoch(first % COPIES)].iter().chain(&key).map(Key::address).collect()
    }
}

/// Fails unless the authorization still holds. No client sees this error, because the request then starts again.
fn go_on_if(holds: bool) -> Result<(), StoreError> {
    if holds { Ok(()) } else { Err(StoreError::refused("the key or the policy has changed".to_owned())) }
}
