//! Messages to encode and decode, and samples: bodies of our own.

use super::shape::Shape::{Any, Choice, Flag, Integer, List, Text};
use super::shape::{Member, Type, always, sometimes};

const ID: Member = sometimes("id", Integer(0), "The id of the schema to use.");
const GUID: Member = sometimes("guid", Text, "The guid of the schema to use.");
const VERSION: Member = sometimes("version", Integer(-1), "The version of `subject` to use; -1 is the latest.");
const VALUE: Member = always("value", Any, "The message as JSON.");
const MESSAGE: Member = always("message", Text, "The key or value of the record, in base64.");
const HEADER: Member = sometimes("header", Text, "The header `__key_schema_id` or `__value_schema_id`, in base64.");

pub(crate) static ENCODE_REQUEST: Type = Type {
    name: "EncodeRequest",
    meaning: "A value to encode. Other members are refused.",
    members: &[
        VALUE,
        ID,
        GUID,
        VERSION,
        sometimes("messageType", Text, "The name of a Protobuf message; the first of the file if absent."),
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
        sometimes("schemaType", Choice(|| vec!["AVRO", "JSON"]), "The language; `AVRO` if absent."),
        sometimes("name", Text, "The full name of the record, or the title; `Record` if absent."),
        sometimes("samples", List(&Any), "Values that must fit the schema."),
        sometimes("table", Text, "CSV with name, type and nullable of each column; only for Avro."),
    ],
};
