//! The states of versions (`docs/guides/version-states.md`): reading and changing one, the refusals that follow from
//! them, and the summary of a subject. The undelete of a version is in `registering`, since it takes the steps of a
//! registration.

mod change;
mod predecessor;
mod refusals;
mod summary;

pub use change::StatedVersion;
pub use refusals::DisabledUse;
pub use summary::SubjectSummary;
