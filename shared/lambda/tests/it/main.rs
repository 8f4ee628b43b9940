//! The integration tests of `registrar-lambda`. They are one program, because each program takes seconds to link.

mod crate_conversion;
mod events;
mod long_answers;
