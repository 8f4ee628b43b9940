//! The codes and texts of errors about the feed.

use crate::protocol::refusal::Refusal;
use registrar_api::ErrorCode as Code;
use registrar_store::{FeedError, StoreError};

pub(crate) const OF_REPLICA: &str = "A replica has no feed of changes; read it in the region that writes";

/// `of_store` words a failure of the table.
pub(crate) fn refusal(error: FeedError, of_store: impl FnOnce(StoreError) -> Refusal) -> Refusal {
    match error {
        FeedError::Off => Refusal::new(
            Code::FeedOff,
            "The feed of changes is off; turn it on with `registrar changes on` (REGISTRAR_CHANGES; on AWS, Changes)",
        ),
        FeedError::Gone => Refusal::new(
            Code::CursorGone,
            "Changes after this cursor are missing: they have expired, the data was restored, or the feed was off; take \
             the cursor of after=now, then read the registry again",
        ),
        FeedError::OldLayout => Refusal::new(
            Code::Denied,
            "The feed of changes needs layout 3, which keeps older releases from writing; run `registrar upgrade`",
        ),
        FeedError::NoConsumer(name) => Refusal::new(Code::WebhookNotFound, format!("Webhook '{name}' not found")),
        FeedError::Store(error) => of_store(error),
    }
}
