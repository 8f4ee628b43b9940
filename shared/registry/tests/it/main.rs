//! The integration tests of `registrar-registry`. They are one program, because each program takes seconds to link.

mod bounded;
mod budget;
mod operations;
