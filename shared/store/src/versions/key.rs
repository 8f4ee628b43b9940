//! The sort keys of a subject's versions, and of the index entries (lookup rows) that find a version by its schema.
//! Both are stored in the subject's partition.

use registrar_model::Sha256Hash;

pub(crate) const VERSION_PREFIX: &str = "V#";

pub(crate) fn lookup_sk(hash: Sha256Hash) -> String {
    format!("L#{hash}")
}
