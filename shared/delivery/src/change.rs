//! What the routes of the feed share with those who deliver it: the form of a change, and the notes of a webhook.

use registrar_api as api;
use registrar_store::{AuditEvent, FeedEntry, Progress, Runtime};
use serde::{Deserialize, Serialize};
use time::OffsetDateTime;

/// What the sender of a webhook keeps in the table. Times are milliseconds since the epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct WebhookNotes {
    /// Scheme, host and port of the receiver.
    pub destination: String,
    /// The position in the feed of changes after which delivery continues.
    pub cursor: String,
    /// How many attempts at the next change have failed.
    pub attempts: usize,
    /// When the next attempt at delivery is due.
    pub next_attempt: Option<u64>,
    /// The seconds that the receiver has asked to wait before the next attempt, in `Retry-After`.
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
    /// While dead letters are sent again: the position of the last one that was tried.
    pub resent: Option<u64>,
    /// The time of the last success.
    pub last_success: Option<u64>,
    /// The time of the last failure.
    pub last_failure: Option<u64>,
    /// The reason of the last failure.
    pub last_error: Option<String>,
}

impl WebhookNotes {
    /// Reads the notes in the item of a webhook.
    pub fn of(progress: &Progress) -> Result<Self, String> {
        if progress.state.is_empty() {
            return Ok(Self::default());
        }
        serde_json::from_str(&progress.state).map_err(|error| format!("the notes of a webhook cannot be read: {error}"))
    }
}

/// Returns a change as its receivers get it.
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
