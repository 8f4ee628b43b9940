//! The parts that keep operations correct under concurrent writes (`docs/internals/storage.md`), such as consistent
//! reads of a subject, per-subject locks, and the clean-up after a permanent delete.

pub(crate) mod expectation;
mod lookup_after;
mod referrers;
mod subject_lock;
mod subject_state;
mod sweep;

pub(crate) use referrers::{MOST_PINS, Referrer, ReferrerScan};
pub(crate) use subject_lock::{SubjectLock, SubjectLocks};
pub(crate) use subject_state::{EffectiveConfig, SubjectState, latest_live_version};
