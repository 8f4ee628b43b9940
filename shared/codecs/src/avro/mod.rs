//! The Avro codec, which converts messages between JSON and Avro's binary encoding.

mod counterexample;
mod decimal;
mod decode;
mod encode;
mod example;
mod plan;
mod resolve;
mod time;
mod wire;

use crate::error::{CodecError, Result};
use crate::example::fullest;
use crate::frame::{Extent, Frame, MessageType};
use crate::limits::{MAX_SCHEMA_BYTES, ValueCounter, check_length, schema_json};
use crate::options::JsonOptions;
use crate::text::Json;
use decode::Decoder;
use encode::Encoder;
use plan::{CompiledSchema, TypeKind};
use resolve::Resolver;
use serde_json::Value;
use std::borrow::Cow;
use std::sync::OnceLock;

/// The size limit for a schema after every type name has been expanded to its full name. It is above the usual limit,
/// because a long namespace is repeated at each use of a type.
const MAX_RESOLVED_BYTES: usize = 4 * MAX_SCHEMA_BYTES;

pub(crate) struct AvroCodec {
    plan: CompiledSchema,
    /// The text of the schema, with its references inlined and only full names. Examples are made from it, and equal
    /// texts show that a writer and a reader have the same schema.
    resolved: String,
    /// The schema without the names of its fields, its aliases and its documentation. It is made when it is needed.
    skeleton: OnceLock<Value>,
}

impl AvroCodec {
    /// Reads a schema that has its references inlined, and only full names.
    pub(crate) fn new(resolved: &str) -> Result<Self> {
        if resolved.len() > MAX_RESOLVED_BYTES {
            return Err(CodecError::of_schema(format_args!(
                "with full names it has more than {MAX_RESOLVED_BYTES} bytes"
            )));
        }
        Ok(Self {
            plan: CompiledSchema::new(&schema_json(resolved)?)?,
            resolved: resolved.to_owned(),
            skeleton: OnceLock::new(),
        })
    }

    /// Makes an example value of the schema, and returns what `accept` makes of it. If either step fails, it tries
    /// again with optional parts filled in at fewer levels of nesting.
    pub(crate) fn example(&self, accept: impl Fn(Value) -> Result<Value>) -> Result<Value> {
        let json = schema_json(&self.resolved)?;
        let definitions = example::Definitions::of(&json);
        fullest(|budget| match accept(definitions.example(budget, false)?) {
            Err(error) if error.needs_avro_json() => {
                budget.restart();
                accept(definitions.example(budget, true)?)
            }
            found => found,
        })
    }

    fn skeleton(&self) -> &Value {
        self.skeleton.get_or_init(|| {
            // The codec of a counterexample has no text.
            let mut json = schema_json(&self.resolved).unwrap_or_default();
            strip_names(&mut json);
            json
        })
    }

    /// Whether the whole schema is `bytes`. Confluent's clients then write no length, whatever its logical type.
    fn is_bytes(&self) -> bool {
        matches!(self.plan.types[self.plan.root].shape, TypeKind::Bytes(None, _))
    }

    fn lacks_length(&self, frame: Frame<'_>) -> bool {
        self.is_bytes() && !matches!(frame.message_type, MessageType::Datum | MessageType::SortedPosition)
    }

    pub(crate) fn encode(&self, value: &Json<'_>, options: JsonOptions) -> Result<Vec<u8>> {
        if self.is_bytes() && !self.plan.has_decimals {
            return value.as_str().and_then(encode::latin1).ok_or_else(|| value.is_not("bytes"));
        }
        let mut encoder = Encoder::new(&self.plan, options.avro_json);
        encoder.value(self.plan.root, value, 0)?;
        if self.is_bytes() { wire::sized(&mut &encoder.out[..], None).map(<[u8]>::to_vec) } else { Ok(encoder.out) }
    }

    /// Returns the frame's payload as Confluent's clients write it. It is the frame's body, except that a value of the
    /// schema `bytes` loses its leading length if it has one.
    pub(crate) fn payload<'a>(&self, mut frame: Frame<'a>) -> Result<&'a [u8]> {
        if self.is_bytes() && !self.lacks_length(frame) { wire::sized(&mut frame.body, None) } else { Ok(frame.body) }
    }

    pub(crate) fn extent(&self, frame: Frame<'_>) -> Result<Extent> {
        if self.lacks_length(frame) {
            return Ok(Extent::Open);
        }
        let mut rest = frame.body;
        wire::skip(&self.plan, self.plan.root, &mut rest, &mut ValueCounter::default(), 0)?;
        Ok(Extent::Ends { rest: rest.len() })
    }

    pub(crate) fn checked_datum<'a>(&self, frame: Frame<'a>, reader: &Self) -> Result<Cow<'a, [u8]>> {
        if self.resolved != reader.resolved {
            return self.datum(frame, Some(reader));
        }
        let datum = self.datum(frame, None)?;
        let mut rest = &*datum;
        finished(wire::skip(&self.plan, self.plan.root, &mut rest, &mut ValueCounter::default(), 0), &datum, rest)?;
        Ok(datum)
    }

    fn datum<'a>(&self, frame: Frame<'a>, reader: Option<&Self>) -> Result<Cow<'a, [u8]>> {
        check_length(frame.body)?;
        let mut datum = Cow::Borrowed(frame.body);
        if self.lacks_length(frame) {
            datum = Cow::Owned(Vec::new());
            wire::put_sized(datum.to_mut(), frame.body);
        }
        if let Some(reader) = reader {
            let mut resolver = Resolver::new(&self.plan, &reader.plan, &datum);
            resolver.is_same_but_for_names = reader.plan.has_crossing_aliases && self.skeleton() == reader.skeleton();
            let mut resolved = Vec::new();
            let read = resolver.value(self.plan.root, reader.plan.root, &mut resolved, 0);
            finished(read, &datum, resolver.rest)?;
            datum = Cow::Owned(resolved);
        }
        Ok(datum)
    }

    pub(crate) fn decode(
        &self,
        frame: Frame<'_>,
        reader: Option<&Self>,
        options: JsonOptions,
        out: &mut Vec<u8>,
    ) -> Result<()> {
        let datum = self.datum(frame, reader)?;
        let plan = &reader.unwrap_or(self).plan;
        let mut decoder = Decoder { plan, options, rest: &datum, out, tally: ValueCounter::default() };
        finished(decoder.value(plan.root, 0), &datum, decoder.rest)
    }
}

/// Removes the names of the fields from a schema, and all that Java ignores when it compares two schemas.
fn strip_names(schema: &mut Value) {
    match schema {
        Value::Array(branches) => branches.iter_mut().for_each(strip_names),
        Value::Object(members) => {
            members
                .retain(|name, value| name != "doc" && name != "aliases" && (name != "order" || value != "ascending"));
            for field in members.get_mut("fields").and_then(Value::as_array_mut).into_iter().flatten() {
                field["name"] = Value::Null;
            }
            let inner =
                members.iter_mut().filter(|(name, _)| ["type", "items", "values", "fields"].contains(&name.as_str()));
            inner.for_each(|(_, inner)| strip_names(inner));
        }
        _ => {}
    }
}

/// Checks the result of reading `datum`: adds the byte offset to an error, and fails if bytes were left unread.
fn finished(pass: Result<()>, datum: &[u8], rest: &[u8]) -> Result<()> {
    let end = datum.len() - rest.len();
    let length = datum.len();
    pass.map_err(|error| error.prefixed(&format!("after {end} bytes of Avro")))?;
    if end < length {
        return Err(CodecError::new(format_args!(
            "the value ends after {end} of {length} bytes; is it of another schema?"
        )));
    }
    Ok(())
}
