//! Avro's binary encoding, by `apache-avro`.

mod decimal;
mod example;
mod from_json;
mod schema;
mod to_json;

use crate::error::{CodecError, Result};
use crate::example::fullest;
use crate::limits::{MAX_DEPTH, MAX_SCHEMA_BYTES, check_length, schema_json};
use apache_avro::Schema;
use apache_avro::reader::datum::GenericDatumReader;
use apache_avro::types::Value as Datum;
use apache_avro::util::{max_allocation_bytes, max_decode_recursion_depth};
use apache_avro::writer::datum::GenericDatumWriter;
use serde_json::Value;

/// Most memory of a decoded message. Its length is no bound, since an array of nulls takes no bytes.
const MAX_DECODED_BYTES: usize = 16 << 20;
/// Most bytes of a schema in which each name has its namespace. A long namespace is repeated at each use of a type.
const MAX_RESOLVED_BYTES: usize = 4 * MAX_SCHEMA_BYTES;
/// One level of a value may be a union, a name and a record.
const TYPES_PER_LEVEL: usize = 3;

pub(crate) struct AvroCodec {
    schema: Box<Schema>,
    /// The text of `schema`, which still has the logical types that an example needs.
    resolved: String,
}

impl AvroCodec {
    /// Reads a schema that has its references inlined, and only full names.
    pub(crate) fn new(resolved: &str) -> Result<Self> {
        if resolved.len() > MAX_RESOLVED_BYTES {
            return Err(CodecError::of_schema(format_args!(
                "with full names it has more than {MAX_RESOLVED_BYTES} bytes"
            )));
        }
        max_allocation_bytes(MAX_DECODED_BYTES);
        max_decode_recursion_depth(TYPES_PER_LEVEL * (MAX_DEPTH + 2));
        Ok(Self { schema: schema::parse(resolved)?.into(), resolved: resolved.to_owned() })
    }

    /// Returns the fullest example that `accept` takes.
    pub(crate) fn example(&self, accept: impl Fn(Value) -> Result<Value>) -> Result<Value> {
        let json = schema_json(&self.resolved)?;
        let definitions = example::Definitions::of(&json);
        fullest(|budget| accept(definitions.example(budget)?))
    }

    pub(crate) fn encode(&self, value: &Value) -> Result<Vec<u8>> {
        let datum = from_json::convert(&self.schema, value)?;
        // If the whole schema is `bytes`, clients write no length.
        if let Datum::Bytes(bytes) = datum {
            return Ok(bytes);
        }
        // The conversion has checked the value.
        let writer = GenericDatumWriter::builder(&self.schema).validate(false).build();
        writer.and_then(|writer| writer.write_value_to_vec(datum)).map_err(CodecError::new)
    }

    pub(crate) fn decode(&self, payload: &[u8]) -> Result<Value> {
        check_length(payload)?;
        if matches!(*self.schema, Schema::Bytes) {
            return to_json::convert(&self.schema, Datum::Bytes(payload.to_vec()));
        }
        let reader = GenericDatumReader::builder(&self.schema).build().map_err(CodecError::of_schema)?;
        let mut rest = payload;
        let read = reader.read_value(&mut rest);
        let (end, length) = (payload.len() - rest.len(), payload.len());
        let datum = read.map_err(|error| CodecError::new(format_args!("after {end} bytes of Avro: {error}")))?;
        if end < length {
            return Err(CodecError::new(format_args!(
                "the value ends after {end} of {length} bytes; is it of another schema?"
            )));
        }
        to_json::convert(&self.schema, datum)
    }
}
