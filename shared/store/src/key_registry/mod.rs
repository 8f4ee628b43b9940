//! Stores the keys of client-side field encryption: key encryption keys (KEKs) and data encryption keys (DEKs).
//!
//! All versions of a DEK are one item, so that one transaction can delete them all. In return, they must together fit
//! that item's size limit.
//!
//! An operation on a DEK reads its KEK and the subject's alias, then the DEK, and then the KEK again, to be sure that
//! it has not changed. Any call to KMS comes between these reads and the commit. The conditions `DekSeen` and `KekSeen`
//! compare hashes, because a revision would start over when a key is removed and created again. With a hash, a removed
//! key need not leave an item behind.
//!
//! A KEK's item counts its DEKs, which decides whether it may be deleted. Writers add to those counts without checking
//! them, so writers of different DEKs do not make each other restart.

mod codec;
mod invariants;
mod items;
pub(crate) mod key;
mod plans;
mod reads;

pub use items::{DekItem, KekItem, MAX_DEK_BYTES};
pub use plans::{remove_kek, set_deks, set_kek};
