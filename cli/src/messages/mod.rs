//! The implementation of `registrar encode` and `registrar decode` (`docs/guides/codecs.md`). They work locally and
//! only fetch schemas, so they work with any registry.

pub(crate) mod buffers;
pub(crate) mod decoder;
pub(crate) mod diagnosis;
pub(crate) mod glue;
pub(crate) mod progress;
pub(crate) mod records;
pub(crate) mod schema_cache;
pub(crate) mod schemas;
mod topic;

use crate::failure::{Exit, Failure};

/// Returns the failure for data that cannot be encoded or decoded. It has the exit status 3, and `problem` as a message
/// of one line.
fn unfit(problem: impl std::fmt::Display) -> Failure {
    Exit::Finding.because(registrar_text::printable_line(&problem.to_string()))
}
