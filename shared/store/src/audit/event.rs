//! An audit event, which records who changed what: its types, its stored form, and its line in the log.

use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::table::attributes::{Attributes, binary, number, text};
use crate::table::{Item, Value};
use crate::{Key, StoreError};
use registrar_model::{ChangeKind, Guid, SchemaId, SchemaType, Sha256Hash, Subject, Version};
use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;
use tracing::Level;

/// The attribute with the time after which an item, such as an audit event, may be removed, in seconds since the epoch.
pub(crate) const EXPIRES: &str = "expires";

/// The number of partitions over which the list of all audit events is spread. Each takes 500 events a second.
pub(super) const SHARDS: u32 = 8;

/// The id of an audit event: its time and a random number. Ids sort by time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct EventId {
    /// When the event's transaction was built, in microseconds since the epoch.
    pub micros: u64,
    /// A random number that tells apart the events of the same microsecond.
    pub random: u32,
}

impl EventId {
    /// Returns an id that sorts just before the events of the time `millis`, in milliseconds since the epoch.
    pub fn before(millis: u64) -> Self {
        Self { micros: millis.saturating_mul(1_000).saturating_sub(1), random: u32::MAX }
    }

    /// Parses an event id from the hexadecimal digits that `Display` writes. Those texts sort as the ids do.
    pub fn parse(text: &str) -> Option<Self> {
        let (micros, random) = text.split_at_checked(16)?;
        Some(Self { micros: u64::from_str_radix(micros, 16).ok()?, random: u32::from_str_radix(random, 16).ok()? })
    }

    pub(crate) fn shard(self) -> u32 {
        self.random % SHARDS
    }
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}{:08x}", self.micros, self.random)
    }
}

/// Who makes a change, and by which request, as an audit event records it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Author {
    /// The principal that sent the request.
    pub principal: Cow<'static, str>,
    /// How the principal was authenticated.
    pub method: Cow<'static, str>,
    /// The id of the API key, if the principal was authenticated by one.
    pub key_id: Option<String>,
    /// The operation of the API, by its name in the OpenAPI document.
    pub operation: Cow<'static, str>,
    /// The request's `X-Request-ID`, or a placeholder if no HTTP request has made the change.
    pub request_id: String,
    /// When the request's audit events expire, in seconds since the epoch. It is 0 if the request is not audited. In an
    /// event that was read from the feed's log, it is when that entry of the log expires.
    pub expires: u64,
}

impl Author {
    /// Returns the anonymous author that the feed names for a change whose author is unknown.
    pub(super) fn nobody() -> Self {
        let principal = "anonymous".into();
        let method = "anonymous".into();
        Self { principal, method, key_id: None, operation: "none".into(), request_id: "none".to_owned(), expires: 0 }
    }

    pub(crate) fn is_audited(&self) -> bool {
        self.expires > 0
    }
}

/// One change that a transaction makes, as audit events and the feed of changes describe it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Effect {
    /// The subject that was changed. A whole context is written as `:.context:`, and the registry as the empty name.
    pub subject: Subject,
    /// What happened, such as `registered`.
    pub outcome: Cow<'static, str>,
    /// The number and the schema id of the version that was changed, if the change is about one version.
    pub version: Option<(Version, SchemaId)>,
    /// The guid and the schema type of a new version. The feed of changes stores them, but audit events do not.
    pub schema: Option<(Guid, SchemaType)>,
    /// The SHA-256 of what was changed, such as a schema, a configuration or the access policy, before the change.
    pub before: Option<Sha256Hash>,
    /// The SHA-256 of what was changed, such as a schema, a configuration or the access policy, after the change.
    pub after: Option<Sha256Hash>,
    /// Free text that tells people more about the change.
    pub detail: Option<String>,
    /// The owner that the subject had when it was changed, or else the one that the change gave it.
    pub owner: Option<String>,
    /// Whether the policy denied the change, which happened anyway because denials are only reported, not enforced.
    pub is_unauthorized: bool,
}

impl Effect {
    /// Returns the kind of the change, or `None` if it is a kind that only a later release knows.
    pub fn kind(&self) -> Option<ChangeKind> {
        ChangeKind::parse(&self.outcome)
    }

    /// Creates the description of a change that names only the subject and the kind of the change.
    pub fn new(subject: &Subject, outcome: ChangeKind) -> Self {
        let (version, schema, before, after, detail, owner, is_unauthorized) = Default::default();
        Self {
            subject: subject.clone(),
            outcome: outcome.name().into(),
            version,
            schema,
            before,
            after,
            detail,
            owner,
            is_unauthorized,
        }
    }

    /// Adds free text that tells people more about the change.
    #[must_use]
    pub fn detailed(self, detail: String) -> Self {
        Self { detail: Some(detail), ..self }
    }
}

/// The record of one change: who made it, when, and what changed. Both the audit and the feed of changes store it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditEvent {
    /// The id of the event, which includes its time.
    pub id: EventId,
    /// Who made the change.
    pub author: Arc<Author>,
    /// What changed.
    pub effect: Effect,
}

impl AuditEvent {
    /// Returns the attributes of the event's item. Their names are not abbreviated, for readers of the table's stream.
    /// DynamoDB deletes the item after the time in `expires`.
    pub(crate) fn attributes(&self) -> Vec<(&'static str, Value<'static>)> {
        let author = &self.author;
        let effect = &self.effect;
        let all = [
            ("after", effect.after.map(|hash| binary(hash.0))),
            ("before", effect.before.map(|hash| binary(hash.0))),
            ("detail", effect.detail.clone().map(text)),
            (EXPIRES, Some(number(author.expires))),
            ("id", effect.version.map(|(_, id)| number(id.get()))),
            ("key", author.key_id.clone().map(text)),
            ("method", Some(text(author.method.clone()))),
            ("operation", Some(text(author.operation.clone()))),
            ("outcome", Some(text(effect.outcome.clone()))),
            ("owner", effect.owner.clone().map(text)),
            ("principal", Some(text(author.principal.clone()))),
            ("request", Some(text(author.request_id.clone()))),
            ("subject", Some(text(effect.subject.to_string()))),
            ("unauthorized", effect.is_unauthorized.then_some(Value::Flag(true))),
            ("version", effect.version.map(|(version, _)| number(version.get()))),
        ];
        let mut attributes = Vec::with_capacity(all.len());
        attributes.extend(all.into_iter().filter_map(|(name, value)| Some((name, value?))));
        attributes
    }

    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let key = item.sort_key();
        // Both items of an event have the same sort key.
        let Some(Key::EventByTime(id)) = Partition::Events.key(key) else { return Err(unexpected_key("event", key)) };
        Self::decode_as(id, item)
    }

    pub(crate) fn decode_as(id: EventId, item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        let owned = |name| item.text(name).map(str::to_owned);
        let author = Author {
            principal: owned("principal")?.into(),
            method: owned("method")?.into(),
            key_id: item.optional_text("key")?.map(str::to_owned),
            operation: owned("operation")?.into(),
            request_id: owned("request")?,
            expires: item.count(EXPIRES)?,
        };
        let version = item.optional_number("version")?.and_then(Version::new);
        let effect = Effect {
            subject: Subject::parse(item.text("subject")?),
            outcome: owned("outcome")?.into(),
            version: version.zip(item.optional_number("id")?.and_then(SchemaId::new)),
            schema: None,
            before: item.optional_digest("before")?.map(Sha256Hash),
            after: item.optional_digest("after")?.map(Sha256Hash),
            detail: item.optional_text("detail")?.map(str::to_owned),
            owner: item.optional_text("owner")?.map(str::to_owned),
            is_unauthorized: item.flag("unauthorized")?,
        };
        Ok(Self { id, author: Arc::new(author), effect })
    }

    /// Writes the event to the log, if its request is audited. A permitted anonymous change has no principal to report,
    /// so it is logged only if the level `debug` is enabled.
    pub(crate) fn log(&self) {
        let author = &self.author;
        let effect = &self.effect;
        let is_open = author.method == "anonymous" && !effect.is_unauthorized;
        if !author.is_audited() || (is_open && !tracing::enabled!(target: "registrar::audit", Level::DEBUG)) {
            return;
        }
        tracing::info!(
            target: "registrar::audit",
            event_id = %self.id,
            principal = &*author.principal,
            method = &*author.method,
            key_id = author.key_id,
            operation = &*author.operation,
            subject = effect.subject.to_string(),
            version = effect.version.map(|(version, _)| version.get()),
            id = effect.version.map(|(_, id)| id.get()),
            before = effect.before.map(display),
            after = effect.after.map(display),
            outcome = &*effect.outcome,
            detail = effect.detail,
            owner = effect.owner,
            unauthorized = effect.is_unauthorized.then_some(true),
            request_id = author.request_id,
            "changed"
        );
    }
}

/// Returns the SHA-256 of `bytes`, such as a serialized configuration. Schemas have hashes of their own.
pub(crate) fn fingerprint(bytes: &[u8]) -> Sha256Hash {
    let mut hash = [0; 32];
    hash.copy_from_slice(ring::digest::digest(&ring::digest::SHA256, bytes).as_ref());
    Sha256Hash(hash)
}
