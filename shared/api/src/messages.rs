//! The JSON responses of the routes that encode and decode Kafka messages and infer schemas.

use crate::Text;
#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::{avro, or_avro};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// A Kafka message that the server has encoded from JSON into Confluent's wire format.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct EncodedMessage<'a> {
    /// The id of the schema.
    pub id: u32,
    /// The guid of the schema.
    pub guid: Text<'a>,
    /// The key or value of the record, in base64.
    pub message: Text<'a>,
    /// The value of the record header `__key_schema_id` or `__value_schema_id`, in base64, if the request asks to name
    /// the schema in a header.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub header: Option<Text<'a>>,
    /// A warning that names the schema's rules which a serializer would have run, and the server has not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
}

/// A Kafka message that the server has decoded into JSON, with the schema that it has used.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct DecodedMessage<'a> {
    /// The id of the schema.
    pub id: u32,
    /// The guid of the schema.
    pub guid: Text<'a>,
    /// The language of the schema.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// The full name of the message type, if the schema is Protobuf.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message_type: Option<Text<'a>>,
    /// The message as JSON.
    #[cfg_attr(feature = "schemars", schemars(with = "serde_json::Value"))]
    pub value: ExactJson,
    /// How many Protobuf fields are left out because the schema does not have them; absent if none is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unknown_fields: Option<u32>,
}

/// JSON as text, so that its numbers keep their digits.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ExactJson(pub Box<RawValue>);

impl PartialEq for ExactJson {
    fn eq(&self, other: &Self) -> bool {
        self.0.get() == other.0.get()
    }
}

impl Eq for ExactJson {}

/// A schema that was inferred, for example from sample messages, in the form of the body of a registration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct InferredSchema<'a> {
    /// The language of the inferred schema, such as `AVRO`.
    #[serde(default = "avro", deserialize_with = "or_avro")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::SchemaType"))]
    pub schema_type: Text<'a>,
    /// The text of the inferred schema.
    pub schema: Text<'a>,
    /// One sentence for each guess that the inference has made, such as a map in place of a record. A registration
    /// ignores this member.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}
