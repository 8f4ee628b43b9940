//! Protobuf: text, validity, normalizing and compatibility as in Confluent's registry, which uses Square's Wire.
//!
//! The parser is our own, in stages: `lex` reads words and strings, `parse` statements, `link` resolves names. It keeps
//! the details of the text, which parsers for descriptors do not, and accepts the same texts as Wire, which is laxer in
//! some places and stricter in others than `protoc`.

mod built_in;
mod causes;
mod check;
mod compat;
pub(crate) mod default_value;
mod descriptor;
pub(crate) mod difference_kind;
mod editions;
mod features;
mod field_graph;
mod findings;
mod from_descriptor;
mod from_options;
mod groups;
pub(crate) mod harms;
mod lex;
mod limits;
mod link;
mod losses;
mod memoized;
mod message_place;
mod model;
pub(crate) mod name_tree;
mod names;
mod normal_options;
mod normalize;
mod oneofs;
mod option;
mod option_number;
mod options;
pub(crate) mod outline;
mod pair_memo;
mod parse;
mod path;
mod pool;
pub(crate) mod renamed_types;
pub(crate) mod reservations;
mod schema;
mod scope;
mod shared_file;
mod size;
mod spelling;
mod stand_alone;
mod symbols;
mod tags;
mod text;
mod to_descriptor;
mod to_options;
mod type_kind;
pub(crate) mod type_name;
mod type_uses;
mod wire;
mod without_extensions;

pub use built_in::built_in_text;
pub use compat::{MAX_OPEN, MAX_WORK};
pub use editions::{refuse_edition, text_without_features};
pub use findings::Report;
pub use limits::MAX_DEPTH;
pub use oneofs::Rules;
pub use pool::FilePool;
pub use schema::ProtobufSchema;
pub use shared_file::ProtobufFile;
pub use size::MAX_NAME_BYTES;
pub use text::MAX_TEXT_BYTES;
pub use wire::MAX_FIELDS;
