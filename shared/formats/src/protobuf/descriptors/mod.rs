//! Converts between Protobuf files and their binary descriptors, and validates descriptors as Java's runtime does.

pub(super) mod check;
pub(super) mod default_value;
pub(super) mod descriptor;
pub(super) mod from_descriptor;
pub(super) mod from_options;
pub(super) mod groups;
pub(super) mod symbols;
pub(super) mod to_descriptor;
mod to_options;
pub(super) mod wire;
