//! The integration tests of `registrar-faults`. They are one program, because each program takes seconds to link.

mod access_budget;
mod matrix;
