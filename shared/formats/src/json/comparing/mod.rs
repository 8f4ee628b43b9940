//! Confluent's compatibility check for JSON Schema.

mod arrays;
pub(super) mod checker;
mod combined;
pub(super) mod compat;
pub(crate) mod difference_kind;
mod differences;
mod matching;
pub(super) mod multiple_of;
mod objects;
mod scalars;
mod wide_matching;
