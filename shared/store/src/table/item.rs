//! The items of the table, their primary keys, and the values of their attributes.

use crate::StoreError;
use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

/// The partition key and sort key of an item. Items of a partition are ordered by the bytes of their sort keys.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PrimaryKey {
    /// The partition key.
    pub pk: String,
    /// The sort key.
    pub sk: String,
}

/// The value of an attribute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value<'a> {
    /// A whole number.
    Number(i128),
    /// A text.
    Text(Cow<'a, str>),
    /// Bytes.
    Binary(Cow<'a, [u8]>),
    /// True or false.
    Flag(bool),
    /// A value that registrar never writes, such as a fraction or a list that another program has added.
    Unknown,
}

// The kinds of packed values. They are on disk, so they never change.
const NUMBER: u8 = b'n';
const TEXT: u8 = b's';
const BINARY: u8 = b'b';
const FLAG: u8 = b'f';
const UNKNOWN: u8 = b'?';
/// The marker byte which says that a length follows in the next eight bytes. Any other byte is itself the length.
const LONG: u8 = u8::MAX;

/// An item of the table: its sort key and its attributes, without the partition key. It is cheap to clone.
///
/// An item is one allocation, and values are read in place. It holds the sort key, then for each attribute, ordered by
/// name: the name, a byte for the kind, and the value. Key, names and values have their lengths in front.
#[derive(Clone, PartialEq, Eq)]
pub struct Item(Arc<[u8]>);

impl Item {
    /// Creates an item from its sort key and its attributes, which must have different names.
    pub fn new<'a>(sort_key: &str, attributes: impl IntoIterator<Item = (&'a str, Value<'a>)>) -> Self {
        let mut attributes: Vec<_> = attributes.into_iter().collect();
        attributes.sort_unstable_by_key(|(name, _)| *name);
        let mut bytes = Vec::with_capacity(1_024);
        push(&mut bytes, sort_key.as_bytes());
        for (name, value) in &attributes {
            push(&mut bytes, name.as_bytes());
            value.pack(&mut bytes);
        }
        Self(bytes.into())
    }

    /// Rebuilds an item from its sort key and the bytes that [`Item::packed`] has returned.
    ///
    /// # Errors
    /// [`StoreError::Broken`] if the bytes are cut short.
    pub fn unpack(sort_key: &str, packed: &[u8]) -> Result<Self, StoreError> {
        let mut rest = packed;
        while !rest.is_empty() {
            take_attribute(&mut rest).ok_or_else(|| StoreError::Broken(format!("item {sort_key} is cut short")))?;
        }
        let mut bytes = Vec::with_capacity(1 + sort_key.len() + packed.len());
        push(&mut bytes, sort_key.as_bytes());
        bytes.extend_from_slice(packed);
        Ok(Self(bytes.into()))
    }

    /// Returns the item's attributes in serialized form, without the sort key, as an embedded table stores them.
    pub fn packed(&self) -> &[u8] {
        let mut rest = &*self.0;
        take(&mut rest);
        rest
    }

    /// The sort key.
    pub fn sort_key(&self) -> &str {
        take(&mut &*self.0).and_then(|key| str::from_utf8(key).ok()).unwrap_or_default()
    }

    /// Returns the size of the item's serialized sort key and attributes, which is about the memory that it takes.
    pub fn memory(&self) -> usize {
        self.0.len()
    }

    /// Returns the value of the attribute `name`, or `None` if the item lacks it.
    pub fn get(&self, name: &str) -> Option<Value<'_>> {
        find(&mut self.packed(), name)
    }

    /// All attributes, ordered by name. The keys are not among them.
    pub fn attributes(&self) -> impl Iterator<Item = (&str, Value<'_>)> {
        self.parts().map(|(name, kind, bytes)| (str::from_utf8(name).unwrap_or_default(), Value::unpack(kind, bytes)))
    }

    /// Returns a copy of the item in which one attribute has `value`, or is removed if that is `None`.
    #[must_use]
    pub fn with(&self, name: &str, value: Option<Value<'_>>) -> Self {
        let others = self.attributes().filter(|(other, _)| *other != name);
        Self::new(self.sort_key(), others.chain(value.map(|value| (name, value))))
    }

    fn parts(&self) -> impl Iterator<Item = (&[u8], u8, &[u8])> {
        let mut rest = self.packed();
        std::iter::from_fn(move || take_attribute(&mut rest))
    }
}

impl fmt::Debug for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} ", self.sort_key())?;
        f.debug_map().entries(self.attributes()).finish()
    }
}

impl<'a> Value<'a> {
    /// Returns an equal value that borrows its text or bytes from this one.
    pub fn borrowed(&self) -> Value<'_> {
        match self {
            Self::Text(text) => Value::Text(Cow::Borrowed(text)),
            Self::Binary(bytes) => Value::Binary(Cow::Borrowed(bytes)),
            other => other.clone(),
        }
    }

    fn pack(&self, into: &mut Vec<u8>) {
        let mut write = |kind, bytes: &[u8]| {
            into.push(kind);
            push(into, bytes);
        };
        match self {
            Self::Number(number) => write(NUMBER, &number.to_be_bytes()[number.leading_zeros() as usize / 8..]),
            Self::Text(text) => write(TEXT, text.as_bytes()),
            Self::Binary(bytes) => write(BINARY, bytes),
            Self::Flag(flag) => write(FLAG, &[u8::from(*flag)]),
            Self::Unknown => write(UNKNOWN, &[]),
        }
    }

    fn unpack(kind: u8, bytes: &'a [u8]) -> Self {
        match kind {
            NUMBER => Self::Number(bytes.iter().fold(0, |number, &byte| number << 8 | i128::from(byte))),
            TEXT => str::from_utf8(bytes).map_or(Self::Unknown, |text| Self::Text(text.into())),
            BINARY => Self::Binary(bytes.into()),
            FLAG => Self::Flag(bytes == [1]),
            _ => Self::Unknown,
        }
    }
}

/// Searches an item's serialized attributes, which are sorted by name, for `name`, and returns its value. It advances
/// `rest`, so that a search for a later name can continue from there.
#[inline]
pub(crate) fn find<'a>(rest: &mut &'a [u8], name: &str) -> Option<Value<'a>> {
    loop {
        let mut after = *rest;
        let (own, kind, bytes) = take_attribute(&mut after)?;
        // Names have two or three bytes, for which a call of `memcmp` takes longer than a loop.
        let order = own.iter().cmp(name.as_bytes());
        if order.is_gt() {
            return None;
        }
        *rest = after;
        if order.is_eq() {
            return Some(Value::unpack(kind, bytes));
        }
    }
}

fn push(into: &mut Vec<u8>, bytes: &[u8]) {
    let first = u8::try_from(bytes.len()).unwrap_or(LONG);
    into.push(first);
    if first == LONG {
        into.extend((bytes.len() as u64).to_be_bytes());
    }
    into.extend_from_slice(bytes);
}

#[inline]
fn take<'a>(from: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = match *from.split_off_first()? {
        LONG => usize::try_from(u64::from_be_bytes(from.split_off(..8)?.try_into().ok()?)).ok()?,
        short => usize::from(short),
    };
    from.split_off(..length)
}

#[inline]
fn take_attribute<'a>(from: &mut &'a [u8]) -> Option<(&'a [u8], u8, &'a [u8])> {
    Some((take(from)?, *from.split_off_first()?, take(from)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_survives() {
        let numbers = [0, 1, -1, 255, 256, i128::MIN, i128::MAX].map(Value::Number);
        let bytes = [0, 254, 255, 256, 70_000].map(|length| Value::Binary(vec![LONG; length].into()));
        let others = [Value::Text("größe\0".into()), Value::Flag(true), Value::Flag(false), Value::Unknown];
        let key = "k".repeat(300);
        for value in numbers.into_iter().chain(bytes).chain(others) {
            let item = Item::new(&key, [("ab", Value::Number(7)), ("a", value.clone())]);
            assert_eq!(Item::unpack(&key, item.packed()).unwrap(), item);
            assert_eq!((item.get("a"), item.get("ab"), item.get("b")), (Some(value), Some(Value::Number(7)), None));
            assert_eq!(item.sort_key(), key);
        }
    }

    #[test]
    fn the_packed_form_is_fixed() {
        let values = [("n", Value::Number(258)), ("f", Value::Flag(true)), ("s", Value::Text("x".into()))];
        let item = Item::new("#", values).with("b", Some(Value::Binary(vec![9].into())));
        assert_eq!(item.packed(), b"\x01bb\x01\x09\x01ff\x01\x01\x01nn\x02\x01\x02\x01ss\x01x");
    }

    #[test]
    fn a_cut_attribute_is_an_error() {
        let item = Item::new("#", [("bd", Value::Binary(vec![1; 300].into()))]);
        for length in 1..item.packed().len() {
            assert!(Item::unpack("#", &item.packed()[..length]).is_err(), "cut at {length}");
        }
    }
}
