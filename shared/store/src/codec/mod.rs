//! The binary format in which the table stores schemas, settings and other values. A value begins with a format number,
//! and every text and list has its length in front, so it may hold any characters.

mod reader;
pub(crate) mod rules;
pub(crate) mod sealing;
mod writer;

pub(crate) use reader::Reader;
pub(crate) use sealing::MetadataCipher;
pub(crate) use writer::Writer;

/// The format number of stored values without encrypted metadata. It is their first byte. Readers refuse a format that
/// they do not know, so a new member needs a new number.
const FORMAT: u8 = 1;
/// The format number of stored values in which each metadata property says whether its value is encrypted. Releases
/// without encryption refuse it.
const SEALED_FORMAT: u8 = 2;
