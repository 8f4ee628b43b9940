//! The integration tests of `registrar-harness`. They are one program, because each program takes seconds to link.

#[cfg(feature = "dynamodb")]
mod stand_in;
mod wrappers;
