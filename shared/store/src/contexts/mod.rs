//! Stores the list of schema contexts (namespaces of subjects and ids), with one record for each.

pub(crate) mod item;
pub(crate) mod key;
pub(crate) mod plans;
pub(crate) mod reads;
mod records;
