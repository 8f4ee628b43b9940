//! The JSON request bodies of the routes that encode and decode Kafka messages and infer schemas.

use crate::protocol::shape::Shape::{Any, Choice, Flag, Integer, List, Text};
use crate::protocol::shape::{Member, Type, always, sometimes};
use crate::{AvroJson, Framing};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

const ID: Member = sometimes("id", Integer(0), "The id of the schema to use.");
const GUID: Member = sometimes("guid", Text, "The guid of the schema to use.");
const VERSION: Member = sometimes("version", Integer(-1), "The version of `subject` to use; -1 is the latest.");
const VALUE: Member = always("value", Any, "The message as JSON.");
const AVRO_JSON: Member = sometimes(
    "avroJson",
    Choice(|| vec!["plain", "standard"]),
    "The JSON form of Avro. If absent it is `plain`, but a union wrapper with two meanings is refused.",
);
const MESSAGE: Member = always("message", Text, "The key or value of the record, in base64.");
const HEADER: Member = sometimes("header", Text, "The header `__key_schema_id` or `__value_schema_id`, in base64.");

pub(crate) static ENCODE_REQUEST: Type = Type {
    name: "EncodeRequest",
    meaning: "A value to encode. Other members are refused.",
    members: &[
        VALUE,
        AVRO_JSON,
        ID,
        GUID,
        VERSION,
        sometimes("messageType", Text, "The name of a Protobuf message; the first of the file if absent."),
        sometimes("skipRules", Flag, "Whether the message is written in clear text although a rule would encrypt it."),
        sometimes(
            "framing",
            Choice(|| vec!["prefix", "header", "bare"]),
            "Where the schema is named; `prefix` if absent.",
        ),
    ],
};

pub(crate) static DECODE_REQUEST: Type = Type {
    name: "DecodeRequest",
    meaning: "A message to decode. Other members are refused.",
    members: &[
        MESSAGE,
        HEADER,
        AVRO_JSON,
        sometimes("isoTimes", Flag, "Whether Avro's dates, times and timestamps are given as ISO 8601."),
        sometimes("zeroValues", Flag, "Whether Protobuf fields are given also when they are zero or empty."),
        sometimes("bare", Flag, "Whether the message has neither prefix nor header."),
        ID,
        GUID,
        VERSION,
        sometimes("messageType", Text, "The type of a bare Protobuf message; the first of the file if absent."),
    ],
};

pub(crate) static INFER_REQUEST: Type = Type {
    name: "InferRequest",
    meaning: "Either samples or a table. Other members are refused.",
    members: &[
        sometimes("schemaType", Choice(|| vec!["AVRO", "JSON"]), "The schema type; `AVRO` if absent."),
        sometimes("name", Text, "The full name of the record, or the title; `Record` if absent."),
        sometimes("samples", List(&Any), "Values that must fit the schema."),
        sometimes("table", Text, "CSV with name, type and nullable of each column; only for Avro."),
    ],
};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct EncodeRequest {
    pub(crate) value: Box<RawValue>,
    pub(crate) avro_json: Option<AvroJson>,
    pub(crate) id: Option<i64>,
    pub(crate) guid: Option<String>,
    pub(crate) version: Option<i64>,
    pub(crate) message_type: Option<String>,
    #[serde(default)]
    pub(crate) framing: Framing,
    #[serde(default)]
    pub(crate) skip_rules: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct DecodeRequest {
    pub(crate) message: String,
    pub(crate) header: Option<String>,
    #[serde(default)]
    pub(crate) bare: bool,
    pub(crate) avro_json: Option<AvroJson>,
    #[serde(default)]
    pub(crate) iso_times: bool,
    #[serde(default)]
    pub(crate) zero_values: bool,
    pub(crate) id: Option<i64>,
    pub(crate) guid: Option<String>,
    pub(crate) version: Option<i64>,
    pub(crate) message_type: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct InferRequest {
    pub(crate) schema_type: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) samples: Option<Vec<Value>>,
    pub(crate) table: Option<String>,
}
