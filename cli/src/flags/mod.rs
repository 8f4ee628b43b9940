//! Groups of flags that several commands share.

mod alias;
mod approval;
mod deletion;
mod in_force;
mod schema_file;
mod scope;
mod submission;
pub(crate) mod values;
mod workers;

pub(crate) use alias::AliasFlag;
pub(crate) use approval::AcceptFlag;
pub(crate) use deletion::KeyDeletion;
pub(crate) use schema_file::SchemaFile;
pub(crate) use scope::{ScopeFlags, level_parser};
pub(crate) use submission::{Route, Submission};
pub(crate) use workers::WorkerFlags;
