//! The log of the registry's feed of changes. This file moves committed changes from the outbox to the log, where they
//! get consecutive numbers, and reads them in pages.
//!
//! Each entry has a random stamp and names the stamp of the entry before it. So a reader notices a gap, or that a
//! restore has replaced the log.

use super::entry::{EVENT, FeedCursor, FeedEntry};
use super::key::{LOG_PK, position_sk};
use super::outbox::OutboxEntry;
use super::switch::FeedHead;
use crate::audit::EXPIRES;
use crate::table::attributes::{Attributes, number, text};
use crate::table::{Change, Condition, Item, Range, TransactionOutcome};
use crate::{Action, Guard, GuardName, Key, Plan, PlanName, SETTLING, Store, StoreError};
use aws_smithy_async::rt::sleep::AsyncSleep;
use std::fmt;
use std::time::Duration;

/// The most changes that one transaction appends to the feed's log, or removes from it.
const GROUP: usize = 45;
const PREVIOUS_STAMP: &str = "pv";
/// The pauses after which a change that is missing from the feed's log is read again. It may still appear, because the
/// items of a transaction become visible one by one.
const PAUSES: [Duration; 4] = [Duration::ZERO, Duration::from_millis(100), Duration::from_millis(400), SETTLING];
/// For this long after changes were numbered, one that is missing from the log counts as not visible yet, rather than
/// as lost. The time allows for clocks that differ.
const RECENT_MILLIS: u64 = 15 * 60_000;

/// Why the feed of changes cannot be read or turned on, or why a consumer of it was not found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FeedError {
    /// The feed of changes is turned off.
    Off,
    /// The cursor is no longer valid, and changes after it may be missing. For example, they have expired, the table
    /// was restored, or the feed was off in between.
    Gone,
    /// The feed cannot be turned on, because the table's format (layout) still lets old releases write, and those would
    /// not add their changes to the feed.
    OldLayout,
    /// No consumer of the feed, such as a webhook, has stored any progress under this name.
    NoConsumer(String),
    /// The table could not be read or written.
    Store(StoreError),
}

impl From<StoreError> for FeedError {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

/// One page of the feed of changes.
#[derive(Clone, Debug)]
pub struct FeedPage {
    /// The changes of this page, in the order of their numbers.
    pub changes: Vec<FeedEntry>,
    /// The cursor from which to read the next page.
    pub cursor: FeedCursor,
    /// The number of the newest change in the whole feed, which may lie beyond this page.
    pub latest: u64,
}

/// A stored change of the feed, with the cursor that precedes it.
struct LogItem {
    before: FeedCursor,
    entry: FeedEntry,
}

impl LogItem {
    fn decode(item: &Item) -> Result<Self, StoreError> {
        let entry = FeedEntry::decode(item)?;
        let stamp = Attributes::of(item).number(PREVIOUS_STAMP)?;
        Ok(Self { before: FeedCursor { position: entry.cursor.position.saturating_sub(1), stamp }, entry })
    }
}

impl Store {
    /// Gives consecutive numbers to the committed changes that wait in the outbox, and moves them to the feed's log,
    /// which keeps them for `days`. Any number of processes may call it at once.
    ///
    /// Returns `true` once every change that had committed before the call has a number, or if the feed is off. Returns
    /// `false` if `rounds` transactions were not enough.
    pub async fn number_changes(&self, days: u64, rounds: usize) -> Result<bool, StoreError> {
        let _numbering_lock =
            self.retry_budget().within("wait for the feed", self.shared.feed.numbering.lock()).await?;
        for _ in 0..rounds {
            // The head is read first. So if it is unchanged at the commit, no other process has moved any of these
            // changes.
            let head = self.feed().await?;
            if !head.is_on {
                return Ok(true);
            }
            let (pending, has_more) = self.pending(GROUP).await?;
            if pending.is_empty() && !has_more {
                return Ok(true);
            }

            let expires = self.runtime().now_millis() / 1_000 + days * 86_400;
            let mut plan = Plan::new(PlanName::Clear);
            let mut last = head.last;
            for change in pending {
                last = self.plan_move_to_log(&mut plan, change, last, expires);
            }

            let numbered_at = self.runtime().now_millis();
            let new_head = FeedHead { last, numbered_at, numbered_after: head.last.position, ..head };
            new_head.replace(head, &mut plan);
            if last != head.last && self.commit(plan).await? == TransactionOutcome::Committed {
                self.notifier().notify();
                if !has_more {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Adds the writes that move one change from the outbox to the place after `previous` in the log, and returns its
    /// cursor there. `expires` is in seconds since the epoch.
    fn plan_move_to_log(&self, plan: &mut Plan, change: OutboxEntry, previous: FeedCursor, expires: u64) -> FeedCursor {
        let cursor = FeedCursor { position: previous.position + 1, stamp: self.runtime().entropy.next() };
        // The outbox may still show a change that the previous transaction has moved.
        let guards = vec![Guard::new(GuardName::FeedSeen, Condition::Is(EVENT, text(change.event.id.to_string())))];

        let mut item = FeedEntry { cursor, event: change.event }.attributes();
        item.extend([(PREVIOUS_STAMP, number(previous.stamp)), (EXPIRES, number(expires))]);
        plan.push(Key::Logged(cursor.position), Change::Put(item), Vec::new());
        plan.actions.push(Action { key: Key::Outbox(change.lane, change.turn), change: Change::Delete, guards });
        cursor
    }

    /// Reads up to `limit` changes of the feed after the cursor `after`. Without a cursor, it starts at the oldest
    /// unexpired change since the feed was last turned on or restored.
    pub async fn changes(&self, after: Option<FeedCursor>, limit: usize) -> Result<FeedPage, FeedError> {
        let head = self.open_feed().await?;
        let cursor = match after {
            Some(cursor) => cursor,
            None => self.first_kept(head, head.first).await?,
        };
        if cursor.position < head.first {
            return Err(FeedError::Gone);
        }
        self.page_after(head, cursor, limit).await
    }

    /// Reads up to `limit` changes after a cursor, for a consumer that must get every change. Unlike
    /// [`Store::changes`], it still returns the changes from before the feed was turned off, and fails only after
    /// those.
    pub async fn backlog(&self, cursor: FeedCursor, limit: usize) -> Result<FeedPage, FeedError> {
        let head = self.feed().await?;
        // A consumer that began before the feed was ever on starts at the oldest change.
        let cursor = if cursor == FeedCursor::default() { self.first_kept(head, 0).await? } else { cursor };
        if !head.is_on && cursor.position >= head.last.position {
            return Err(FeedError::Off);
        }
        self.page_after(head, cursor, limit).await
    }

    /// Reads up to `limit` changes that follow `cursor` without a gap. `head` is the state of the feed.
    async fn page_after(&self, head: FeedHead, cursor: FeedCursor, limit: usize) -> Result<FeedPage, FeedError> {
        let mut page = FeedPage { changes: Vec::new(), cursor, latest: head.last.position };
        if cursor == head.last {
            return Ok(page);
        }
        // A cursor at or beyond the end that is not the last one is from before a restore.
        if cursor.position >= head.last.position {
            return Err(FeedError::Gone);
        }

        let logged = self.logged_once_visible(head, cursor.position, limit).await?;
        if !continues(&logged, cursor.position) && self.is_in_flight(head, cursor.position) {
            // The next change exists, and its transaction is not visible yet. The consumer will ask again.
            return Ok(page);
        }

        for LogItem { before, entry } in logged {
            if before != page.cursor {
                break;
            }
            page.cursor = entry.cursor;
            page.changes.push(entry);
        }
        if page.changes.is_empty() { Err(FeedError::Gone) } else { Ok(page) }
    }

    /// Whether the change that follows `after` may not be visible yet, because the last transaction has numbered it
    /// only recently.
    fn is_in_flight(&self, head: FeedHead, after: u64) -> bool {
        (head.numbered_after..head.last.position).contains(&after)
            && self.runtime().now_millis().abs_diff(head.numbered_at) < RECENT_MILLIS
    }

    /// Reads up to `limit` changes after the position `after`. If the feed's state `head` says that the next change
    /// exists, but its item is not visible yet, the read is repeated a few times.
    async fn logged_once_visible(&self, head: FeedHead, after: u64, limit: usize) -> Result<Vec<LogItem>, StoreError> {
        let mut logged = self.logged(head, after, limit).await?;
        // An embedded table shows a transaction at once.
        if after >= head.last.position || self.shared.table.write_clock().is_some() {
            return Ok(logged);
        }
        for pause in PAUSES {
            if continues(&logged, after) {
                break;
            }
            self.untimed(self.runtime().sleep.sleep(pause)).await;
            logged = self.logged(head, after, limit).await?;
        }
        Ok(logged)
    }

    /// Returns the cursor from which a consumer can continue after a read has failed with [`FeedError::Gone`]. It lies
    /// before the next unexpired change, or at the end of the log if there is none.
    pub async fn cursor_after_gap(&self, gone: FeedCursor) -> Result<FeedCursor, StoreError> {
        self.first_kept(self.feed().await?, gone.position).await
    }

    /// Removes expired changes from the feed's log, oldest first, and returns their number. It stops at the first
    /// change that has not expired, or at a conflict with another writer.
    pub async fn remove_expired_changes(&self) -> Result<usize, StoreError> {
        let mut removed = 0;
        loop {
            let oldest = self.query(Range { limit: Some(GROUP), ..Range::all(LOG_PK.to_owned(), "") }).await?;
            let oldest = oldest.iter().map(FeedEntry::decode).collect::<Result<Vec<_>, _>>()?;
            let mut plan = Plan::new(PlanName::Clear);
            for entry in oldest.iter().take_while(|entry| self.is_expired(&entry.event)) {
                plan.push(Key::Logged(entry.cursor.position), Change::Delete, Vec::new());
            }
            let expired = plan.actions.len();
            if expired == 0 || self.commit(plan).await? == TransactionOutcome::Conflict {
                return Ok(removed);
            }
            removed += expired;
        }
    }

    async fn open_feed(&self) -> Result<FeedHead, FeedError> {
        Some(self.feed().await?).filter(|head| head.is_on).ok_or(FeedError::Off)
    }

    /// Returns the cursor before the first unexpired change that follows `after`, or the end of the log. DynamoDB
    /// removes expired items in any order, so there may be gaps among them.
    async fn first_kept(&self, head: FeedHead, mut after: u64) -> Result<FeedCursor, StoreError> {
        let mut limit = 1;
        loop {
            let logged = self.logged_once_visible(head, after, limit).await?;
            if !continues(&logged, after) && self.is_in_flight(head, after) {
                return Err(StoreError::Exhausted("the last changes of the feed are not visible yet".to_owned()));
            }
            if let Some(kept) = logged.iter().find(|logged| !self.is_expired(&logged.entry.event)) {
                return Ok(kept.before);
            }
            let Some(last) = logged.last() else { return Ok(head.last) };
            (after, limit) = (last.entry.cursor.position, 1_000);
        }
    }

    async fn logged(&self, head: FeedHead, after: u64, limit: usize) -> Result<Vec<LogItem>, StoreError> {
        let all = Range::all(LOG_PK.to_owned(), "");
        let items = self.query(Range { after: Some(position_sk(after)), limit: Some(limit), ..all }).await?;
        let mut logged = items.iter().take(limit).map(LogItem::decode).collect::<Result<Vec<_>, _>>()?;
        logged.retain(|logged| logged.entry.cursor.position <= head.last.position);
        Ok(logged)
    }
}

fn continues(logged: &[LogItem], after: u64) -> bool {
    logged.first().is_some_and(|next| next.before.position == after)
}

impl fmt::Display for FeedError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
Self::Off => f.write_str("The feed of changes is off; turn it on with `registrar changes on` (REGISTRAR_CHANGES; on AWS, Changes)"),
Self::Gone => f.write_str("Changes after this cursor are missing: they have expired, the data was restored, or the feed was off; take \
             the cursor of after=now, then read the registry again"),
Self::OldLayout => f.write_str("The feed of changes needs layout 3, which keeps older releases from writing; run `registrar upgrade`"),
Self::NoConsumer(name) => write!(f, "Webhook '{name}' not found"),
Self::Store(error) => error.fmt(f),
}
    }
}

impl std::error::Error for FeedError {}
