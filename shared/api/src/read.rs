//! Deserialization helpers: the defaults for members that another registry leaves out or sends as `null`, and the list
//! of a type's members.

use crate::Text;
use registrar_model::SchemaType;
use serde::de::{DeserializeOwned, Error, Visitor, value};
use serde::{Deserialize, Deserializer};

/// Reads `null` as an empty value.
pub(crate) fn or_default<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(input: D) -> Result<T, D::Error> {
    Option::deserialize(input).map(Option::unwrap_or_default)
}

/// Reads the version of a schema reference, and turns `null` into -1, the latest. Some registries store `null` for
/// that.
pub(crate) fn or_latest<'de, D: Deserializer<'de>>(input: D) -> Result<i32, D::Error> {
    Ok(Option::deserialize(input)?.unwrap_or_else(latest))
}

pub(crate) fn latest() -> i32 {
    -1
}

/// Reads a member that is present as `Some`, even if it is `null`, so that `None` means only a missing member.
pub(crate) fn present<'de, D: Deserializer<'de>, T: Deserialize<'de>>(input: D) -> Result<Option<T>, D::Error> {
    T::deserialize(input).map(Some)
}

/// Returns `AVRO`, the default for a missing `schemaType`. Karapace and older versions of Confluent leave that member
/// out for Avro schemas.
pub(crate) fn avro<'a>() -> Text<'a> {
    SchemaType::Avro.name().into()
}

pub(crate) fn or_avro<'de, 'a, D: Deserializer<'de>>(input: D) -> Result<Text<'a>, D::Error> {
    Ok(Option::deserialize(input)?.unwrap_or_else(avro))
}

/// The name of a type and the names of its members.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Declared {
    /// The name of the type's schema in the OpenAPI document.
    pub name: &'static str,
    /// The names of the type's members, spelled as in JSON.
    pub members: &'static [&'static str],
}

/// Returns the name of the struct `T` and the names of its JSON members, as serde knows them.
///
/// The server's own JSON reader needs them for the objects that requests share with responses.
/// The result is empty for a type that flattens another one into itself.
pub fn declared<T: DeserializeOwned>() -> Declared {
    let mut declared = Declared::default();
    // The probe has no value to give, so this always fails, after serde has told it the names.
    drop(T::deserialize(Probe(&mut declared)));
    declared
}

struct Probe<'a>(&'a mut Declared);

impl<'de> Deserializer<'de> for Probe<'_> {
    type Error = value::Error;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        members: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        *self.0 = Declared { name, members };
        self.deserialize_any(visitor)
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Self::Error> {
        Err(Error::custom(""))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct newtype_struct
        seq tuple tuple_struct map enum identifier ignored_any
    }
}
