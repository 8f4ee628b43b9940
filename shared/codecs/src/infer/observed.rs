//! Records which JSON types occur at each path of the sample messages, for inferring a schema. It is filled while the
//! samples are parsed, so none has to stay in memory.

use super::avro::is_name;
use super::{MAX_SAMPLE_DEPTH, MAX_TYPES};
use crate::error::{CodecError, Result};
use crate::text::{Digits, finite};
use serde::de::{self, DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The most distinct paths within the samples whose types are recorded. It is above `MAX_TYPES`, because the members
/// of an object merge into one type if the object turns out to be a map.
const MAX_PLACES: usize = 10 * MAX_TYPES;
/// The number up to which a double holds every whole number exactly.
const MAX_EXACT: u64 = 1 << f64::MANTISSA_DIGITS;

/// The kinds of JSON value, in the order of an inferred union. `null` is first, so that it can be the default.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum JsonKind {
    Null,
    Boolean,
    String,
    Integer,
    Number,
    Array,
    Object,
}

impl JsonKind {
    /// Returns the name that the `type` keyword of JSON Schema has for this kind of value, such as `integer`.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Null => "null",
            Self::Boolean => "boolean",
            Self::String => "string",
            Self::Integer => "integer",
            Self::Number => "number",
            Self::Array => "array",
            Self::Object => "object",
        }
    }
}

#[derive(Clone, Default)]
pub(super) struct ObservedType {
    seen: BTreeSet<JsonKind>,
    pub(super) has_large_number: bool,
    /// Whether a number that was parsed as a double at this path of the samples would be printed with other digits.
    has_inexact_number: bool,
    /// Whether an integer at this path of the samples needs more than the 32 bits of Avro's `int`.
    pub(super) has_long: bool,
    /// The merged type of the items of all arrays at this path of the samples, or `None` if no item was seen.
    pub(super) items: Option<Box<Self>>,
    /// The type of each member of the objects at this path of the samples. It is empty if they are inferred as a map.
    pub(super) members: BTreeMap<String, Self>,
    /// Set if the objects at this path of the samples are inferred as a map, because a key is not a valid name in Avro.
    /// It holds the first such key, and the merged type of all the objects' values.
    pub(super) map: Option<(String, Box<Self>)>,
    objects: usize,
    /// If this is the type of an object member, how many objects of the samples have that member. A key that is
    /// repeated within one object counts once.
    holders: usize,
    last_holder: usize,
}

impl ObservedType {
    /// Returns the kinds of JSON value seen at this path of the samples. `Integer` is left out if `Number` was seen.
    pub(super) fn kinds(&self) -> BTreeSet<JsonKind> {
        let has_numbers = self.seen.contains(&JsonKind::Number);
        self.seen.iter().copied().filter(|&kind| !(has_numbers && kind == JsonKind::Integer)).collect()
    }

    /// Whether every object that the samples have at this path contains `member`, so that its field can be required.
    pub(super) fn always_has(&self, member: &Self) -> bool {
        member.holders == self.objects
    }

    /// Returns a warning for the user if the type `double` would round a number that the samples have at `path`.
    pub(super) fn rounding(&self, path: &str) -> Option<String> {
        let which = if self.has_large_number { "above 2^53" } else { "with more digits than it holds" };
        (self.has_large_number || self.has_inexact_number)
            .then(|| format!("{} is a double, which rounds its numbers {which}", shown(path)))
    }

    /// Merges in the type that was observed at another path of the samples, so that `self` describes both.
    pub(super) fn merge(&mut self, other: Self) {
        self.seen.extend(other.seen);
        self.has_large_number |= other.has_large_number;
        self.has_inexact_number |= other.has_inexact_number;
        self.has_long |= other.has_long;
        self.objects += other.objects;
        self.holders += other.holders;
        if let Some(items) = other.items {
            self.items.get_or_insert_default().merge(*items);
        }
        if let Some((key, values)) = other.map {
            self.become_map(&key).merge(*values);
        }
        for (name, member) in other.members {
            match &mut self.map {
                Some((_, values)) => values.merge(member),
                None => self.members.entry(name).or_default().merge(member),
            }
        }
    }

    fn become_map(&mut self, key: &str) -> &mut Self {
        let (_, values) = self.map.get_or_insert_with(|| (key.to_owned(), Box::default()));
        for member in std::mem::take(&mut self.members).into_values() {
            values.merge(member);
        }
        values
    }
}

/// Adds one to the number of `types` in the schema being inferred, and fails if that exceeds `MAX_TYPES`.
pub(super) fn count_type(types: &mut usize) -> Result<()> {
    *types += 1;
    if *types > MAX_TYPES { Err(CodecError::new(too_many_types())) } else { Ok(()) }
}

fn too_many_types() -> String {
    format!("the schema would have more than {MAX_TYPES} types")
}

/// The setting and the counters that are shared while JSON samples are read to infer a schema.
pub(super) struct InferenceState {
    /// Whether an object is inferred as a map if one of its keys is not a valid name in Avro. It is false for JSON
    /// Schema.
    pub(super) has_maps: bool,
    pub(super) places: usize,
    /// The number of samples read so far, including the one that is being read.
    pub(super) samples: usize,
}

impl InferenceState {
    fn add_place<E: de::Error>(&mut self) -> std::result::Result<(), E> {
        self.places += 1;
        if self.places > MAX_PLACES { Err(E::custom(too_many_types())) } else { Ok(()) }
    }
}

/// A `serde` visitor that records the structure of the parser's next JSON value in `place`.
pub(super) struct Observer<'a> {
    pub(super) place: &'a mut ObservedType,
    pub(super) reading: &'a mut InferenceState,
    /// The digits of the number that the parser has just read, which `serde_json` does not pass on. It is empty for a
    /// sample that was given as a `Value`.
    pub(super) written: &'a RefCell<String>,
    pub(super) depth: usize,
}

fn is_inexact(written: &str) -> bool {
    let is_short = written.len() <= f64::DIGITS as usize && !written.contains(['e', 'E']);
    !is_short
        && finite::<f64>(written).and_then(|double| Digits::parse(&format!("{double:e}"))) != Digits::parse(written)
}

impl Observer<'_> {
    fn saw<E: de::Error>(&mut self, kind: JsonKind) -> std::result::Result<(), E> {
        self.reading.samples += usize::from(self.depth == 0);
        if self.depth > MAX_SAMPLE_DEPTH {
            let sample = self.reading.samples;
            return Err(E::custom(format_args!("sample {sample} is nested more than {MAX_SAMPLE_DEPTH} levels deep")));
        }
        self.place.seen.insert(kind);
        Ok(())
    }
}

impl<'de> DeserializeSeed<'de> for Observer<'_> {
    type Value = ();

    fn deserialize<D: de::Deserializer<'de>>(self, parser: D) -> std::result::Result<(), D::Error> {
        parser.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Observer<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E: de::Error>(mut self) -> std::result::Result<(), E> {
        self.saw(JsonKind::Null)
    }

    fn visit_bool<E: de::Error>(mut self, _: bool) -> std::result::Result<(), E> {
        self.saw(JsonKind::Boolean)
    }

    fn visit_str<E: de::Error>(mut self, _: &str) -> std::result::Result<(), E> {
        self.saw(JsonKind::String)
    }

    fn visit_i64<E: de::Error>(mut self, number: i64) -> std::result::Result<(), E> {
        self.place.has_large_number |= number.unsigned_abs() > MAX_EXACT;
        self.place.has_long |= i32::try_from(number).is_err();
        self.saw(JsonKind::Integer)
    }

    fn visit_u64<E: de::Error>(mut self, number: u64) -> std::result::Result<(), E> {
        self.place.has_large_number |= number > MAX_EXACT;
        self.place.has_long |= i32::try_from(number).is_err();
        self.saw(if i64::try_from(number).is_ok() { JsonKind::Integer } else { JsonKind::Number })
    }

    fn visit_f64<E: de::Error>(mut self, number: f64) -> std::result::Result<(), E> {
        self.place.has_large_number |= number.abs() > 2_f64.powi(53);
        self.place.has_inexact_number = self.place.has_inexact_number || is_inexact(&self.written.borrow());
        self.saw(JsonKind::Number)
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> std::result::Result<(), A::Error> {
        self.saw(JsonKind::Array)?;
        let Self { place, reading, written, depth } = self;
        let mut seen = place.items.take().unwrap_or_default();
        while items.next_element_seed(Observer { place: &mut seen, reading, written, depth: depth + 1 })?.is_some() {}
        place.items = Some(seen).filter(|items| !items.seen.is_empty());
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut members: A) -> std::result::Result<(), A::Error> {
        self.saw(JsonKind::Object)?;
        let Self { place, reading, written, depth } = self;
        place.objects += 1;
        let holder = place.objects;
        while let Some(name) = members.next_key::<String>()? {
            let member = if place.map.is_some() || (reading.has_maps && !is_name(&name)) {
                place.become_map(&name)
            } else {
                let member = place.members.entry(name).or_default();
                if member.holders == 0 {
                    reading.add_place()?;
                }
                member.holders += usize::from(std::mem::replace(&mut member.last_holder, holder) != holder);
                member
            };
            members.next_value_seed(Observer { place: member, reading, written, depth: depth + 1 })?;
        }
        Ok(())
    }
}

/// Returns the only type in `types`, or else a JSON array of them all, as for an Avro union.
pub(super) fn one_or_list(types: Vec<Value>) -> Value {
    <[Value; 1]>::try_from(types).map_or_else(Value::Array, |[only]| only)
}

pub(super) fn only_null(path: &str) -> String {
    format!("{} has no value but null, so its type is null", shown(path))
}

/// Returns a path within the samples as a note or error shows it. The empty path becomes "the sample".
pub(super) fn shown(path: &str) -> &str {
    if path.is_empty() { "the sample" } else { path }
}
