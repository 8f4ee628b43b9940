//! Prints an Avro schema: as it is stored, normalized, compared in a lookup, or hashed for a fingerprint.

pub(super) mod equality;
pub(super) mod normalize;
pub(super) mod parsing_form;
pub(super) mod text;
mod typed_default;
mod writer;
