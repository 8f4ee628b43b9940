//! The compiled form of a Protobuf schema: tables of its message types, fields and enums, built once for encoding and
//! decoding all its records.

use super::wire::{FIXED32, FIXED64, SIZED, VARINT};
use std::collections::HashMap;

/// The index of a message type in `CompiledSchema::messages`.
pub(crate) type MessageId = usize;

#[derive(Default)]
pub(crate) struct CompiledSchema {
    pub(crate) messages: Vec<Message>,
    pub(crate) enums: Vec<Enum>,
    /// Messages and enums by their full names.
    pub(crate) types: HashMap<String, FieldKind>,
}

#[derive(Default)]
pub(crate) struct Message {
    pub(crate) name: String,
    /// The message's fields and extensions, in the order of their numbers.
    pub(crate) fields: Vec<Field>,
    /// The index of each field in `fields`, both by its name and by its JSON name.
    pub(crate) positions: HashMap<String, usize>,
    pub(crate) nested: Vec<MessageId>,
    pub(crate) is_map_entry: bool,
    /// Whether this is the entry type of a map whose index among the nested messages the schema's text does not tell,
    /// as when the text writes the field as `map<…>`.
    pub(crate) is_unplaced: bool,
    pub(crate) required: Vec<usize>,
    pub(crate) special: Option<WellKnownType>,
}

/// The well-known types that have a JSON form of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WellKnownType {
    Any,
    Timestamp,
    Duration,
    FieldMask,
    Value,
    /// A type whose JSON is that of its only field: the wrappers, `Struct` and `ListValue`.
    Transparent,
}

pub(crate) struct Field {
    /// The field's name. For an extension, it is the full name in brackets.
    pub(crate) name: String,
    pub(crate) json_name: String,
    /// The field's name printed as a JSON key, `"name":`.
    pub(crate) label: Box<[u8]>,
    pub(crate) number: u64,
    pub(crate) kind: FieldKind,
    pub(crate) count: FieldCardinality,
    pub(crate) is_group: bool,
    pub(crate) oneof: Option<u64>,
    pub(crate) default: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FieldCardinality {
    /// A proto3 field without presence, for which zero and absent are the same.
    Implicit,
    Optional,
    Required,
    List,
    PackedList,
    /// A map field, with the message type of its entries, whose field 1 is the key and field 2 the value.
    Map(MessageId),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FieldKind {
    Double,
    Float,
    Bool,
    String,
    Bytes,
    Integer(Integer),
    Enum(usize),
    Message(MessageId),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Integer {
    pub(crate) name: &'static str,
    pub(crate) is_signed: bool,
    pub(crate) has_64_bits: bool,
    pub(crate) is_zigzag: bool,
    pub(crate) wire_type: u64,
}

pub(crate) struct Enum {
    pub(crate) name: String,
    pub(crate) first: String,
    /// The name of the enum constant for each number. If several constants share a number, it is the first one's.
    pub(crate) names: HashMap<i32, String>,
    pub(crate) numbers: HashMap<String, i32>,
    /// Whether the enum is closed, as in proto2. A number that it does not declare is then decoded as an unknown field,
    /// and cannot be encoded.
    pub(crate) is_closed: bool,
}

impl Enum {
    pub(crate) fn is_null(&self) -> bool {
        self.name == "google.protobuf.NullValue"
    }
}

impl Integer {
    pub(crate) fn named(name: &'static str) -> Self {
        let has_64_bits = name.ends_with("64");
        let fixed = if has_64_bits { FIXED64 } else { FIXED32 };
        let wire_type = if name.contains("fixed") { fixed } else { VARINT };
        Self {
            name,
            is_signed: name.starts_with(['i', 's']),
            has_64_bits,
            is_zigzag: name.starts_with("sint"),
            wire_type,
        }
    }

    pub(crate) fn holds(self, number: i128) -> bool {
        let bits = if self.has_64_bits { 64 } else { 32 };
        if self.is_signed { matches!(number >> (bits - 1), 0 | -1) } else { number >> bits == 0 }
    }
}

impl FieldKind {
    pub(crate) fn wire_type(self) -> u64 {
        match self {
            Self::Double => FIXED64,
            Self::Float => FIXED32,
            Self::Bool | Self::Enum(_) => VARINT,
            Self::Integer(integer) => integer.wire_type,
            Self::String | Self::Bytes | Self::Message(_) => SIZED,
        }
    }
}

impl Field {
    pub(crate) fn is_repeated(&self) -> bool {
        matches!(self.count, FieldCardinality::List | FieldCardinality::PackedList | FieldCardinality::Map(_))
    }
}

impl Message {
    pub(crate) fn position(&self, number: u64) -> Option<usize> {
        self.fields.binary_search_by_key(&number, |field| field.number).ok()
    }
}

impl CompiledSchema {
    pub(crate) fn message(&self, full_name: &str) -> Option<MessageId> {
        if let FieldKind::Message(id) = self.types.get(full_name)? { Some(*id) } else { None }
    }

    /// Returns the message type that the type URL of a `google.protobuf.Any` names, or `None` if the schema lacks it.
    pub(crate) fn packed(&self, url: &str) -> Option<MessageId> {
        self.message(url.rsplit('/').next()?)
    }
}
