//! The item beside a version that names one of its referrers.

use super::intent::{IntentId, SUBJECT};
use super::key::PIN_PREFIX;
use crate::StoreError;
use crate::protocol::key::NAME_END;
use crate::table::attributes::{Attributes, number, text, version};
use crate::table::{Change, Item};
use crate::versions::row::NUMBER;
use registrar_model::{ContextName, SchemaId, Subject, Version};

/// The parts of the key of a pin, in the order in which pins are sorted.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PinKey {
    /// The subject that is referred to.
    pub target: Subject,
    /// The version that is referred to.
    pub version: Version,
    /// The context of the referrer.
    pub context: ContextName,
    /// The schema id of the referrer.
    pub id: SchemaId,
    /// The intent that wrote the pin. The row that holds the pin names the same.
    pub intent: IntentId,
}

/// A reference that exists, or that a registration is about to commit, or that is gone and not removed yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pin {
    /// Its key.
    pub key: PinKey,
    /// The subject of the referrer.
    pub subject: Subject,
    /// The version that the referrer was to get. It has another one if it lost a race for this one.
    pub expected: Version,
}

impl Pin {
    pub(crate) fn put(subject: &Subject, expected: Version) -> Change {
        Change::Put(vec![(SUBJECT, text(subject.name().to_owned())), (NUMBER, number(expected.get()))])
    }

    pub(crate) fn decode(target: &Subject, item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        let sk = item.sort_key();
        let key = parse_key(target, sk).ok_or_else(|| StoreError::Broken(format!("pin key {sk}")))?;
        Ok(Self {
            subject: Subject::new(key.context.clone(), item.text(SUBJECT)?),
            expected: version(&item, NUMBER)?,
            key,
        })
    }
}

fn parse_key(target: &Subject, sk: &str) -> Option<PinKey> {
    let (version, rest) = sk.strip_prefix(PIN_PREFIX)?.split_once('#')?;
    let (context, rest) = rest.split_once(NAME_END)?;
    let (id, intent) = rest.split_once('#')?;
    Some(PinKey {
        target: target.clone(),
        version: Version::new(version.parse().ok()?)?,
        context: ContextName::parse(context)?,
        id: SchemaId::new(id.parse().ok()?)?,
        intent: IntentId::parse(intent)?,
    })
}
