//! The table keys of exporters, which copy subjects to another registry: for their definitions, their progress, and the
//! checksums of their copies.

use registrar_model::Sha256Hash;

pub(crate) const EXPORTERS_PK: &str = "EXP";
pub(crate) const EXPORTER_PREFIX: &str = "D#";
pub(crate) const PROGRESS_PREFIX: &str = "P#";

pub(crate) fn exporter_sk(name: &str) -> String {
    format!("{EXPORTER_PREFIX}{name}")
}

pub(crate) fn progress_sk(instance: u64) -> String {
    format!("{PROGRESS_PREFIX}{instance:016x}")
}

pub(crate) fn marks_pk(instance: u64) -> String {
    format!("{EXPORTERS_PK}/{instance:016x}")
}

/// Returns the prefix of the sort keys of the checksums that an exporter stores for its copies of one subject. The keys
/// have the subject's hash, since its name may be too long.
pub(crate) fn marks_prefix(subject_hash: Sha256Hash) -> String {
    format!("{subject_hash}#")
}
