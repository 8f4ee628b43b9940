//! Writes the items that must precede a registration's transaction, and cleans them up if it never commits.
//!
//! Those items are records of schema references (pins) and parts of a large schema (chunks). An *intent*, which lists
//! them, is written first. Then either the registration commits, or the intent is closed and its items are removed.
//!
//! The intent's name is also part of the keys of its items. A registration that restarts reuses its schema id and its
//! intent.
//!
//! If a process dies, its intent counts as abandoned after 15 minutes. Each registration with references or chunks
//! looks at the two oldest intents of one partition, and removes the abandoned ones with their items.
//! `registrar upgrade` removes all abandoned intents.
//!
//! A wrong clock can make a running registration look abandoned. That does no damage, because the cleanup first closes
//! the intent, so that the registration cannot commit, and then removes only the items that no version uses.
//!
//! The cleanup of abandoned intents misses one case: if a process stalls for 15 minutes, writes a chunk after the
//! cleanup, and then dies, that chunk stays in the table.

use super::intent::{CLOSED, Intent, IntentId};
use super::key::intent_pk;
use super::pin::Pin;
use super::plans::{ReferenceTarget, notices};
use crate::protocol::key::{Key, SHARDS};
use crate::protocol::plan::Plan;
use crate::schemas::body::Body;
use crate::schemas::item::SchemaHead;
use crate::subjects::key::shard_of;
use crate::table::attributes::{Attributes, binary, number};
use crate::table::{Change, Condition, Edit, Range, TransactionOutcome, Value, Write};
use crate::versions::row::{BODY, Target, WRITTEN};
use crate::{JoinedWrites, PlanName, ProtocolStep, Store, StoreError};
use futures_util::future::{join, try_join_all};
use registrar_model::{SchemaId, Subject, Version};
use std::time::Duration;

/// The age at which an unfinished registration counts as abandoned, so that the items which it has written ahead may be
/// removed. No Lambda function runs longer. A registration that is still running then only has to start again.
pub const INTENT_LIFETIME: Duration = Duration::from_mins(15);
/// The most abandoned registrations whose leftover items one new registration removes. The new one may be abandoned
/// too, but it removes more than it can add, so leftovers do not pile up.
const CLEARED_AT_ONCE: usize = 2;

impl Store {
    /// Makes the writes that precede the transaction of a registration. First comes the `intent`, which lists the items
    /// to remove after a failure. Then come those items: the records of references, and the parts of a large `body`.
    /// Last, each referenced version is marked as having a new referrer.
    ///
    /// `version` is the number that the registration is to get. Returns false if a referenced version is no longer as
    /// it was read. It also cleans up after registrations that others have abandoned.
    pub async fn open_intent(
        &self,
        intent: &Intent,
        version: Version,
        targets: &[ReferenceTarget],
        body: Option<&Body>,
    ) -> Result<bool, StoreError> {
        // If this call is a repeat, the intent exists, and a cleaner may have closed it. It must then stay as it is.
        let open = self.update(intent.key(), intent.put(false), Some(Condition::Absent));
        let (opened, ()) = join(open, self.clear_abandoned(&intent.subject)).await;
        opened?;

        let items = pins_and_chunks(intent, version, body);
        let marks = self.marks(targets);
        // A delete that sees the mark on its version must also find the record of the reference, so the records come first.
        if self.enabled(ProtocolStep::PinsFirst) {
            return Ok(self.write_each(items).await? && self.write_each(marks).await?);
        }
        Ok(self.write_each(marks).await? && self.write_each(items).await?)
    }

    /// Adds the writes of [`Store::open_intent`] to `joined`, except that of the intent itself. It too cleans up after
    /// registrations that others have abandoned.
    pub async fn join_intent(
        &self,
        joined: &mut JoinedWrites,
        intent: &Intent,
        version: Version,
        targets: &[ReferenceTarget],
        body: &Body,
    ) {
        self.clear_abandoned(&intent.subject).await;
        joined.intent = Some(intent.key());
        joined.writes.extend(pins_and_chunks(intent, version, Some(body)));
        joined.writes.extend(self.marks(targets));
    }

    /// Returns the writes that mark the referenced versions as having a new referrer.
    fn marks(&self, targets: &[ReferenceTarget]) -> Vec<Write> {
        notices(targets).actions.into_iter().map(|action| self.write(PlanName::Pin, action)).collect()
    }

    /// Clears a few abandoned intents in the partition of `subject`. A failure is only logged, because the registration
    /// does not depend on it.
    async fn clear_abandoned(&self, subject: &Subject) {
        if let Err(error) = self.clear_older(shard_of(subject), INTENT_LIFETIME, Some(CLEARED_AT_ONCE)).await {
            tracing::warn!(%error, "abandoned intents were not cleared");
        }
    }

    /// Whether the registration that wrote `intent`, its list of the items written ahead, can still commit. It cannot
    /// if it has committed already, or if a writer has stopped it.
    pub async fn is_open(&self, intent: &Intent) -> Result<bool, StoreError> {
        let Some(item) = self.get(&intent.key()).await? else { return Ok(false) };
        Ok(!Attributes::of(&item).flag(CLOSED)?)
    }

    /// Removes records of references (pins) whose referring version was not found, after stopping the registrations
    /// that wrote them. Returns false, and removes nothing, if one of those registrations has committed meanwhile.
    pub async fn settle(&self, pins: &[Pin]) -> Result<bool, StoreError> {
        for Pin { key, subject, .. } in pins {
            if self.enabled(ProtocolStep::CloseIntent) {
                self.close(subject, key.intent).await?;
            }
            if self.has_holder(subject, key.id, key.intent).await? {
                return Ok(false);
            }
        }
        self.remove(pins.iter().map(|pin| Key::Pin(pin.key.clone())).collect()).await?;
        Ok(true)
    }

    /// Stops the registrations that are about to refer to a version. It finds them by reading all intents, the records
    /// of unfinished registrations, of which there are few.
    pub async fn close_intents_on(&self, target: &Target) -> Result<(), StoreError> {
        let shards = try_join_all((0..SHARDS).map(|shard| self.query(Range::all(intent_pk(shard), "")))).await?;
        let mut intents = shards.iter().flatten().map(Intent::decode).collect::<Result<Vec<_>, _>>()?;
        intents.retain(|intent| intent.targets.contains(target));
        try_join_all(intents.iter().map(|intent| self.close(&intent.subject, intent.id))).await.map(drop)
    }

    /// Stops a registration, and removes the items that it has written ahead of its transaction, which `intent` lists.
    /// If the registration has committed, the items that its version uses stay. So the call is safe at any time.
    pub async fn clear_intent(&self, intent: &Intent) -> Result<(), StoreError> {
        self.close(&intent.subject, intent.id).await?;
        let mut unused = intent.clone();
        if !intent.targets.is_empty() && self.has_holder(&intent.subject, intent.schema, intent.id).await? {
            unused.targets.clear();
        }
        if intent.chunks > 0 && self.has_schema(intent).await? {
            unused.chunks = 0;
        }
        self.remove_intent(&unused).await
    }

    /// Removes what unfinished registrations and deletes of at least this age have left in the table. Returns the
    /// number of intents (lists of such items) that it has cleared. Registrations also clear a few old intents.
    pub async fn clear_intents(&self, age: Duration) -> Result<usize, StoreError> {
        let mut cleared = 0;
        for shard in 0..SHARDS {
            cleared += self.clear_older(shard, age, None).await?;
        }
        Ok(cleared)
    }

    async fn clear_older(&self, shard: u8, age: Duration, limit: Option<usize>) -> Result<usize, StoreError> {
        let mut cleared = 0;
        for item in self.query(Range { limit, ..Range::all(intent_pk(shard), "") }).await? {
            let intent = Intent::decode(&item)?;
            let now = self.runtime().now_millis();
            let touched = Attributes::of(&item).count(WRITTEN)?;
            if Duration::from_millis(now.saturating_sub(touched.max(intent.id.made()))) < age {
                continue;
            }
            // Makes it young again, so that others who have found it leave it alone.
            let touch = Change::Update(vec![Edit::Set(WRITTEN, number(now))]);
            if self
                .update(intent.key(), touch, Some(Condition::Below(WRITTEN, touched.saturating_add(1))))
                .await?
                .is_some()
            {
                Box::pin(self.clear_intent(&intent)).await?;
                cleared += 1;
            }
        }
        Ok(cleared)
    }

    /// Deletes the items that an intent lists: parts of a large schema, and records of references. The intent itself is
    /// deleted last, so that leftovers can be found after a failure.
    pub(crate) async fn remove_intent(&self, intent: &Intent) -> Result<(), StoreError> {
        let chunks = intent.stored_chunks().map(|chunks| chunks.keys(intent.hash)).unwrap_or_default();
        self.remove([chunks, intent.pins(), vec![intent.key()]].concat()).await
    }

    async fn remove(&self, keys: Vec<Key>) -> Result<(), StoreError> {
        for keys in keys.chunks(self.pins_per_commit()) {
            let mut plan = Plan::new(PlanName::Clear);
            for key in keys {
                plan.push(key.clone(), Change::Delete, Vec::new());
            }
            let mut budget = self.retry_budget();
            while self.send_plan(plan.clone()).await? == TransactionOutcome::Conflict {
                budget.conflict("remove pins and chunks").await?;
            }
        }
        Ok(())
    }

    /// Stops an unfinished registration from committing, by marking its record (`intent`) as closed. Does nothing if
    /// that record is closed already, or gone.
    async fn close(&self, subject: &Subject, intent: IntentId) -> Result<(), StoreError> {
        let change = Change::Update(vec![Edit::Set(CLOSED, Value::Flag(true))]);
        self.update(Key::intent(subject, intent), change, Some(Condition::Unset(CLOSED))).await?;
        Ok(())
    }

    async fn has_holder(&self, subject: &Subject, id: SchemaId, intent: IntentId) -> Result<bool, StoreError> {
        let rows = self.versions_with(subject, id).await?;
        Ok(self.enabled(ProtocolStep::HolderAgain) && rows.iter().any(|row| row.intent == Some(intent)))
    }

    /// Whether a stored schema uses the chunks (parts of a large schema) that `intent` lists, so that they must stay.
    async fn has_schema(&self, intent: &Intent) -> Result<bool, StoreError> {
        let Some(item) = self.get(&Key::Schema(intent.subject.context().clone(), intent.schema)).await? else {
            return Ok(false);
        };
        Ok(SchemaHead::decode(&item)?.chunks == intent.stored_chunks())
    }
}

fn pins_and_chunks(intent: &Intent, version: Version, body: Option<&Body>) -> Vec<Write> {
    let pins = intent.pins().into_iter().map(|key| (key, Pin::put(&intent.subject, version)));
    let keys = intent.stored_chunks().into_iter().flat_map(|chunks| chunks.keys(intent.hash));
    let chunks = keys
        .zip(body.into_iter().flat_map(Body::chunks))
        .map(|(key, chunk)| (key, Change::Put(vec![(BODY, binary(chunk))])));
    pins.chain(chunks).map(|(key, change)| Write { address: key.address(), change, conditions: Vec::new() }).collect()
}
