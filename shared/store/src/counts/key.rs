//! The table keys of the counters that hold the totals of subjects, versions and schemas.

use crate::protocol::key::fnv1a;
use registrar_model::Subject;

pub(crate) const BASE_SK: &str = "B";

pub(crate) fn counts_pk(shard: u8) -> String {
    format!("CNT/{shard}")
}

pub(crate) fn counts_sk(counter: u8) -> String {
    format!("C#{counter:03}")
}

/// Returns which of the 256 counter items records a subject's changes. Subjects that share one also share their copy of
/// the settings ([`Scope::copy_for`]), so the counters add no conflict between registrations.
pub(crate) fn counter_of(subject: &Subject) -> u8 {
    fnv1a(subject.to_string().as_bytes()).to_le_bytes()[0]
}
