//! The codecs for the routes of `registrar-http`. Neither of the two crates knows the other.

use registrar_codecs::infer::{self, DEFAULT_NAME};
use registrar_codecs::{Codec, CodecError, Frame, SchemaKey, SchemaType};
use registrar_http::{CodecOptions, Codecs, Framing, WireMessage};
use registrar_registry::{SchemaAddress, WholeSchema};
use serde_json::Value;

/// The value of [`CodecOptions::built_in`] in a program that has the codecs.
pub const BUILT_IN: Option<&dyn Codecs> = Some(&AllCodecs);
/// The options of a service whose codecs are on.
pub const ON: CodecOptions = CodecOptions { is_on: true, built_in: BUILT_IN };

#[derive(Debug)]
struct AllCodecs;

impl Codecs for AllCodecs {
    fn address(&self, wire: &WireMessage, subject: Option<String>) -> Result<SchemaAddress, String> {
        Ok(match frame(wire)?.0 {
            SchemaKey::Id(id) => SchemaAddress::Id(id, subject),
            SchemaKey::Guid(guid) => SchemaAddress::Guid(guid),
        })
    }

    fn encode(
        &self,
        schema: &WholeSchema,
        value: &Value,
        message_type: Option<&str>,
        framing: Framing,
    ) -> Result<WireMessage, String> {
        let encoded = in_words(codec(schema)?.encode(value, message_type))?;
        let header = (framing == Framing::Header).then(|| encoded.header(SchemaKey::Guid(schema.guid)));
        let message =
            if framing == Framing::Prefix { encoded.with_prefix(SchemaKey::Id(schema.id)) } else { encoded.payload };
        Ok(WireMessage { message, header })
    }

    fn decode(&self, schema: &WholeSchema, wire: &WireMessage) -> Result<(Value, Option<String>), String> {
        decode(schema, frame(wire)?.1)
    }

    fn decode_bare(
        &self,
        schema: &WholeSchema,
        payload: &[u8],
        message_type: Option<&str>,
    ) -> Result<(Value, Option<String>), String> {
        decode(schema, Frame::bare(payload, message_type))
    }

    fn infer(
        &self,
        schema_type: SchemaType,
        name: Option<&str>,
        samples: &[Value],
    ) -> Result<(Value, Vec<String>), String> {
        let mut seen = in_words(infer::Samples::new(schema_type))?;
        in_words(samples.iter().try_for_each(|sample| seen.add(sample)))?;
        in_words(seen.schema(name.unwrap_or(DEFAULT_NAME))).map(|made| (made.schema, made.notes))
    }

    fn infer_table(&self, name: Option<&str>, description: &str) -> Result<(Value, Vec<String>), String> {
        let made = infer::from_table_with(name.unwrap_or(DEFAULT_NAME), description, &infer::TableOptions::default());
        in_words(made).map(|made| (made.schema, made.notes))
    }
}

fn frame(wire: &WireMessage) -> Result<(SchemaKey, Frame<'_>), String> {
    in_words(Frame::read(&wire.message, wire.header.as_deref()))
}

fn codec(schema: &WholeSchema) -> Result<Codec, String> {
    in_words(Codec::new(schema.content.schema_type, &schema.content.text, &schema.referenced))
}

fn decode(schema: &WholeSchema, frame: Frame<'_>) -> Result<(Value, Option<String>), String> {
    in_words(codec(schema)?.decode(frame)).map(|decoded| (decoded.value, decoded.message_type))
}

fn in_words<T>(result: Result<T, CodecError>) -> Result<T, String> {
    result.map_err(|error| error.to_string())
}
