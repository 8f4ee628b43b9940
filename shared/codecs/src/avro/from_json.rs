//! From JSON to an Avro value. The library's own conversion drops unknown fields, and does not say where a value is wrong.

use super::decimal;
use super::schema::{Types, full_name, is_choice, name_of};
use crate::error::{CodecError, Result};
use crate::limits::{Tally, own_bytes};
use apache_avro::Schema;
use apache_avro::schema::{DecimalSchema, InnerDecimalSchema, RecordField, RecordSchema, UnionSchema};
use apache_avro::types::Value as Datum;
use serde_json::{Map, Value};

/// Symbols and branches are searched one by one. So many of them count as a value.
const SYMBOLS_PER_VALUE: usize = 1000;
const BRANCHES_PER_VALUE: usize = 16;

pub(super) fn convert(schema: &Schema, value: &Value) -> Result<Datum> {
    Conversion { types: Types::of(schema)?, tally: Tally::default(), is_in_default: false }.datum(schema, value, 0)
}

struct Conversion<'a> {
    types: Types<'a>,
    tally: Tally,
    /// The default of a decimal is written as bytes.
    is_in_default: bool,
}

impl<'a> Conversion<'a> {
    fn datum(&mut self, schema: &'a Schema, value: &Value, depth: usize) -> Result<Datum> {
        self.tally.count(own_bytes(value), depth)?;
        let schema = self.types.definition(schema)?;
        match (schema, value) {
            (Schema::Union(union), _) => self.union(union, value, depth),
            (Schema::Record(record), Value::Object(members)) => self.record(record, members, depth + 1),
            (Schema::Array(array), Value::Array(items)) => {
                let item = |(index, item): (usize, _)| {
                    self.datum(&array.items, item, depth + 1).map_err(|error| error.within(&index.to_string()))
                };
                items.iter().enumerate().map(item).collect::<Result<_>>().map(Datum::Array)
            }
            (Schema::Map(map), Value::Object(members)) => {
                let entry = |(key, value): (&String, _)| {
                    Ok((key.clone(), self.datum(&map.types, value, depth + 1).map_err(|error| error.within(key))?))
                };
                members.iter().map(entry).collect::<Result<_>>().map(Datum::Map)
            }
            (Schema::Enum(known), Value::String(symbol)) => {
                let index = (0..).zip(&known.symbols).find(|(_, known)| *known == symbol);
                self.tally.add(known.symbols.len() / SYMBOLS_PER_VALUE)?;
                index.map(|(index, _)| Datum::Enum(index, symbol.clone())).ok_or_else(|| mismatch(schema, value))
            }
            (Schema::Decimal(schema), Value::String(text)) => self.decimal(schema, text),
            (Schema::Decimal(schema), Value::Number(number)) => self.decimal(schema, &decimal::text_of(number)?),
            _ => scalar(schema, value).ok_or_else(|| mismatch(schema, value)),
        }
    }

    fn decimal(&mut self, schema: &DecimalSchema, text: &str) -> Result<Datum> {
        let size = if let InnerDecimalSchema::Fixed(fixed) = &schema.inner { Some(fixed.size) } else { None };
        self.tally.count(size.unwrap_or(schema.scale), 0)?;
        if !self.is_in_default {
            return decimal::parse(text, schema).map(Datum::Decimal);
        }
        let bytes = bytes(text).filter(|bytes| size.is_none_or(|size| size == bytes.len()));
        let bytes = bytes.ok_or_else(|| CodecError::new("the default is not the bytes of a decimal"))?;
        apache_avro::Decimal::new(bytes).map(Datum::Decimal).map_err(CodecError::new)
    }

    fn record(&mut self, record: &'a RecordSchema, members: &Map<String, Value>, depth: usize) -> Result<Datum> {
        if let Some(unknown) = members.keys().find(|key| !record.lookup.contains_key(*key)) {
            return Err(CodecError::new(format_args!("{} has no such field", full_name(&record.name))).within(unknown));
        }
        let field = |field: &'a RecordField| {
            let datum = match members.get(&field.name) {
                Some(value) => self.datum(&field.schema, value, depth),
                None => self.default(field, depth),
            };
            Ok((field.name.clone(), datum.map_err(|error| error.within(&field.name))?))
        };
        record.fields.iter().map(field).collect::<Result<_>>().map(Datum::Record)
    }

    fn default(&mut self, field: &'a RecordField, depth: usize) -> Result<Datum> {
        let value = field.default.as_ref().ok_or_else(|| CodecError::new("a field without a default is missing"))?;
        self.tally.count(field.name.len(), depth)?;
        let outer = std::mem::replace(&mut self.is_in_default, true);
        let datum = self.datum(&field.schema, value, depth);
        self.is_in_default = outer;
        datum
    }

    /// Takes the first reading that fits. If none does, the error is that of the reading that came furthest.
    fn union(&mut self, union: &'a UnionSchema, value: &Value, depth: usize) -> Result<Datum> {
        self.tally.add(union.variants().len() / BRANCHES_PER_VALUE)?;
        let mut furthest: Option<CodecError> = None;
        for (index, branch, value) in readings(union, value) {
            match self.datum(branch, value, depth) {
                Ok(datum) => return Ok(Datum::Union(index, datum.into())),
                Err(error) if self.tally.is_over() => return Err(error),
                Err(error) => furthest = furthest.filter(|known| known.depth() >= error.depth()).or(Some(error)),
            }
        }
        Err(furthest.filter(|error| error.depth() > 0 || !is_choice(union)).unwrap_or_else(|| {
            let names: Vec<_> = union.variants().iter().map(name_of).collect();
            CodecError::new(format_args!("expected {}, found {}", names.join(" or "), described(value)))
        }))
    }
}

/// Returns the branches that a value may mean, each with its index and content. The form that decoding writes comes first.
fn readings<'a, 'v>(union: &'a UnionSchema, value: &'v Value) -> Vec<(u32, &'a Schema, &'v Value)> {
    let branches = || (0..).zip(union.variants());
    let wrapper = value.as_object().filter(|members| members.len() == 1);
    let named = branches().find_map(|(index, branch)| Some((index, branch, wrapper?.get(&name_of(branch))?)));
    let plain = branches().filter(|(_, branch)| matches!(branch, Schema::Null) == value.is_null());
    let plain = plain.map(|(index, branch)| (index, branch, value));
    if is_choice(union) { named.into_iter().chain(plain).collect() } else { plain.chain(named).collect() }
}

fn scalar(schema: &Schema, value: &Value) -> Option<Datum> {
    match schema {
        Schema::Null => value.as_null().map(|()| Datum::Null),
        Schema::Boolean => value.as_bool().map(Datum::Boolean),
        Schema::Int => value.as_i64()?.try_into().ok().map(Datum::Int),
        Schema::Long => value.as_i64().map(Datum::Long),
        Schema::Float => float(double(value)?).map(Datum::Float),
        Schema::Double => double(value).map(Datum::Double),
        Schema::String => value.as_str().map(Datum::from),
        Schema::Bytes => bytes(value.as_str()?).map(Datum::Bytes),
        Schema::Fixed(fixed) => bytes(value.as_str()?)
            .filter(|bytes| bytes.len() == fixed.size)
            .map(|bytes| Datum::Fixed(fixed.size, bytes)),
        _ => None,
    }
}

fn double(value: &Value) -> Option<f64> {
    match value.as_str() {
        Some(name @ ("NaN" | "Infinity" | "-Infinity")) => name.parse().ok(),
        _ => value.as_f64(),
    }
}

#[expect(clippy::cast_possible_truncation, reason = "the nearest float is meant, and an overflow is refused")]
fn float(double: f64) -> Option<f32> {
    Some(double as f32).filter(|float| float.is_finite() == double.is_finite())
}

/// Reads bytes as Avro's JSON has them: one character from U+0000 to U+00FF for each.
fn bytes(text: &str) -> Option<Vec<u8>> {
    text.chars().map(|character| character.try_into().ok()).collect()
}

fn mismatch(schema: &Schema, value: &Value) -> CodecError {
    CodecError::new(format_args!("expected {}, found {}", name_of(schema), described(value)))
}

fn described(value: &Value) -> String {
    match value {
        Value::Array(_) => "an array".to_owned(),
        Value::Object(_) => "an object".to_owned(),
        scalar => scalar.to_string(),
    }
}
