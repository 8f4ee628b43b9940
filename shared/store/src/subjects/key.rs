//! The table keys of a subject's partition, and of the lists that find subjects by context or by name.

use crate::protocol::key::{SHARDS, escape, fnv1a};
use registrar_model::{ContextName, Sha256Hash, Subject};
use ring::digest::{SHA256, digest};

pub(crate) const HEAD: &str = "!";

pub(crate) fn subject_pk(subject: &Subject) -> String {
    [&escape(subject.context().as_str()), "/S/", &escape(subject.name())].concat()
}

pub(crate) fn directory_pk(context: &ContextName, shard: u8) -> String {
    format!("{}/D/{shard}", escape(context.as_str()))
}

/// Returns the sort key of a name in the list of subjects. It starts with `=`, since a name may be empty and a key not.
pub(crate) fn directory_prefix(name: &str) -> String {
    format!("={name}")
}

pub(crate) fn namesake_pk(name: &str) -> String {
    format!("N/{}", escape(name))
}

pub(crate) fn shard_of(subject: &Subject) -> u8 {
    u8::try_from(fnv1a(subject.name().as_bytes()) % u64::from(SHARDS)).unwrap_or_default()
}

/// Hashes a subject with its context, for use in sort keys, for which the name itself may be too long.
pub(crate) fn subject_hash(subject: &Subject) -> Sha256Hash {
    let mut hash = [0; 32];
    hash.copy_from_slice(digest(&SHA256, subject.to_string().as_bytes()).as_ref());
    Sha256Hash(hash)
}
