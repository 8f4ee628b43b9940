//! Defines a pin: an item that is stored beside a version, and records that another schema refers to that version.

use super::intent::{IntentId, SUBJECT};
use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::table::attributes::{Attributes, number, text, version};
use crate::table::{Change, Item};
use crate::versions::row::NUMBER;
use crate::{Key, StoreError};
use registrar_model::{ContextName, SchemaId, Subject, Version};

/// The key of a pin, the item which records that a schema refers to a version. Pins sort by these fields, in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PinKey {
    /// The subject that is referred to.
    pub target: Subject,
    /// The version that is referred to.
    pub version: Version,
    /// The context of the schema that has the reference.
    pub context: ContextName,
    /// The id of the schema that has the reference.
    pub id: SchemaId,
    /// Identifies the registration that wrote this record of a reference. The referring version stores the same id.
    pub intent: IntentId,
}

/// An item, stored with a version, which records that a schema refers to that version. The referring version may be
/// committed, be about to commit, or be gone while its pin has not been removed yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pin {
    /// The key of the pin, which names the referenced version and the referrer's schema id.
    pub key: PinKey,
    /// The subject of the version that has the reference.
    pub subject: Subject,
    /// The version number that the referring schema was expected to get. Its real number differs if a concurrent
    /// registration took this one.
    pub expected: Version,
}

impl Pin {
    pub(crate) fn put(subject: &Subject, expected: Version) -> Change {
        Change::Put(vec![(SUBJECT, text(subject.name().to_owned())), (NUMBER, number(expected.get()))])
    }

    pub(crate) fn decode(target: &Subject, item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        let sk = item.sort_key();
        let Some(Key::Pin(key)) = Partition::Subject(target.clone()).key(sk) else {
            return Err(unexpected_key("pin", sk));
        };
        Ok(Self {
            subject: Subject::new(key.context.clone(), item.text(SUBJECT)?),
            expected: version(&item, NUMBER)?,
            key,
        })
    }
}
