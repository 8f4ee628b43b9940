//! The routes that answer a question about many subjects at once: their details, and the importers of one subject.

pub(crate) mod details;
pub(crate) mod importers;
