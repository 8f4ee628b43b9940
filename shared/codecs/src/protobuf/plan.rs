//! The messages of a schema as tables, made once for all its records.

use super::wire::{FIXED32, FIXED64, SIZED, VARINT};
use std::collections::HashMap;

/// The position of a message in its plan.
pub(super) type MessageId = usize;

#[derive(Default)]
pub(super) struct Plan {
    pub(super) messages: Vec<Message>,
    pub(super) enums: Vec<Enum>,
    /// Messages and enums by their full names.
    pub(super) types: HashMap<String, Kind>,
}

#[derive(Default)]
pub(super) struct Message {
    pub(super) name: String,
    /// With its extensions, in the order of their numbers.
    pub(super) fields: Vec<Field>,
    /// By each name that JSON may have for a field.
    pub(super) positions: HashMap<String, usize>,
    pub(super) nested: Vec<MessageId>,
    pub(super) is_map_entry: bool,
    pub(super) required: Vec<usize>,
    pub(super) special: Option<Special>,
}

/// The well-known types that have a JSON form of their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Special {
    Any,
    Timestamp,
    Duration,
    FieldMask,
    Value,
    /// It looks like its only field: the wrappers, `Struct` and `ListValue`.
    Transparent,
}

pub(super) struct Field {
    /// That of an extension is its full name in brackets.
    pub(super) name: String,
    pub(super) json_name: String,
    /// The name as that of a JSON member.
    pub(super) label: Box<[u8]>,
    pub(super) number: u64,
    pub(super) kind: Kind,
    pub(super) count: Count,
    pub(super) is_group: bool,
    pub(super) oneof: Option<u64>,
    pub(super) default: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Count {
    /// Zero and absent are the same.
    Implicit,
    Optional,
    Required,
    List,
    PackedList,
    /// With the message of its entries, which has the fields 1 and 2.
    Map(MessageId),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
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
pub(super) struct Integer {
    pub(super) name: &'static str,
    pub(super) is_signed: bool,
    pub(super) has_64_bits: bool,
    pub(super) is_zigzag: bool,
    pub(super) wire_type: u64,
}

pub(super) struct Enum {
    pub(super) name: String,
    pub(super) first: String,
    /// The first name of each number.
    pub(super) names: HashMap<i32, String>,
    pub(super) numbers: HashMap<String, i32>,
    /// Whether a number without a name counts as an unknown field.
    pub(super) is_closed: bool,
}

impl Enum {
    pub(super) fn is_null(&self) -> bool {
        self.name == "google.protobuf.NullValue"
    }
}

impl Integer {
    pub(super) fn named(name: &'static str) -> Self {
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

    pub(super) fn holds(self, number: i128) -> bool {
        let bits = if self.has_64_bits { 64 } else { 32 };
        if self.is_signed { matches!(number >> (bits - 1), 0 | -1) } else { number >> bits == 0 }
    }
}

impl Kind {
    pub(super) fn wire_type(self) -> u64 {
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
    pub(super) fn is_repeated(&self) -> bool {
        matches!(self.count, Count::List | Count::PackedList | Count::Map(_))
    }
}

impl Message {
    pub(super) fn position(&self, number: u64) -> Option<usize> {
        self.fields.binary_search_by_key(&number, |field| field.number).ok()
    }
}

impl Plan {
    pub(super) fn message(&self, full_name: &str) -> Option<MessageId> {
        if let Kind::Message(id) = self.types.get(full_name)? { Some(*id) } else { None }
    }

    /// Returns the message that the URL of an `Any` names.
    pub(super) fn packed(&self, url: &str) -> Option<MessageId> {
        self.message(url.rsplit('/').next()?)
    }
}
