//! What the routes of the codecs need from the program. This crate has no codecs itself, so the read and write
//! functions carry none. A cargo feature would not keep them out: a build of several programs gives each the features
//! of all.

use registrar_model::SchemaType;
use registrar_registry::{SchemaAddress, WholeSchema};
use serde::Deserialize;
use serde_json::Value;
use std::fmt;

/// Whether `/x/encode`, `/x/decode` and `/x/infer` answer. They need both members.
#[derive(Clone, Copy, Debug, Default)]
pub struct CodecOptions {
    /// The setting.
    pub is_on: bool,
    /// `None` if the program has no codecs.
    pub built_in: Option<&'static dyn Codecs>,
}

/// Where a record names its schema.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum Framing {
    /// The id is in front of the message.
    #[default]
    Prefix,
    /// The guid is in a header.
    Header,
    /// Nowhere.
    Bare,
}

/// The key or value of a Kafka record.
#[derive(Clone, Debug)]
pub struct WireMessage {
    /// The bytes.
    pub message: Vec<u8>,
    /// The value of the header that names the schema, if there is one.
    pub header: Option<Vec<u8>>,
}

/// A JSON form of Avro.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum AvroJson {
    /// Optional values as they are, and decimals as digits.
    Plain,
    /// The form of the specification.
    Standard,
}

/// How a message looks as JSON.
#[derive(Clone, Copy, Debug, Default)]
pub struct JsonChoices {
    /// Without a choice, a union wrapper with two meanings is refused.
    pub avro_json: Option<AvroJson>,
    /// Whether Avro's times are printed as ISO 8601.
    pub iso_times: bool,
    /// Whether Protobuf's zero values are printed.
    pub zero_values: bool,
}

/// A decoded message.
#[derive(Clone, Debug)]
pub struct MessageContent {
    /// The value as JSON.
    pub json: String,
    /// The full name of a Protobuf message.
    pub message_type: Option<String>,
    /// How many Protobuf fields the schema does not have.
    pub unknown_fields: usize,
}

/// The codecs. Each error is a message for the client. `message_type` names a Protobuf message.
pub trait Codecs: fmt::Debug + Sync {
    /// Returns the schema that the prefix or header names. An id is looked for by `subject`.
    fn address(&self, wire: &WireMessage, subject: Option<String>) -> Result<SchemaAddress, String>;

    /// Encodes the text of a value.
    fn encode(
        &self,
        schema: &WholeSchema,
        json: &str,
        choices: JsonChoices,
        message_type: Option<&str>,
        framing: Framing,
    ) -> Result<WireMessage, String>;

    /// Decodes a message with a prefix or header.
    fn decode(&self, schema: &WholeSchema, wire: &WireMessage, choices: JsonChoices) -> Result<MessageContent, String>;

    /// As [`Codecs::decode`], for a message that has neither.
    fn decode_bare(
        &self,
        schema: &WholeSchema,
        payload: &[u8],
        message_type: Option<&str>,
        choices: JsonChoices,
    ) -> Result<MessageContent, String>;

    /// Returns a schema that the samples fit, and a note on each guess.
    fn infer(
        &self,
        schema_type: SchemaType,
        name: Option<&str>,
        samples: &[Value],
    ) -> Result<(Value, Vec<String>), String>;

    /// Returns the Avro schema of a table, and a note on each guess.
    fn infer_table(&self, name: Option<&str>, description: &str) -> Result<(Value, Vec<String>), String>;
}
