//! Reads the changes that a consumer of the feed, such as a webhook, has not seen yet. If changes are missing, it
//! returns a cursor after the gap, since no person is there to handle an error.

use crate::DeliveryError;
use registrar_store::{FeedCursor, FeedEntry, FeedError, Store};

/// The result of reading the feed of changes from a consumer's cursor.
#[derive(Debug)]
pub enum Backlog {
    /// The changes after the cursor. The list is empty at the end of the feed.
    Changes(Vec<FeedEntry>),
    /// Changes after the consumer's cursor are missing from the feed. The consumer can go on from this new cursor.
    Gap(FeedCursor),
    /// The feed of changes is switched off.
    Off,
}

/// Reads up to `limit` changes of the feed after a consumer's stored cursor. Missing changes and a feed that is off are
/// results, not errors.
pub async fn unread(store: &Store, cursor: &str, limit: usize) -> Result<Backlog, DeliveryError> {
    let cursor = FeedCursor::parse(cursor)
        .ok_or_else(|| DeliveryError::Progress(format!("the stored cursor '{cursor}' cannot be read")))?;
    let read = match store.backlog(cursor, limit).await {
        Err(FeedError::Gone) => Ok(Backlog::Gap(store.cursor_after_gap(cursor).await?)),
        page => page.map(|page| Backlog::Changes(page.changes)),
    };
    match read {
        Ok(unread) => Ok(unread),
        Err(FeedError::Store(error)) => Err(error.into()),
        Err(_) => Ok(Backlog::Off),
    }
}
