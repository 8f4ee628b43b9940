//! Drafts: schemas that wait for approval (`docs/guides/versions.md`). `registering/approve.rs` makes a version of one.

mod change;
mod error;
mod list;
mod read;

pub(crate) use change::removal;
pub use error::DraftError;
pub(crate) use read::DraftsRead;

/// The most drafts that one subject may have. One table item lists them all, and every change of a draft writes it.
pub const MAX_DRAFTS: usize = 20;
