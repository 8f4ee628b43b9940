//! Finds what `registrar diff` prints: the changes between files, between registered versions, and between the subjects
//! of two contexts or registries.

pub(crate) mod environments;
mod fields;
pub(crate) mod files;
pub(crate) mod versions;
