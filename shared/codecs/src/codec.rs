//! A schema of any language, ready for messages.

use crate::avro::AvroCodec;
use crate::error::{CodecError, Result};
use crate::frame::{Encoded, Frame, MessageType};
use crate::json::JsonCodec;
use crate::limits::{MAX_SCHEMA_BYTES, Tally, check_length, on_deep_stack};
use crate::protobuf::ProtobufCodec;
use registrar_formats::{NamedText, Schema, Strictness};
use registrar_model::SchemaType;
use serde_json::Value;

/// The encoder and decoder of one schema. Keep it for all messages of that schema.
///
/// ```
/// use registrar_codecs::{Codec, Frame, NamedText, SchemaType};
/// use serde_json::json;
///
/// let money = NamedText { name: "money.proto".into(), text: "message Money { optional int32 cents = 1; }".into() };
/// let schema = r#"import "money.proto"; message Ping {} message Order { optional Money total = 1; }"#;
/// let codec = Codec::new(SchemaType::Protobuf, schema, &[money])?;
/// let order = json!({"total": {"cents": 5}});
/// let payload = codec.encode(&order, Some("Order"))?.payload;
/// assert_eq!(codec.decode(Frame::bare(&payload, Some("Order")))?.value, order);
/// # Ok::<(), registrar_codecs::CodecError>(())
/// ```
pub struct Codec(Language);

enum Language {
    Avro(AvroCodec),
    Json(JsonCodec),
    Protobuf(ProtobufCodec),
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    /// The message as JSON.
    pub value: Value,
    /// The full name of its type; `None` except for Protobuf.
    pub message_type: Option<String>,
}

impl Codec {
    /// Reads a schema. `references` has all that it refers to, directly or not, dependencies first. Nothing is fetched.
    pub fn new(schema_type: SchemaType, text: &str, references: &[NamedText]) -> Result<Self> {
        if text.len() + references.iter().map(|other| other.text.len()).sum::<usize>() > MAX_SCHEMA_BYTES {
            return Err(CodecError::of_schema(format_args!(
                "it has more than {MAX_SCHEMA_BYTES} bytes with its references"
            )));
        }
        let parse = || registrar_formats::parse(schema_type, text, references, Strictness::Existing);
        on_deep_stack(|| match parse().map_err(CodecError::of_schema)? {
            Schema::Avro(schema) => AvroCodec::new(&schema.with_full_names()).map(Language::Avro),
            Schema::Json(schema) => JsonCodec::new(schema.text(), references).map(Language::Json),
            Schema::Protobuf(schema) => ProtobufCodec::new(&schema).map(Language::Protobuf),
            _ => Err(CodecError::of_schema("its language has no codec")),
        })
        .map(Self)
    }

    /// Encodes a value that fits the schema. `message_type` names a Protobuf message, with or without its package; if it is
    /// `None`, the first of the file is meant.
    pub fn encode(&self, value: &Value, message_type: Option<&str>) -> Result<Encoded> {
        self.check_message_type(message_type)?;
        Tally::default().count_all(value, 0)?;
        let without_indexes = |payload| Encoded { payload, indexes: Vec::new() };
        let encoded = on_deep_stack(|| match &self.0 {
            Language::Avro(codec) => codec.encode(value).map(without_indexes),
            Language::Json(codec) => codec.encode(value).map(without_indexes),
            Language::Protobuf(codec) => codec.encode(value, message_type),
        })?;
        check_length(&encoded.payload)?;
        Ok(encoded)
    }

    /// Decodes a message that was written with the schema. Bytes after its end are an error.
    pub fn decode(&self, frame: Frame<'_>) -> Result<Decoded> {
        if let MessageType::Named(name) = frame.message_type {
            self.check_message_type(name)?;
        }
        let without_type = |value| Decoded { value, message_type: None };
        on_deep_stack(|| match &self.0 {
            Language::Avro(codec) => codec.decode(frame.body).map(without_type),
            Language::Json(codec) => codec.decode(frame.body).map(without_type),
            Language::Protobuf(codec) => codec.decode(frame),
        })
    }

    /// Returns a plausible value that [`encode`](Self::encode) accepts, always the same for one schema. For Protobuf it is of
    /// the first message of the file. The error says why none was found; the schema may still have values.
    ///
    /// ```
    /// use registrar_codecs::{Codec, SchemaType};
    ///
    /// let codec = Codec::new(SchemaType::Json, r#"{"properties": {"to": {"format": "email"}}}"#, &[])?;
    /// assert_eq!(codec.example()?, serde_json::json!({"to": "jane@example.com"}));
    /// # Ok::<(), registrar_codecs::CodecError>(())
    /// ```
    pub fn example(&self) -> Result<Value> {
        let accept = |value| self.encode(&value, None).map(|_| value);
        on_deep_stack(|| match &self.0 {
            Language::Avro(codec) => codec.example(accept),
            Language::Json(codec) => codec.example(accept),
            Language::Protobuf(codec) => codec.example(accept),
        })
    }

    fn check_message_type(&self, name: Option<&str>) -> Result<()> {
        if name.is_some() && !matches!(self.0, Language::Protobuf(_)) {
            return Err(CodecError::new("only a Protobuf schema has message types"));
        }
        Ok(())
    }
}
