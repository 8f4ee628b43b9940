//! The integration tests of `registrar`. They are one program, because each program takes seconds to link.

mod access_matrix;
mod cases;
mod conformance;
mod entry_points;
mod transcripts;
