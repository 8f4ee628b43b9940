//! The integration tests of `registrar-lambda`. They are one program, because each program takes seconds to link.

mod events;
mod long_answers;
