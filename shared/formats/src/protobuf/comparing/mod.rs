//! Confluent's compatibility check for Protobuf.

pub(super) mod compat;
pub(crate) mod difference_kind;
pub(super) mod differences;
pub(super) mod memoized;
mod message_place;
pub(super) mod oneofs;
pub(super) mod pair_memo;
pub(super) mod side;
pub(super) mod type_kind;
