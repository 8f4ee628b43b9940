//! How contents, settings and reference targets are written as bytes: tagged by a format number, every text and list
//! with its length in front, so that any value of the model survives, whatever characters it holds.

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
