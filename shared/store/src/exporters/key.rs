//! Where exporters lie in the table.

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

/// Returns how the sort keys of a subject's export checksums start. They use its hash, since its name may be too long.
pub(crate) fn marks_prefix(subject_hash: Sha256Hash) -> String {
    format!("{subject_hash}#")
}
