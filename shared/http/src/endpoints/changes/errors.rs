//! Maps the errors of the change feed to error codes.

use registrar_api::ErrorCode as Code;
use registrar_store::FeedError;

pub(crate) const OF_REPLICA: &str = "A replica has no feed of changes; read it in the region that writes";

pub(crate) fn code(error: &FeedError) -> Code {
    match error {
        FeedError::Off => Code::FeedOff,
        FeedError::Gone => Code::CursorGone,
        FeedError::OldLayout => Code::Denied,
        FeedError::NoConsumer(..) => Code::WebhookNotFound,
        FeedError::Store(..) => Code::Store,
    }
}
