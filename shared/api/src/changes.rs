//! The feed of changes, and the state of webhooks.

use serde::{Deserialize, Serialize};

/// A part of the feed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Changes {
    /// The changes that the caller may read, in order.
    pub changes: Vec<Change>,
    /// The value of `after` for the next request.
    pub cursor: String,
    /// The number of the last change before the cursor.
    pub position: u64,
    /// The number of the last change of the feed. More can be read at once while `position` is lower.
    pub latest: u64,
}

/// A change that has committed, as an event of the standard CloudEvents 1.0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Change {
    /// Always `1.0`.
    pub specversion: String,
    /// The `eventId` of the change's audit event. It stays the same if the change is delivered again.
    pub id: String,
    /// The registry, as its settings name it.
    pub source: String,
    /// `registrar.` and what happened, such as `registrar.registered`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The subject; `:.context:` for a context; absent for the registry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// When the change was made, by the writer's clock, in RFC 3339. It says nothing about the order of changes.
    pub time: String,
    /// Its number in the feed, with 20 digits.
    pub sequence: String,
    /// Always `application/json`.
    pub datacontenttype: String,
    /// What has changed.
    pub data: ChangeData,
}

/// The facts of a change. It has no schema text and no metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ChangeData {
    /// The subject; `:.context:` for a context; absent for the registry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The version; the highest one of a deleted subject.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// Its schema id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<u32>,
    /// The guid of a new version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guid: Option<String>,
    /// The language of a new version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema_type: Option<String>,
    /// Who made the change.
    pub principal: String,
    /// The SHA-256 of the schema, configuration or policy before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The SHA-256 of the schema, configuration or policy after the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Details of the change as text; only for callers who may read the audit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

/// The switch of the feed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct FeedSwitch {
    /// Whether changes enter the feed.
    pub enabled: bool,
}

/// The state of a webhook, as last recorded by the server that sends changes to it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Webhook {
    /// Its name in the settings.
    pub name: String,
    /// Scheme, host and port. The path is left out, since it may be a secret.
    pub destination: String,
    /// `ACTIVE`; `RETRYING` after a failure; `STOPPED` after the response 410, until a resend; `FEED_OFF` while the feed is off;
    /// `NOT_CONFIGURED` if the settings no longer have it.
    pub state: String,
    /// By how many changes the webhook is behind the end of the feed.
    pub lag: u64,
    /// How many attempts at the next change have failed.
    pub attempts: usize,
    /// The time of the next attempt, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_attempt: Option<u64>,
    /// The time of the last success.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_success: Option<u64>,
    /// The time of the last failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_failure: Option<u64>,
    /// The reason for the last failed delivery.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// The number of its dead letters, counted up to 1,000.
    pub dead_letters: usize,
}

/// A change whose delivery was given up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct DeadLetter {
    /// The change.
    pub change: Change,
    /// Why the last attempt failed.
    pub error: String,
    /// When the last attempt failed, in milliseconds since 1970.
    pub failed: u64,
}
