//! The feed: its switch is the same everywhere, and no later change overwrites one that has survived.

use super::table_repair::TableRepair;
use crate::feed::switch::SWITCH;
use crate::{FeedEntry, FeedHead, Key, Scope, StoreError};

impl TableRepair {
    pub(super) fn repair_feed(&mut self) -> Result<(), StoreError> {
        // A later change must not reuse the number of one that is still in the outbox.
        let pending = self.select(|key| if let Key::Outbox(lane, turn) = key { Some((lane, turn)) } else { None });
        for ((lane, turn), _) in pending {
            self.raise(&Key::Turn(lane), crate::feed::TURN, turn);
        }

        // The shared settings decide whether the feed is on. The layout item and the head only repeat it.
        let switch = self.count(&Key::Settings(Scope::Shared, 0), SWITCH);
        self.set_count(&Key::Layout, SWITCH, switch);

        let stored = match self.get(&Key::Feed) {
            Some(item) => FeedHead::decode(&item)?,
            None => FeedHead::default(),
        };
        let mut head = stored;
        head.is_on = switch > 0;
        if let Some((_, item)) = self.known_items().filter(|(key, _)| matches!(key, Key::Logged(_))).last() {
            let last = FeedEntry::decode(item)?.cursor;
            if last.position > head.last.position {
                head.last = last;
            }
        }

        if head != stored {
            self.apply(&Key::Feed, head.put())?;
        }
        Ok(())
    }
}
