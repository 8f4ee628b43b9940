//! Guesses the format of a message that is not in Confluent's wire format, such as plain JSON or base64, so that an
//! error can say what to do.

use crate::binary::varint;
use crate::hex;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::fmt;

/// A guess at the format of a Kafka message that does not seem to be in Confluent's wire format. It is displayed as a
/// clause for an error message, with advice on what to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Guess {
    /// A message whose prefix has this schema id in 8 bytes, as Apicurio writes it.
    LongId(u32),
    /// The message looks like a bare integer of 4 or 8 bytes, as record keys often are.
    Number,
    /// The message begins like Avro's single-object encoding, which names its schema by a fingerprint.
    SingleObject,
    /// The message begins like an Avro container file.
    Container,
    /// The message begins with the prefix of the AWS Glue Schema Registry.
    Glue,
    /// The message parses as Protobuf fields, and has no schema id in front.
    BareProtobuf,
    /// The message is binary data of no recognized format. It may be Avro without a schema id in front.
    BareAvro,
    /// The message looks like bytes that a program has printed as text, such as Python's `b'\x00\x00'`.
    Printed,
    /// The message is text that holds a wire format message in base64, alone or as a string within JSON.
    Base64,
    /// The message looks like a wire format message that was printed in hex.
    Hex,
    /// The message looks like the output of `od` or `hexdump`, with an offset on each line.
    Dump,
    /// The message begins like plain JSON, without a schema id in front.
    Json,
    /// The message is text of no recognized format, such as a record key that is a string.
    Text,
}

/// Returns a clause for an error message that says which format `bytes` probably have, and what to do. Returns `None`
/// if they are empty, or seem to be in Confluent's wire format.
pub fn guess(bytes: &[u8]) -> Option<String> {
    Guess::of(bytes).map(|guess| guess.to_string())
}

/// Whether `bytes` are UTF-8 text that contains U+FFFD. That suggests that a binary message was damaged by being read
/// as text, which puts U+FFFD in place of invalid bytes.
pub fn has_replaced_bytes(bytes: &[u8]) -> bool {
    bytes.contains(&0xef) && str::from_utf8(bytes).is_ok_and(|text| text.contains(char::REPLACEMENT_CHARACTER))
}

impl Guess {
    /// Guesses what the bytes are. Returns `None` if they are empty, or begin with the 0 or 1 of Confluent's wire
    /// format and look neither like a bare number nor like a prefix with an id of eight bytes.
    pub fn of(bytes: &[u8]) -> Option<Self> {
        Some(match bytes {
            [0, 0, 0, 0, 0, a, b, c, d, ..] => Self::LongId(u32::from_be_bytes([*a, *b, *c, *d])),
            [0, _, _, _] | [0, 0, 0, 0, 0, _, _, _] => Self::Number,
            [] | [0 | 1, ..] => return None,
            [0xc3, 1, ..] => Self::SingleObject,
            [b'O', b'b', b'j', 1, ..] => Self::Container,
            [3, 0 | 5, ..] if bytes.len() >= 18 => Self::Glue,
            _ => match str::from_utf8(bytes) {
                Ok(text) if is_text(text) => of_text(text.trim()),
                _ if is_protobuf(bytes) => Self::BareProtobuf,
                _ => Self::BareAvro,
            },
        })
    }
}

impl fmt::Display for Guess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const BARE: &str =
            "give the producer a registry's serializer, and decode this message with the id of its schema";
        const FLAGS: &str = "--bare --format raw --id N";
        match self {
Self::LongId(id) => write!(f, "it probably has Apicurio's 8-byte id {id}; decode what follows its first 9 bytes ({FLAGS}), and set apicurio.registry.as-confluent=true in the producer"),
Self::Number => f.write_str("it is probably a plain number, as keys often are; use IntegerDeserializer or LongDeserializer"),
Self::SingleObject => write!(f, "it is probably in Avro's single-object form, which names its schema by a fingerprint; decode what follows its first 10 bytes ({FLAGS})"),
Self::Container => f.write_str("it is probably an Avro container file; give the whole file to registrar decode"),
Self::Glue => f.write_str("it is probably a frame of AWS Glue; registrar decode reads those, and a consumer needs Glue's deserializer"),
Self::BareProtobuf => write!(f, "it is probably Protobuf without a prefix; {BARE}"),
Self::BareAvro => write!(f, "it may be Avro without a prefix; {BARE}"),
Self::Printed => f.write_str("these are probably bytes that a program has printed, with escapes or as a list; write the bytes themselves, or their hex, as value.hex() does in Python"),
Self::Base64 => f.write_str("it probably holds a message that was printed in base64; decode that text alone, as base64"),
Self::Hex => f.write_str("it is probably hex, as od or xxd print it; decode it as hex (--format hex), or undo that with xxd -r"),
Self::Dump => f.write_str("it is probably a dump of od or hexdump, with offsets; print the bytes with od -An -v -tx1 or xxd"),
Self::Json => f.write_str("it is probably plain JSON; read it without a registry, as with JsonConverter, or give the producer a registry's serializer"),
Self::Text => f.write_str("it is probably plain text, as a key that is a string is; use StringDeserializer or StringConverter for it"),
}
    }
}

fn is_text(text: &str) -> bool {
    !text.starts_with(char::is_control)
        && text.chars().all(|letter| !letter.is_control() || letter.is_ascii_whitespace())
}

fn of_text(text: &str) -> Guess {
    if is_printed(text) {
        Guess::Printed
    } else if text.split(['"', '\'', ' ', '\t']).any(is_message_in_base64) {
        Guess::Base64
    } else if text.starts_with(['{', '[', '"']) {
        Guess::Json
    } else if text.starts_with("0000000 ") {
        Guess::Dump
    } else if text.starts_with("00") && text.len() >= 10 && hex::parse_dump(text).is_ok() {
        Guess::Hex
    } else {
        Guess::Text
    }
}

/// Whether a text looks like bytes as Python, Java, Go, Node.js or C print them.
fn is_printed(text: &str) -> bool {
    const STARTS: [&str; 7] = ["b'", "b\"", "bytearray(", "[B@", "[0, 0, ", "[0,0,", "[0 0 "];
    const PREFIXES: [&str; 6] = [r"\x00\x00", r"\\x00\\x00", r"\u0000\u0000", r"\000\000", r"\0\0", "<Buffer 0"];
    STARTS.iter().any(|start| text.starts_with(start)) || PREFIXES.iter().any(|prefix| text.contains(prefix))
}

fn is_message_in_base64(word: &str) -> bool {
    word.starts_with('A')
        && STANDARD
            .decode(word)
            .is_ok_and(|bytes| matches!(bytes[..], [0, 0, _, _, _, ..]) || (bytes.len() > 16 && bytes[0] == 1))
}

/// Whether the bytes are a sequence of Protobuf's fields.
fn is_protobuf(mut rest: &[u8]) -> bool {
    while !rest.is_empty() {
        let length = match varint(&mut rest).map(|tag| (tag >> 3, tag & 7)) {
            Ok((1.., 0)) => varint(&mut rest).ok().map(|_| 0),
            Ok((1.., 1)) => Some(8),
            Ok((1.., 2)) => varint(&mut rest).ok().and_then(|length| usize::try_from(length).ok()),
            Ok((1.., 5)) => Some(4),
            _ => None,
        };
        let Some(after) = length.and_then(|length| rest.get(length..)) else { return false };
        rest = after;
    }
    true
}
