//! Confluent's wire format: the bytes that name the schema, in front of a message or in a header of its record.

use crate::error::{Cause, CodecError, Result};
use registrar_model::{Guid, SchemaId};

const MAGIC_OF_ID: u8 = 0;
const MAGIC_OF_GUID: u8 = 1;

/// The id or guid by which a Kafka record identifies its schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SchemaKey {
    /// A schema id, written as the byte 0 and four bytes. Clients put it in front of the message.
    Id(SchemaId),
    /// A schema guid, written as the byte 1 and sixteen bytes. Clients put it into the header `__key_schema_id` or
    /// `__value_schema_id`.
    Guid(Guid),
}

impl SchemaKey {
    /// Reads the magic byte and the schema id or guid at the start of `bytes`. Returns the id or guid, and the rest.
    fn split<'a>(bytes: &'a [u8], place: &str) -> Result<(Self, &'a [u8])> {
        let short = || CodecError::new(format_args!("the {place} is too short to name a schema")).caused(Cause::CutOff);
        match bytes.split_first().ok_or_else(short)? {
            (&MAGIC_OF_ID, rest) => {
                let (id, rest) = rest.split_first_chunk().ok_or_else(short)?;
                let number = i32::from_be_bytes(*id);
                let negative = || CodecError::new(format_args!("the {place} has the negative schema id {number}"));
                Ok((Self::Id(SchemaId::new(number.into()).ok_or_else(negative)?), rest))
            }
            (&MAGIC_OF_GUID, rest) => {
                let (guid, rest) = rest.split_first_chunk().ok_or_else(short)?;
                Ok((Self::Guid(Guid(*guid)), rest))
            }
            (magic, _) => Err(CodecError::new(format_args!(
                "the {place} starts with the byte {magic:#04x}; the wire format starts with 0x00 or 0x01"
            ))),
        }
    }
}

/// The bytes of a Kafka message after the schema id or guid has been removed, ready to be decoded.
#[derive(Clone, Copy, Debug)]
pub struct Frame<'a> {
    pub(crate) body: &'a [u8],
    pub(crate) message_type: MessageType<'a>,
}

/// How the decoder learns which message type of a Protobuf schema a frame holds.
#[derive(Clone, Copy, Debug)]
pub(crate) enum MessageType<'a> {
    IndexesInBody,
    Indexes(&'a [u8]),
    /// The caller names the Protobuf message type. `None` means the first message of the file.
    Named(Option<&'a str>),
    /// As in AWS Glue, the body begins with the index of its type among the file's messages, sorted by full name.
    SortedPosition,
    /// Nothing names a message type, because the bytes are a bare value, as in an Avro container file.
    Datum,
}

/// Where the first message ends in a buffer that may hold several messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// The message's end was found, either from its encoding or from a line feed that follows it.
    Ends {
        /// How many bytes follow the end of the message.
        rest: usize,
    },
    /// All the bytes belong to the message, and it may continue in bytes that have not arrived yet.
    Open,
}

/// If `bytes` begin with the line that `kcat` prints for a tombstone, an empty one or `NULL`, returns what follows that
/// line.
pub fn after_tombstone(bytes: &[u8]) -> Option<&[u8]> {
    bytes.strip_prefix(b"\n").or_else(|| bytes.strip_prefix(b"NULL\n"))
}

impl<'a> Frame<'a> {
    /// Returns the schema id or guid of a Kafka record, and the message to decode. The id or guid comes from `header`,
    /// the value of the record's schema header, or from the prefix of `message` if there is no such header.
    pub fn read(message: &'a [u8], header: Option<&'a [u8]>) -> Result<(SchemaKey, Self)> {
        if let Some(header) = header {
            let (key, indexes) = SchemaKey::split(header, "header")?;
            return Ok((key, Self { body: message, message_type: MessageType::Indexes(indexes) }));
        }
        let (key, body) = SchemaKey::split(message, "message")?;
        Ok((key, Self { body, message_type: MessageType::IndexesInBody }))
    }

    /// Makes a frame of a payload whose record names no schema, neither in a prefix nor in a header. `message_type`
    /// names its Protobuf message type, as for [`Codec::encode`](crate::Codec::encode).
    pub fn bare(payload: &'a [u8], message_type: Option<&'a str>) -> Self {
        Self { body: payload, message_type: MessageType::Named(message_type) }
    }

    /// Makes a frame of a message in the format of AWS Glue. `data` is what follows Glue's 18-byte prefix,
    /// decompressed.
    pub fn glue(data: &'a [u8]) -> Self {
        Self { body: data, message_type: MessageType::SortedPosition }
    }

    /// Makes a frame of one encoded value from an Avro container file.
    pub fn datum(bytes: &'a [u8]) -> Self {
        Self { body: bytes, message_type: MessageType::Datum }
    }
}

/// A value that has been encoded as Avro, Protobuf or JSON, and has no schema id in front of it yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Encoded {
    /// The encoded value, without the wire format's magic byte, schema id and message indexes.
    pub payload: Vec<u8>,
    /// The encoded message indexes, which name the type of a Protobuf message. They are empty for other formats.
    pub(crate) indexes: Vec<u8>,
}

impl Encoded {
    /// Returns the value of the Kafka header that names the schema, for a record that holds only the
    /// [`payload`](Self::payload).
    pub fn header(&self, key: SchemaKey) -> Vec<u8> {
        self.between(key, &[])
    }

    /// Returns the message in Confluent's wire format: the magic byte, the schema id or guid `key`, any Protobuf
    /// message indexes, and the payload.
    pub fn with_prefix(&self, key: SchemaKey) -> Vec<u8> {
        self.between(key, &self.payload)
    }

    /// Concatenates the magic byte, the schema's id or guid, the Protobuf message indexes, and `payload`.
    fn between(&self, key: SchemaKey, payload: &[u8]) -> Vec<u8> {
        match key {
            SchemaKey::Id(id) => [&[MAGIC_OF_ID][..], &id.get().to_be_bytes(), &self.indexes, payload].concat(),
            SchemaKey::Guid(Guid(guid)) => [&[MAGIC_OF_GUID][..], &guid, &self.indexes, payload].concat(),
        }
    }
}
