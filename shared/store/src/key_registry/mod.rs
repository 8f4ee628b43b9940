//! Stores the keys of client-side field encryption: key encryption keys (KEKs) and data encryption keys (DEKs). See
//! `docs/internals/storage.md`, "The key registry".

mod codec;
mod invariants;
mod items;
pub(crate) mod key;
mod plans;
mod reads;

pub use items::{DekItem, KekItem, MAX_DEK_BYTES};
pub use plans::{remove_kek, set_deks, set_kek};
