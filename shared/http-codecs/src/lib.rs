//! Connects the HTTP routes for encoding, decoding and schema inference in `registrar-http` to their implementation in
//! `registrar-codecs`, so that neither crate depends on the other.
//!
//! This crate is internal to registrar, and its interface may change in any release.

use registrar_codecs::infer::{self, DEFAULT_NAME};
use registrar_codecs::{AvroJson, Codec, CodecError, Frame, JsonOptions, SchemaKey, SchemaType};
use registrar_http::{CodecOptions, Codecs, Framing, JsonChoices, MessageContent, WireMessage};
use registrar_registry::{SchemaAddress, WholeSchema};
use serde_json::Value;

/// The implementation of encoding, decoding and schema inference for Avro, Protobuf and JSON Schema, which a program
/// hands to its HTTP service as [`CodecOptions::built_in`].
pub const BUILT_IN: Option<&dyn Codecs> = Some(&AllCodecs);
/// The options that turn on an HTTP service's routes for encoding, decoding and schema inference, served by `BUILT_IN`.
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
        json: &str,
        choices: JsonChoices,
        message_type: Option<&str>,
        framing: Framing,
    ) -> Result<WireMessage, String> {
        let encoded = with_error_text(codec(schema)?.encode_text(json.as_bytes(), message_type, options(choices)))?;
        let header = (framing == Framing::Header).then(|| encoded.header(SchemaKey::Guid(schema.guid)));
        let message =
            if framing == Framing::Prefix { encoded.with_prefix(SchemaKey::Id(schema.id)) } else { encoded.payload };
        Ok(WireMessage { message, header })
    }

    fn decode(&self, schema: &WholeSchema, wire: &WireMessage, choices: JsonChoices) -> Result<MessageContent, String> {
        decode(schema, frame(wire)?.1, choices)
    }

    fn decode_bare(
        &self,
        schema: &WholeSchema,
        payload: &[u8],
        message_type: Option<&str>,
        choices: JsonChoices,
    ) -> Result<MessageContent, String> {
        decode(schema, Frame::bare(payload, message_type), choices)
    }

    fn infer(
        &self,
        schema_type: SchemaType,
        name: Option<&str>,
        samples: &[Value],
    ) -> Result<(Value, Vec<String>), String> {
        let mut seen = with_error_text(infer::Samples::new(schema_type))?;
        with_error_text(samples.iter().try_for_each(|sample| seen.add(sample)))?;
        with_error_text(seen.schema(name.unwrap_or(DEFAULT_NAME))).map(|made| (made.schema, made.notes))
    }

    fn infer_table(&self, name: Option<&str>, description: &str) -> Result<(Value, Vec<String>), String> {
        let made = infer::from_table_with(name.unwrap_or(DEFAULT_NAME), description, &infer::TableOptions::default());
        with_error_text(made).map(|made| (made.schema, made.notes))
    }
}

fn frame(wire: &WireMessage) -> Result<(SchemaKey, Frame<'_>), String> {
    with_error_text(Frame::read(&wire.message, wire.header.as_deref()))
}

fn codec(schema: &WholeSchema) -> Result<Codec, String> {
    with_error_text(Codec::new(schema.content.schema_type, &schema.content.text, &schema.referenced))
}

fn decode(schema: &WholeSchema, frame: Frame<'_>, choices: JsonChoices) -> Result<MessageContent, String> {
    let codec = codec(schema)?;
    let mut json = Vec::new();
    let printed = with_error_text(codec.decode_text(frame, None, options(choices), &mut json))?;
    let json = String::from_utf8(json).map_err(|error| error.to_string())?;
    Ok(MessageContent {
        json,
        message_type: printed.message_type.map(str::to_owned),
        unknown_fields: printed.unknown_fields,
    })
}

fn options(choices: JsonChoices) -> JsonOptions {
    let mut options = JsonOptions::default();
    options.iso_times = choices.iso_times;
    options.zero_values = choices.zero_values;
    options.avro_json = choices.avro_json.map(|form| match form {
        registrar_http::AvroJson::Plain => AvroJson::Plain,
        registrar_http::AvroJson::Standard => AvroJson::Standard,
    });
    options
}

fn with_error_text<T>(result: Result<T, CodecError>) -> Result<T, String> {
    result.map_err(|error| {
        if error.needs_avro_json() {
            format!("{error}; set 'avroJson' to plain or standard")
        } else {
            error.to_string()
        }
    })
}
