//! The sort keys of versions and lookup rows, which lie in the partition of their subject.

use registrar_model::Sha256Hash;

pub(crate) const VERSION_PREFIX: &str = "V#";

pub(crate) fn lookup_sk(hash: Sha256Hash) -> String {
    format!("L#{hash}")
}
