//! Checks the compatibility of a schema with a subject's earlier versions (rest-api.md §4.4, §6.8).

mod check;
mod compare;
mod conflicts;
mod essentials;
mod harmless;
mod later_versions;
mod misreading;
mod objections;
mod selection;

pub(crate) use check::count_verdict;
pub(crate) use compare::Conflict;
pub(crate) use misreading::search_losses;
pub(crate) use selection::availability_of;
