//! Reading and writing single attributes of items.

use super::{Item, Value, find};
use crate::StoreError;
use registrar_model::{SchemaId, Version};
use std::borrow::Cow;
use std::cell::Cell;

/// Returns a number as the value of an attribute.
pub(crate) fn number(value: impl Into<i128>) -> Value<'static> {
    Value::Number(value.into())
}

/// Returns a text as the value of an attribute.
pub(crate) fn text(text: impl Into<Cow<'static, str>>) -> Value<'static> {
    Value::Text(text.into())
}

/// Returns bytes as the value of an attribute.
pub(crate) fn binary(bytes: impl Into<Vec<u8>>) -> Value<'static> {
    Value::Binary(Cow::Owned(bytes.into()))
}

/// Typed access to the attributes of one item, with errors that name the attribute. Reading attributes in the order of
/// their stored names takes one pass over the item. Any other order works too, but is slower.
pub(crate) struct Attributes<'a> {
    item: &'a Item,
    /// The name of the attribute that was read last, and the serialized attributes after it, where the next search
    /// starts.
    passed: Cell<(&'static str, &'a [u8])>,
}

impl<'a> Attributes<'a> {
    pub(crate) fn of(item: &'a Item) -> Self {
        Self { item, passed: Cell::new(("", item.packed())) }
    }

    pub(crate) fn sort_key(&self) -> &'a str {
        self.item.sort_key()
    }

    #[inline]
    pub(crate) fn get(&self, name: &'static str) -> Option<Value<'a>> {
        let (last, rest) = self.passed.get();
        let mut rest = if last.bytes().lt(name.bytes()) { rest } else { self.item.packed() };
        let value = find(&mut rest, name);
        self.passed.set((name, rest));
        value
    }

    pub(crate) fn optional_text(&self, name: &'static str) -> Result<Option<&'a str>, StoreError> {
        match self.get(name) {
            None => Ok(None),
            Some(Value::Text(Cow::Borrowed(text))) => Ok(Some(text)),
            other => Err(wrong(name, other)),
        }
    }

    pub(crate) fn text(&self, name: &'static str) -> Result<&'a str, StoreError> {
        self.optional_text(name)?.ok_or_else(|| wrong(name, None))
    }

    /// Reads a number attribute. Fails if it is missing, is negative, or does not fit into `N`.
    #[inline]
    pub(crate) fn number<N: TryFrom<u64>>(&self, name: &'static str) -> Result<N, StoreError> {
        self.optional_number(name)?.ok_or_else(|| wrong(name, None))
    }

    #[inline]
    pub(crate) fn optional_number<N: TryFrom<u64>>(&self, name: &'static str) -> Result<Option<N>, StoreError> {
        let Some(value) = self.get(name) else { return Ok(None) };
        let Value::Number(number) = value else { return Err(wrong(name, Some(value))) };
        let parsed = u64::try_from(number).ok().and_then(|n| N::try_from(n).ok());
        parsed.map(Some).ok_or_else(|| wrong(name, Some(value)))
    }

    /// Reads a number attribute, or returns 0 if the item lacks it.
    #[inline]
    pub(crate) fn count(&self, name: &'static str) -> Result<u64, StoreError> {
        Ok(self.optional_number(name)?.unwrap_or(0))
    }

    /// Reads a boolean attribute, or returns false if the item lacks it.
    #[inline]
    pub(crate) fn flag(&self, name: &'static str) -> Result<bool, StoreError> {
        match self.get(name) {
            None => Ok(false),
            Some(Value::Flag(flag)) => Ok(flag),
            other => Err(wrong(name, other)),
        }
    }

    pub(crate) fn binary(&self, name: &'static str) -> Result<&'a [u8], StoreError> {
        self.optional_binary(name)?.ok_or_else(|| wrong(name, None))
    }

    #[inline]
    pub(crate) fn optional_binary(&self, name: &'static str) -> Result<Option<&'a [u8]>, StoreError> {
        match self.get(name) {
            None => Ok(None),
            Some(Value::Binary(Cow::Borrowed(bytes))) => Ok(Some(bytes)),
            other => Err(wrong(name, other)),
        }
    }

    pub(crate) fn optional_digest<const N: usize>(&self, name: &'static str) -> Result<Option<[u8; N]>, StoreError> {
        if self.get(name).is_some() { self.digest(name).map(Some) } else { Ok(None) }
    }

    /// Reads a binary attribute, such as a hash. Fails unless it has exactly `N` bytes.
    pub(crate) fn digest<const N: usize>(&self, name: &'static str) -> Result<[u8; N], StoreError> {
        <[u8; N]>::try_from(self.binary(name)?).map_err(|_| wrong(name, self.get(name)))
    }
}

/// Returns the error for an attribute that is missing, or whose value this release cannot read.
#[cold]
pub(crate) fn wrong(name: &str, found: Option<Value<'_>>) -> StoreError {
    StoreError::Broken(found.map_or_else(
        || format!("attribute {name} is missing"),
        |value| format!("attribute {name} cannot be read: {value:?}"),
    ))
}

pub(crate) fn schema_id(item: &Attributes<'_>, name: &'static str) -> Result<SchemaId, StoreError> {
    SchemaId::new(item.number(name)?).ok_or_else(|| wrong(name, item.get(name)))
}

pub(crate) fn version(item: &Attributes<'_>, name: &'static str) -> Result<Version, StoreError> {
    Version::new(item.number(name)?).ok_or_else(|| wrong(name, item.get(name)))
}

pub(crate) fn optional_version(item: &Attributes<'_>, name: &'static str) -> Result<Option<Version>, StoreError> {
    Ok(Version::new(item.optional_number(name)?.unwrap_or(0)))
}
