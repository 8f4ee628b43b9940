//! Parts that keep operations correct while other writers commit (`docs/internals/storage.md`): the state of a subject
//! as one read found it, with the rows that agree with it, the lock of a subject, and the sweep after a permanent
//! delete.

pub(crate) mod expectation;
mod lookup_after;
mod referrers;
mod subject_lock;
mod subject_state;
mod sweep;

pub(crate) use referrers::{MOST_PINS, Referrer, ReferrerScan};
pub(crate) use subject_lock::{SubjectLock, SubjectLocks};
pub(crate) use subject_state::{EffectiveConfig, SubjectState, latest_live_version};
