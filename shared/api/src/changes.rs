//! The JSON types for the change feed and the state of webhooks.

use serde::{Deserialize, Serialize};

/// One page of the feed of changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Changes {
    /// The changes that the caller may read, in order.
    pub changes: Vec<Change>,
    /// The place in the feed at which this page ends. Pass it as the query parameter `after` to get the next page.
    pub cursor: String,
    /// The sequence number of the last change before `cursor`.
    pub position: u64,
    /// The sequence number of the newest change in the feed. While `position` is lower, more changes can be read at
    /// once.
    pub latest: u64,
}

/// A change that has committed, as an event of the standard CloudEvents 1.0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Change {
    /// The version of the CloudEvents specification, which is always `1.0`.
    pub specversion: String,
    /// The `eventId` of the change's audit event. It stays the same if the change is delivered again.
    pub id: String,
    /// The name of the registry that has made the change, from `REGISTRAR_CHANGES_SOURCE`.
    pub source: String,
    /// `registrar.` and what happened, such as `registrar.registered`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The subject that was changed. A whole context is written as `:.context:`. It is absent for a change of the whole
    /// registry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// When the change was made, by the writer's clock, in RFC 3339. It says nothing about the order of changes.
    pub time: String,
    /// The change's sequence number in the feed, padded with zeros to 20 digits.
    pub sequence: String,
    /// The media type of `data`, which is always `application/json`.
    pub datacontenttype: String,
    /// What has changed.
    pub data: ChangeData,
}

/// The facts of a change. It has no schema text and no metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ChangeData {
    /// The subject that was changed. A whole context is written as `:.context:`. It is absent for a change of the whole
    /// registry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The number of the version that was changed. For the delete of a subject, it is the subject's highest version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// The schema id of the version that was changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<u32>,
    /// The guid of the schema, if the change has added a version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guid: Option<String>,
    /// The schema type, such as `AVRO`, if the change has added a version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schema_type: Option<String>,
    /// Who made the change.
    pub principal: String,
    /// The SHA-256 of the schema, configuration or policy before the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The SHA-256 of the schema, configuration or policy after the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Details of the change as text; only for callers who may read the audit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

/// Whether the feed of changes is on or off.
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
    /// The name that the server's settings give the webhook.
    pub name: String,
    /// The scheme, host and port of the webhook's URL. The path is left out, since it may be a secret.
    pub destination: String,
    /// The state of delivery: `ACTIVE`; `RETRYING` after a failure; `STOPPED` after the response 410, until a resend;
    /// `FEED_OFF` while the feed is off; `NOT_CONFIGURED` if the settings no longer have the webhook.
    pub state: String,
    /// By how many changes the webhook is behind the end of the feed.
    pub lag: u64,
    /// How many attempts to deliver the next change have failed.
    pub attempts: usize,
    /// When the delivery of a failed change is tried again, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_attempt: Option<u64>,
    /// When a change was last delivered, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_success: Option<u64>,
    /// When a delivery last failed, in milliseconds since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_failure: Option<u64>,
    /// The reason for the last failed delivery.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// The number of the webhook's dead letters (changes whose delivery was given up) that the caller may read. At most
    /// 1,000 are counted.
    pub dead_letters: usize,
}

/// A change whose delivery was given up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct DeadLetter {
    /// The change that could not be delivered.
    pub change: Change,
    /// Why the last attempt failed.
    pub error: String,
    /// When the last attempt failed, in milliseconds since 1970.
    pub failed: u64,
}
