//! Groups of flags that several commands share.

mod scope;
mod submission;
mod workers;

pub(crate) use scope::{ScopeFlags, in_effect, level_parser};
pub(crate) use submission::Submission;
pub(crate) use workers::WorkerFlags;
