//! The code that the HTTP routes of the feed of changes share with its delivery: the conversion of a change to a
//! CloudEvents event, and the stored delivery state of a webhook.

use registrar_api as api;
use registrar_store::{AuditEvent, FeedEntry, Progress, Runtime};
use serde::{Deserialize, Serialize};
use time::OffsetDateTime;

/// The delivery state of a webhook, as the table stores it: its cursor in the feed, its retries and its last results.
/// Times are milliseconds since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct WebhookNotes {
    /// The scheme, host and port of the webhook's URL.
    pub destination: String,
    /// The position in the feed of changes after which delivery continues.
    pub cursor: String,
    /// How many attempts to deliver the next change have failed.
    pub attempts: usize,
    /// When the delivery of a failed change is tried again, in milliseconds since 1970.
    pub next_attempt: Option<u64>,
    /// The seconds that the receiver has asked to wait before the next attempt, in `Retry-After`, limited to one hour.
    pub retry_after: u64,
    /// Whether delivery has stopped because the receiver has responded with 410 Gone.
    pub is_stopped: bool,
    /// Whether the webhook seems to have been removed: a process found it missing from its settings, and no process has
    /// run it since.
    pub is_unconfigured: bool,
    /// Whether a change has recently used up its retries. A successful delivery, a request to resend, or a new
    /// destination resets it.
    pub has_given_up: bool,
    /// How many requests to resend the dead letters this webhook has taken up. If [`Progress::asked`] has another
    /// value, a user has asked for a new resend.
    pub answered: u64,
    /// While dead letters (changes that were given up) are being resent, the feed position of the last one that was
    /// tried, or 0 at the start. Otherwise `None`.
    pub resent: Option<u64>,
    /// When a change was last delivered, in milliseconds since 1970.
    pub last_success: Option<u64>,
    /// When a delivery last failed, or changes were found missing from the feed, in milliseconds since 1970.
    pub last_failure: Option<u64>,
    /// The reason for the failure at `last_failure`.
    pub last_error: Option<String>,
}

impl WebhookNotes {
    /// Parses a webhook's delivery state from its stored progress. A webhook without a stored state gets the default.
    pub fn of(progress: &Progress) -> Result<Self, String> {
        if progress.state.is_empty() {
            return Ok(Self::default());
        }
        serde_json::from_str(&progress.state).map_err(|error| format!("the notes of a webhook cannot be read: {error}"))
    }
}

/// Converts a change of the feed into the CloudEvents event that webhooks and readers of the feed get. `source` names
/// the registry.
pub fn show_change(FeedEntry { cursor, event }: &FeedEntry, source: &str) -> api::Change {
    let AuditEvent { id, author, effect } = event;
    let subject = Some(effect.subject.to_string()).filter(|subject| !subject.is_empty());
    api::Change {
        specversion: "1.0".to_owned(),
        id: id.to_string(),
        source: source.to_owned(),
        kind: format!("registrar.{}", effect.outcome),
        subject: subject.clone(),
        time: rfc_3339(id.micros / 1_000),
        sequence: format!("{:020}", cursor.position),
        datacontenttype: "application/json".to_owned(),
        data: api::ChangeData {
            subject,
            version: effect.version.map(|(version, _)| version.get()),
            id: effect.version.map(|(_, id)| id.get()),
            guid: effect.schema.map(|(guid, _)| guid.to_string()),
            schema_type: effect.schema.map(|(_, schema_type)| schema_type.name().to_owned()),
            principal: author.principal.to_string(),
            before: effect.before.map(|hash| hash.to_string()),
            after: effect.after.map(|hash| hash.to_string()),
            detail: effect.detail.clone(),
        },
    }
}

/// Returns the `registrar.test` event for testing a receiver. Its sequence number is 0, which no real change has.
pub(crate) fn test_change(runtime: &Runtime, source: &str) -> api::Change {
    api::Change {
        specversion: "1.0".to_owned(),
        id: format!("test-{:016x}", runtime.entropy.next()),
        source: source.to_owned(),
        kind: "registrar.test".to_owned(),
        subject: None,
        time: rfc_3339(runtime.now_millis()),
        sequence: format!("{:020}", 0),
        datacontenttype: "application/json".to_owned(),
        data: api::ChangeData { principal: "test".to_owned(), ..api::ChangeData::default() },
    }
}

fn rfc_3339(millis: u64) -> String {
    let time =
        OffsetDateTime::from_unix_timestamp((millis / 1_000).cast_signed()).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    let (hour, minute, second) = time.to_hms();
    format!("{}T{hour:02}:{minute:02}:{second:02}.{:03}Z", time.date(), millis % 1_000)
}
