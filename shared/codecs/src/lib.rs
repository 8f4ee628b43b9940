//! Kafka messages between JSON and Confluent's wire format, and schemas from samples. Pure computation: the caller
//! fetches the schemas. `docs/guides/codecs.md` says what the JSON of each language looks like.
//!
//! ```
//! use registrar_codecs::{Codec, Frame, SchemaId, SchemaKey, SchemaType};
//! use serde_json::json;
//!
//! let schema = r#"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}"#;
//! let codec = Codec::new(SchemaType::Avro, schema, &[])?;
//! let key = SchemaKey::Id(SchemaId::FIRST);
//! let message = codec.encode(&json!({"id": 21}), None)?.with_prefix(key);
//! assert_eq!(message, [0, 0, 0, 0, 1, 42]);
//!
//! let (named, frame) = Frame::read(&message, None)?;
//! assert_eq!(named, key);
//! assert_eq!(codec.decode(frame)?.value, json!({"id": 21}));
//! # Ok::<(), registrar_codecs::CodecError>(())
//! ```
//!
//! A `serde_json::Value` rounds long numbers, so [`Codec::encode_text`] and [`Codec::decode_text`] work on JSON as
//! text.
//!
//! Messages may be hostile: see [`limits`].
//! A check by a JSON Schema ends at its limit by unwinding, so do not build with `panic = "abort"`.

mod avro;
mod binary;
mod calendar;
mod codec;
mod counterexample;
mod error;
mod example;
mod frame;
mod guess;
pub mod hex;
pub mod infer;
mod json;
pub mod limits;
mod options;
mod protobuf;
mod text;

pub use codec::{Codec, Decoded, Printed};
pub use counterexample::Counterexample;
pub use error::CodecError;
pub use frame::{Encoded, Extent, Frame, SchemaKey, after_tombstone};
pub use guess::{Guess, guess, has_replaced_bytes};
pub use options::{AvroJson, JsonOptions, MapEntries};
pub use registrar_formats::NamedText;
pub use registrar_model::{Guid, SchemaId, SchemaType};
pub use text::json_length;
