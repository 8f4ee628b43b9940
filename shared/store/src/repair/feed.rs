//! Repairs the feed of changes in a damaged table, so that all copies of its on/off flag agree, and no later change
//! overwrites one that has survived.

use super::table_repair::TableRepair;
use crate::feed::switch::SWITCH;
use crate::{FeedEntry, FeedHead, Key, Scope, StoreError};

impl TableRepair {
    /// Makes the stored state of the change feed and its counters agree with the settings, and with the changes that
    /// have survived.
    pub(super) fn repair_feed(&mut self) -> Result<(), StoreError> {
        // A later change must not reuse the number of one that is still in the outbox.
        let pending = self.select(|key| if let Key::Outbox(lane, turn) = key { Some((lane, turn)) } else { None });
        for ((lane, turn), _) in pending {
            self.raise(&Key::Turn(lane), crate::feed::TURN, turn);
        }

        // The shared settings decide whether the feed is on. The layout item and the head only repeat it.
        let switch = self.count(&Key::Settings(Scope::Shared, 0), SWITCH);
        self.set_count(&Key::Layout, SWITCH, switch);

        let stored_head = match self.get(&Key::Feed) {
            Some(item) => FeedHead::decode(&item)?,
            None => FeedHead::default(),
        };
        let mut head = stored_head;
        head.is_on = switch > 0;

        // The head must not lag behind the log, or the next change would overwrite an entry.
        if let Some((_, item)) = self.known_items().filter(|(key, _)| matches!(key, Key::Logged(_))).last() {
            let last_logged = FeedEntry::decode(item)?.cursor;
            if last_logged.position > head.last.position {
                head.last = last_logged;
            }
        }

        if head != stored_head {
            self.apply(&Key::Feed, head.put())?;
        }
        Ok(())
    }
}
