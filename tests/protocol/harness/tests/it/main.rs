//! The integration tests of `registrar-harness`. They are one program, because each program takes seconds to link.

mod single_commit;
#[cfg(feature = "dynamodb")]
mod stand_in;
#[cfg(feature = "dynamodb")]
mod store;
mod wrappers;
