//! Writes and reads audit events, and removes expired ones. Each event is stored twice: in its subject's partition, and
//! in a list of all events by time.

use super::event::SHARDS;
use super::key::{EVENT_PREFIX, events_pk};
use super::{AuditEvent, Author, EventId};
use crate::subjects::key::subject_pk;
use crate::table::attributes::{Attributes, text};
use crate::table::{Change, Range, TransactionOutcome};
use crate::{Key, Plan, PlanName, Store, StoreError};
use futures_util::future::try_join_all;
use registrar_model::Subject;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

/// The most expired audit events that one transaction removes. Each event has two items.
const REMOVED: usize = 45;
const POSITION: &str = "at";

/// Selects the audit events to read, and their order.
#[derive(Clone, Debug, Default)]
pub struct EventRange {
    /// If set, only the audit events of this subject are read. A context or the registry is a subject with an empty
    /// name.
    pub subject: Option<Subject>,
    /// The event after which reading continues.
    pub after: Option<EventId>,
    /// Whether the events are read from newest to oldest.
    pub backward: bool,
}

impl AuditEvent {
    fn keys(&self) -> [Key; 2] {
        [Key::Event(self.effect.subject.clone(), self.id), Key::EventByTime(self.id)]
    }
}

impl Store {
    /// Returns a handle on the table whose changes name `author` in their audit events and feed entries.
    #[must_use]
    pub fn authored(self, author: Author) -> Self {
        Self { author: Some(Arc::new(author)), ..self }
    }

    /// Whether the changes that are made through this handle get audit events.
    pub fn is_audited(&self) -> bool {
        self.author.as_ref().is_some_and(|author| author.is_audited())
    }

    /// Returns an event for each change that a transaction makes, or none if the request is neither audited nor enters
    /// the feed of changes. If the request is audited, the writes that store the events are added to `plan`.
    pub(crate) fn add_events(&self, plan: &mut Plan, enters_feed: bool) -> Vec<AuditEvent> {
        let author = match &self.author {
            Some(author) if enters_feed || author.is_audited() => author,
            None if enters_feed => &Arc::new(Author::nobody()),
            _ => return Vec::new(),
        };

        let now = self.runtime().now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let micros = u64::try_from(now.as_micros()).unwrap_or(u64::MAX);
        let mut events = Vec::new();
        for effect in std::mem::take(&mut plan.effects) {
            let id = EventId { micros, random: (self.runtime().entropy.next() >> 32) as u32 };
            let event = AuditEvent { id, author: Arc::clone(author), effect };
            if author.is_audited() {
                for key in event.keys() {
                    plan.push(key, Change::Put(event.attributes()), Vec::new());
                }
            }
            events.push(event);
        }
        events
    }

    /// Reads the first `limit` audit events of a range, expired ones included. A shorter result means that none follow.
    pub async fn events(&self, range: &EventRange, limit: usize) -> Result<Vec<AuditEvent>, StoreError> {
        let pks =
            range.subject.as_ref().map_or_else(|| (0..SHARDS).map(events_pk).collect(), |one| vec![subject_pk(one)]);
        let read = |pk| {
            let after = range.after.map(|id| Key::EventByTime(id).sk());
            self.query(Range { after, backward: range.backward, limit: Some(limit), ..Range::all(pk, EVENT_PREFIX) })
        };
        let mut items = try_join_all(pks.into_iter().map(read)).await?.concat();
        items.sort_by(|a, b| a.sort_key().cmp(b.sort_key()));
        if range.backward {
            items.reverse();
        }
        items.iter().take(limit).map(AuditEvent::decode).collect()
    }

    /// Whether the retention time of an audit event or feed entry is over. It may still be in the table for a while.
    pub fn is_expired(&self, event: &AuditEvent) -> bool {
        event.author.expires <= self.runtime().now_millis() / 1_000
    }

    /// Removes expired audit events, oldest first, and returns their number. It stops at the first event that has not
    /// expired, or at a conflict with another writer.
    pub async fn remove_expired_events(&self) -> Result<usize, StoreError> {
        let mut removed = 0;
        loop {
            let oldest = self.events(&EventRange::default(), REMOVED).await?;
            let expired = oldest.iter().take_while(|event| self.is_expired(event)).count();
            let mut plan = Plan::new(PlanName::Clear);
            oldest[..expired]
                .iter()
                .flat_map(AuditEvent::keys)
                .for_each(|key| plan.push(key, Change::Delete, Vec::new()));
            if expired == 0 || self.commit(plan).await? == TransactionOutcome::Conflict {
                return Ok(removed);
            }
            removed += expired;
        }
    }

    /// Returns the id of the last audit event that was copied to the destination `sink`.
    pub async fn events_copied(&self, sink: &str) -> Result<Option<EventId>, StoreError> {
        let Some(item) = self.get(&Key::EventsCopied(sink.to_owned())).await? else { return Ok(None) };
        Attributes::of(&item).text(POSITION).map(EventId::parse)
    }

    /// Records the last audit event that was copied to the destination `sink`. Like a commit, this restarts the time
    /// that the request may wait.
    pub async fn note_events_copied(&self, sink: &str, last: EventId) -> Result<(), StoreError> {
        self.update(Key::EventsCopied(sink.to_owned()), Change::Put(vec![(POSITION, text(last.to_string()))]), None)
            .await?;
        self.deadline.renew(self.runtime().now());
        Ok(())
    }
}
