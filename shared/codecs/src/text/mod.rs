//! A type for JSON values whose numbers keep all their digits. `serde_json` rounds them to doubles, unless a feature
//! changes it for the whole program.

mod digits;
pub(crate) mod numbers;
mod parse;
pub(crate) mod print;

pub(crate) use digits::Digits;
pub use parse::json_length;
pub(crate) use parse::parse;

use crate::error::{CodecError, Result};
use serde_json::Value;
use std::borrow::Cow;

/// A member of a JSON object: its name and its value.
pub(crate) type Member<'a> = (Cow<'a, str>, Json<'a>);

/// A parsed JSON value whose numbers keep all their digits, and whose strings may borrow from the input. An object has
/// no two members with the same name.
#[derive(Clone, Debug)]
pub(crate) enum Json<'a> {
    Null,
    Bool(bool),
    Number(Number<'a>),
    String(Cow<'a, str>),
    Array(Vec<Self>),
    Object(Vec<Member<'a>>),
}

/// A JSON number, stored as its text so that no digit is lost.
#[derive(Clone, Debug)]
pub(crate) struct Number<'a> {
    pub(crate) text: Cow<'a, str>,
    /// Whether the number was converted from an `f64` and is so long that it may already have lost digits.
    pub(crate) is_rounded: bool,
}

/// Converts a JSON number to a `serde_json::Number`. Returns `None` if that would change its value.
pub(crate) fn exact(written: &Number<'_>) -> Option<serde_json::Number> {
    let number: serde_json::Number = written.text.parse().ok()?;
    (!number.is_f64() || Digits::parse(&number.to_string()) == Digits::parse(&written.text)).then_some(number)
}

impl<'a> Json<'a> {
    /// Converts a `serde_json::Value`. It recurses without a limit, so the caller must have checked the value's depth.
    pub(crate) fn of(value: &Value) -> Self {
        match value {
            Value::Null => Self::Null,
            Value::Bool(flag) => Self::Bool(*flag),
            Value::Number(number) => {
                let text = number.to_string();
                let is_long = || Digits::parse(&text).is_some_and(|digits| digits.count() > f64::DIGITS as usize);
                Self::Number(Number { is_rounded: number.is_f64() && is_long(), text: text.into() })
            }
            Value::String(text) => Self::String(text.clone().into()),
            Value::Array(items) => Self::Array(items.iter().map(Self::of).collect()),
            Value::Object(members) => {
                Self::Object(members.iter().map(|(name, value)| (name.clone().into(), Self::of(value))).collect())
            }
        }
    }

    /// Converts to a `serde_json::Value`. `number` converts each number, and the call fails if it returns `None`.
    pub(crate) fn to_value(&self, number: fn(&Number<'_>) -> Option<serde_json::Number>) -> Result<Value> {
        Ok(match self {
            Self::Null => Value::Null,
            Self::Bool(flag) => Value::Bool(*flag),
            Self::Number(written) => Value::Number(number(written).ok_or_else(|| {
                CodecError::new(format_args!("a serde_json::Value would round {}; use decode_text", written.text))
            })?),
            Self::String(text) => Value::String(text.to_string()),
            Self::Array(items) => (items.iter().enumerate())
                .map(|(index, item)| item.to_value(number).map_err(|error| error.within(&index.to_string())))
                .collect::<Result<_>>()?,
            Self::Object(members) => (members.iter())
                .map(|(name, value)| {
                    Ok((name.to_string(), value.to_value(number).map_err(|error| error.within(name))?))
                })
                .collect::<Result<_>>()?,
        })
    }

    pub(crate) fn is_null(&self) -> bool {
        matches!(self, Self::Null)
    }

    pub(crate) fn as_str(&self) -> Option<&str> {
        if let Self::String(text) = self { Some(text) } else { None }
    }

    /// Returns the length in bytes of a string or number, or the total length of an object's keys. It is 0 for other
    /// values.
    pub(crate) fn own_bytes(&self) -> usize {
        match self {
            Self::String(text) | Self::Number(Number { text, .. }) => text.len(),
            Self::Object(members) => members.iter().map(|(name, _)| name.len()).sum(),
            _ => 0,
        }
    }

    pub(crate) fn members(&self) -> &[Member<'a>] {
        if let Self::Object(members) = self { members } else { &[] }
    }

    pub(crate) fn children(&self) -> impl Iterator<Item = &Self> {
        let items = if let Self::Array(items) = self { &items[..] } else { &[] };
        items.iter().chain(self.members().iter().map(|(_, value)| value))
    }

    /// Builds the error "expected …, found …" for this value.
    #[cold]
    pub(crate) fn is_not(&self, expected: &str) -> CodecError {
        let found = match self {
            Self::Array(_) => "an array".to_owned(),
            Self::Object(_) => "an object".to_owned(),
            Self::Null => "null".to_owned(),
            Self::Bool(flag) => flag.to_string(),
            Self::Number(number) => number.text.to_string(),
            Self::String(text) => Value::from(&**text).to_string(),
        };
        CodecError::new(format_args!("expected {expected}, found {found}"))
    }
}

/// Converts a JSON number to the nearest `f32` or `f64`. The strings `"NaN"`, `"Infinity"` and `"-Infinity"` are
/// accepted too. Returns `None` for a number that is too large, and for any other value.
pub(crate) fn nearest<F: std::str::FromStr + Into<f64> + Copy>(value: &Json<'_>) -> Option<F> {
    match value {
        Json::Number(number) => finite(&number.text),
        Json::String(name) if matches!(&**name, "NaN" | "Infinity" | "-Infinity") => name.parse().ok(),
        _ => None,
    }
}

pub(crate) fn finite<F: std::str::FromStr + Into<f64> + Copy>(text: &str) -> Option<F> {
    text.parse().ok().filter(|number: &F| (*number).into().is_finite())
}
