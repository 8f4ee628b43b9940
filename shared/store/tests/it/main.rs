//! The integration tests of `registrar-store`. They are one program, because each program takes seconds to link.

mod both_tables;
mod deadline;
mod parts;
mod start;
