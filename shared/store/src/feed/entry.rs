//! One entry of the registry's feed of changes, its stored form, and the cursor that marks a position in the feed.

use crate::audit::EXPIRES;
use crate::table::attributes::{Attributes, binary, number, text, wrong};
use crate::table::{Item, Value};
use crate::{AuditEvent, EventId, StoreError};
use registrar_model::{Guid, SchemaType};
use std::fmt;

pub(super) const EVENT: &str = "event";
const GUID: &str = "guid";
const TYPE: &str = "type";
pub(super) const STAMP: &str = "st";

/// A place in the feed of changes. A reader with this cursor continues after the change whose number is `position`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FeedCursor {
    /// The number of the change after which the cursor stands. The feed numbers its changes from 1, without gaps.
    pub position: u64,
    /// A random number that distinguishes this change from another with the same position, as in a restored table.
    pub stamp: u64,
}

impl FeedCursor {
    /// Parses a cursor from the text that `Display` writes, such as `42-00000000deadbeef`.
    pub fn parse(text: &str) -> Option<Self> {
        let (position, stamp) = text.split_once('-').filter(|(_, stamp)| stamp.len() == 16)?;
        Some(Self { position: position.parse().ok()?, stamp: u64::from_str_radix(stamp, 16).ok()? })
    }
}

impl fmt::Display for FeedCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:016x}", self.position, self.stamp)
    }
}

/// A change with its position in the feed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FeedEntry {
    /// The cursor from which a reader continues after this change.
    pub cursor: FeedCursor,
    /// What changed, who changed it, and when.
    pub event: AuditEvent,
}

impl FeedEntry {
    pub(crate) fn attributes(&self) -> Vec<(&'static str, Value<'static>)> {
        let mut attributes = event_attributes(&self.event);
        attributes.push((STAMP, number(self.cursor.stamp)));
        attributes
    }

    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let key = item.sort_key();
        let position = key.parse().map_err(|_| StoreError::Broken(format!("position {key} in the feed")))?;
        let cursor = FeedCursor { position, stamp: Attributes::of(item).number(STAMP)? };
        Ok(Self { cursor, event: decode_event(item)? })
    }
}

/// Returns the attributes that store an event in the feed. They omit the audit's expiry time, so that a change stays in
/// the outbox until it is moved to the log.
pub(super) fn event_attributes(event: &AuditEvent) -> Vec<(&'static str, Value<'static>)> {
    let mut attributes = event.attributes();
    attributes.retain(|(name, _)| *name != EXPIRES);
    attributes.push((EVENT, text(event.id.to_string())));
    if let Some((guid, schema_type)) = event.effect.schema {
        attributes.extend([(GUID, binary(guid.0)), (TYPE, text(schema_type.name()))]);
    }
    attributes
}

pub(super) fn decode_event(item: &Item) -> Result<AuditEvent, StoreError> {
    let attributes = Attributes::of(item);
    let id = EventId::parse(attributes.text(EVENT)?).ok_or_else(|| wrong(EVENT, attributes.get(EVENT)))?;
    let mut event = AuditEvent::decode_as(id, item)?;
    let schema_type = attributes.optional_text(TYPE)?.and_then(SchemaType::parse);
    event.effect.schema = attributes.optional_digest(GUID)?.map(Guid).zip(schema_type);
    Ok(event)
}
