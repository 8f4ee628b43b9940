//! How contents, settings and reference targets are written as bytes: tagged by a format number, every text and list
//! with its length in front, so that any value of the model survives, whatever characters it holds.

mod reader;
pub(crate) mod rules;
pub(crate) mod sealing;
mod writer;

pub(crate) use reader::Reader;
pub(crate) use sealing::MetadataCipher;
pub(crate) use writer::Writer;

/// The format of values without a seal. Readers refuse a format that they do not know; a new member needs a new number.
const FORMAT: u8 = 1;
/// The format in which each metadata property says whether its value is sealed. Versions of registrar without seals
/// refuse it.
const SEALED_FORMAT: u8 = 2;
