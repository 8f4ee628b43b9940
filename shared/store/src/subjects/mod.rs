//! Subjects: the head on which every write to one depends, the directory that lists them, and their delete as a whole.

pub(crate) mod codec;
pub(crate) mod delete;
pub(crate) mod directory;
pub(crate) mod head;
mod invariants;
pub(crate) mod key;
pub(crate) mod list;
mod reads;
pub(crate) mod snapshot;
pub(crate) mod sweep;
