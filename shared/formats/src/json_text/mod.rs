//! Lossless JSON text: one reader and one writer for every schema language written in JSON.
//!
//! A general JSON crate loses details of stored schemas that are kept here: the order of members, the text of numbers,
//! and the place of a repeated member, which is that of the first with the value of the last, as in Jackson's tree.
//! Comments and the tokens `NaN`, `Infinity` and `-Infinity` are read only if the [`JsonSyntax`] has them.
//!
//! The tree is one arena, so that copying, comparing and dropping it do not use the thread's stack; the reader and the
//! writer have stacks of their own. Nesting is limited to [`MAX_DEPTH`] levels and a number to [`MAX_NUMBER_LENGTH`]
//! characters, the limits of Confluent's JSON library.

mod indent;
mod plain;
mod reader;
mod tree;
mod writer;

pub use indent::indented;
pub(crate) use plain::plain_length;
pub use reader::{JsonError, JsonSyntax, MAX_DEPTH, MAX_NUMBER_LENGTH};
pub use tree::{Json, JsonKind, Value};
pub use writer::{KeyOrder, utf16_order, write, write_string};
