//! Parses and prints numbers as Java does, without the limits of Rust's number types.

pub(crate) mod decimal;
pub(crate) mod integer;
pub(crate) mod java_double;
