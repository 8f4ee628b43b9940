//! The background task that gives committed changes their consecutive positions in the feed of changes, by moving them
//! from the outbox to the log. Other consumers see a change only after that.

use crate::{Consumer, DeliveryError, NextPoll};
use futures_util::future::BoxFuture;
use registrar_store::Store;

/// The most transactions that one step of the sequencer sends.
const ROUNDS: usize = 20;

/// Gives committed changes their consecutive positions in the feed of changes. Several processes may run it at once,
/// and it makes no call to the table while the feed is known to be off.
#[derive(Clone, Copy, Debug)]
pub struct Sequencer {
    /// For how many days the feed keeps a change.
    pub days: u64,
}

impl Consumer for Sequencer {
    fn name(&self) -> String {
        "the numbering of changes".to_owned()
    }

    fn step<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<NextPoll, DeliveryError>> {
        Box::pin(async move {
            if !store.expects_feed() {
                return Ok(NextPoll::Idle);
            }
            let is_done = store.number_changes(self.days, ROUNDS).await?;
            Ok(if is_done { NextPoll::Idle } else { NextPoll::Again })
        })
    }
}
