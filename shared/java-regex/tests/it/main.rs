//! The integration tests of `registrar-java-regex`. They are one program, because each program takes seconds to link.

mod limits;
mod rows;
