//! How deeply a Protobuf schema may nest.

/// How many levels deep messages may nest in a Protobuf schema, and also the literals and lists in an option's value.
/// Protobuf's Java runtime reads no descriptor that nests deeper.
pub const MAX_DEPTH: usize = 100;
