//! The records of contexts.

pub(crate) mod item;
pub(crate) mod key;
pub(crate) mod plans;
mod records;
