//! Version states: a version is enabled, deprecated or disabled (`docs/guides/versions.md`). This module reads
//! and changes them, refuses uses of disabled versions, and summarizes a subject. Undeleting a version is in
//! `registering`, since it takes the steps of a registration.

mod change;
mod last_latest;
mod predecessor;
mod refusals;
mod summary;

pub use change::StatedVersion;
pub use refusals::DisabledUse;
pub use summary::SubjectSummary;
