//! Protobuf: text, validity, normalizing and compatibility as in Confluent's registry, which uses Square's Wire.
//!
//! The parser is our own, in stages: `lex` reads words and strings, `parse` statements, `link` resolves names. It keeps
//! the details of the text, which parsers for descriptors do not, and accepts the same texts as Wire, which is laxer in
//! some places and stricter in others than `protoc`.

pub(crate) mod advice;
mod built_in;
pub(crate) mod comparing;
mod descriptors;
mod features;
mod field_graph;
mod limits;
mod memory;
mod model;
pub(crate) mod name_tree;
mod option;
pub(crate) mod outline;
mod parsing;
mod plainly_valid;
mod pool;
mod pool_caches;
mod printed_order;
mod printing;
mod schema;
mod shared_file;
mod stand_alone;
mod tags;
pub(crate) mod type_name;

pub use built_in::built_in_text;
pub use comparing::compat::{MAX_OPEN, MAX_WORK};
pub use comparing::differences::Report;
pub use comparing::oneofs::Rules;
pub use descriptors::wire::MAX_FIELDS;
pub use limits::MAX_DEPTH;
pub use parsing::editions::{refuse_edition, text_without_features};
pub use parsing::size::MAX_NAME_BYTES;
pub use pool::FilePool;
pub use printing::text::MAX_TEXT_BYTES;
pub use schema::ProtobufSchema;
pub use shared_file::ProtobufFile;
#[doc(hidden)]
pub use shared_file::charge_imports;
