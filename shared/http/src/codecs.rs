//! The interface through which a program supplies message encoding, decoding and schema inference to the routes. This
//! crate has no codecs itself, so the read and write Lambda functions carry none. A cargo feature would not keep them
//! out: a build of several programs gives each the features of all.

use registrar_model::SchemaType;
use registrar_registry::{SchemaAddress, WholeSchema};
use serde::Deserialize;
use serde_json::Value;
use std::fmt;

/// The options of `/x/encode`, `/x/decode` and `/x/infer`. These routes work only if `REGISTRAR_CODECS` is on and the
/// program contains the codecs.
#[derive(Clone, Copy, Debug, Default)]
pub struct CodecOptions {
    /// Whether `REGISTRAR_CODECS` enables the routes that encode, decode and infer.
    pub is_on: bool,
    /// The codecs that are compiled into the program, or `None` if it has none.
    pub built_in: Option<&'static dyn Codecs>,
}

/// Where a Kafka record names the schema of its key or value: in a prefix, in a header, or nowhere.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum Framing {
    /// The message begins with a magic byte and the schema id, as in Confluent's wire format.
    #[default]
    Prefix,
    /// The schema's guid is in a header of the Kafka record.
    Header,
    /// The Kafka record does not name its schema.
    Bare,
}

/// The key or value of a Kafka record.
#[derive(Clone, Debug)]
pub struct WireMessage {
    /// The bytes of the record's key or value, including the prefix with the schema id if there is one.
    pub message: Vec<u8>,
    /// The value of the Kafka record header that names the schema, such as `__value_schema_id`, if there is one.
    pub header: Option<Vec<u8>>,
}

/// The two ways to write an Avro value as JSON, which differ in unions and decimals.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum AvroJson {
    /// Avro as plain JSON: optional values have no union wrapper, and decimals are written as digits.
    Plain,
    /// The JSON encoding that the Avro specification defines.
    Standard,
}

/// The options for converting a Kafka message to and from JSON.
#[derive(Clone, Copy, Debug, Default)]
pub struct JsonChoices {
    /// The JSON form of Avro values. With `None`, the plain form is used, but input is refused if a union wrapper such
    /// as `{"int": 1}` would mean something else in the standard form.
    pub avro_json: Option<AvroJson>,
    /// Whether Avro's dates, times and timestamps are printed as ISO 8601 strings instead of numbers.
    pub iso_times: bool,
    /// Whether Protobuf fields without presence are printed even when they are zero or empty.
    pub zero_values: bool,
}

/// A decoded message.
#[derive(Clone, Debug)]
pub struct MessageContent {
    /// The decoded message as JSON text.
    pub json: String,
    /// The full name of the message's Protobuf type, or `None` for another schema type.
    pub message_type: Option<String>,
    /// How many fields of a Protobuf message were left out of the JSON, because the schema does not declare them.
    pub unknown_fields: usize,
}

/// Encodes and decodes Kafka messages, and infers schemas. Each error is a message for the client.
/// `message_type` names a Protobuf message.
pub trait Codecs: fmt::Debug + Sync {
    /// Returns the schema id or guid in a message's prefix or header. `subject` says where to look an id up.
    fn address(&self, wire: &WireMessage, subject: Option<String>) -> Result<SchemaAddress, String>;

    /// Encodes a JSON text as a Kafka message of this schema.
    fn encode(
        &self,
        schema: &WholeSchema,
        json: &str,
        choices: JsonChoices,
        message_type: Option<&str>,
        framing: Framing,
    ) -> Result<WireMessage, String>;

    /// Decodes a Kafka message with a prefix or a header into JSON, with `schema` as the writer's schema.
    fn decode(&self, schema: &WholeSchema, wire: &WireMessage, choices: JsonChoices) -> Result<MessageContent, String>;

    /// Decodes a message that has neither a prefix nor a header to name its schema.
    fn decode_bare(
        &self,
        schema: &WholeSchema,
        payload: &[u8],
        message_type: Option<&str>,
        choices: JsonChoices,
    ) -> Result<MessageContent, String>;

    /// Infers a schema that the JSON samples fit. Returns it with notes for the user on what had to be guessed.
    fn infer(
        &self,
        schema_type: SchemaType,
        name: Option<&str>,
        samples: &[Value],
    ) -> Result<(Value, Vec<String>), String>;

    /// Infers an Avro schema from a `description` of the columns of a database table. Returns it with notes for the
    /// user on what had to be guessed.
    fn infer_table(&self, name: Option<&str>, description: &str) -> Result<(Value, Vec<String>), String>;
}
