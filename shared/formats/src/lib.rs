//! Parses, prints, normalizes and compares Avro, Protobuf and JSON Schema, and checks their compatibility. It is pure
//! computation.
//!
//! No schema is deep enough to overflow the thread's stack: code that recurses over a schema has a stack of its own or
//! a bound. The limits are [`MAX_NESTING`] levels of JSON, [`MAX_DIFFERENCES`] reported differences,
//! [`MAX_STEPS`](avro::MAX_STEPS) to check the defaults of Avro, and a [`Budget`] for a comparison.
//!
//! ```
//! use registrar_formats::{SchemaType, Strictness, compatibility, parse};
//!
//! let avro = |text| parse(SchemaType::Avro, text, &[], Strictness::New);
//! let (old, new) = (avro(r#"{"type": "int"}"#)?, avro(r#""long""#)?);
//! assert_eq!(old.text(), r#""int""#);
//! // A reader of `long` reads what was written as `int`, but not the other way round.
//! assert!(compatibility(&new, &old).is_empty());
//! assert_eq!(compatibility(&old, &new).len(), 1);
//! # Ok::<(), registrar_formats::SchemaError>(())
//! ```
//!
//! The caller fetches the schemas that one refers to:
//!
//! ```
//! use registrar_formats::{NamedText, SchemaType, Strictness, parse};
//!
//! let money = NamedText { name: "money.proto".into(), text: "package shop; message Money {}".into() };
//! let text = r#"package shop; import "money.proto"; message Order { optional Money total = 1; }"#;
//! let schema = parse(SchemaType::Protobuf, text, &[money], Strictness::New)?;
//! assert!(schema.normalized()?.text().contains(".shop.Money total = 1;"));
//! # Ok::<(), registrar_formats::SchemaError>(())
//! ```
//!
//! # Where a change goes
//!
//! Each language is a folder of `src`. Its folders `parsing/`, `printing/` and `comparing/` must behave as Confluent's
//! registry does, and its `schema.rs` puts them together; [`Schema`] is a schema of any language. Our own advice is in
//! the language's `advice/`, and in the `advice/` that all languages share. No other folder may use those.
//!
//! | to change | look in |
//! |---|---|
//! | a kind of difference: its name, verdict, message | `comparing/difference_kind.rs` of the language; its first lines have every step |
//! | when that difference is found | `comparing/` of the language, starting at `compat.rs` |
//! | what is accepted | `parsing/` of the language, starting at `parse.rs` |
//! | the stored or normalized text | `text.rs` and `normalize.rs`, in `printing/` of Avro and Protobuf, and in `json/` |
//! | Protobuf's descriptors | `protobuf/descriptors/` |
//! | tags | `tags.rs` of the language; `json_tags.rs` for the two that are JSON |
//! | fields as the rules of a serializer see them | `field_graph.rs`, also of the language |
//! | outlines, changes by field, lints | `advice/`; `outline.rs` of the language |
//! | the cause of a difference in plain words | `causes` in `advice/` of the language |
//! | losses of values | `advice/losses.rs`; `meaning.rs` and `causes/` in `avro/advice/`, and `losses/` in the `advice/` of the other languages |
//! | what a search finds; its hints | `search/`; `name_tree.rs` of the language |
//! | JSON as text | `json_text/` |
//! | which versions a check regards; reserved fields | `succession.rs` |
//! | how much a check may take | `budget.rs` |
//!
//! # Where its test goes
//!
//! A case is a row of a table in `tests/data`, whose first lines say what its columns are; no Rust is needed for one.
//! The tables of a language begin with its name, and `tests/it/<language>/rows.rs` says what they mean. Hostile schemas
//! are in `tests/it/<language>/limits.rs`, answers of the reference implementation in `tests/<language>/vectors.rs`.
//! `cargo test -p registrar-formats protobuf::rows` runs the rows of Protobuf.

pub mod advice;
pub mod avro;
mod budget;
mod compatibility;
mod declared_type;
mod difference;
mod difference_lists;
mod direction;
mod error;
mod extent;
mod fast_map;
#[doc(hidden)]
pub mod field_graph;
mod fingerprint;
mod input;
pub mod json;
mod json_tags;
pub mod json_text;
mod memory;
mod message_template;
mod name_tree;
mod number;
mod outline;
pub mod protobuf;
mod reported;
mod schema;
pub mod search;
mod site;
pub mod succession;
mod tags;

pub use budget::{BYTES_PER_STEP, Budget, DEFAULT_STEPS, Exceeded};
pub use compatibility::{compatibility, compatibility_with, compatibility_within};
pub use difference::{Difference, DifferenceKind};
pub use error::SchemaError;
pub use extent::{Extent, extent, json_extent};
pub use fingerprint::{content_hash, equality_hash, guid, source_hash};
pub use input::{NamedText, Strictness};
pub use json_text::MAX_DEPTH as MAX_NESTING;
pub use protobuf::Rules as ProtobufRules;
pub use registrar_model::{Policy, SchemaType};
pub use reported::{MAX_DIFFERENCE_BYTES, MAX_DIFFERENCES};
pub use schema::{Schema, parse, parse_once};
pub use tags::{EntityKind, TagEdit, TaggedEntity};
