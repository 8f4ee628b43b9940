//! Stores subjects: the item with each subject's state (its head), on which every write to the subject depends, the
//! list of subjects, and the deletes of a whole subject.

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
