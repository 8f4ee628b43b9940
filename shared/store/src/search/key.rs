//! The table keys of the entries (hints) of the search index.

use crate::protocol::key::{NAME_END, escape};
use crate::subjects::key::directory_prefix;
use registrar_model::{ContextName, Sha256Hash, Subject};

/// How many hexadecimal digits of a schema's hash are part of its key in the search index. That is half of the hash,
/// since the longest subject name leaves no room for all of it.
pub(crate) const HINT_DIGITS: usize = 32;

pub(crate) fn search_hints_pk(context: &ContextName, shard: u8) -> String {
    format!("{}/T/{shard}", escape(context.as_str()))
}

/// Returns the prefix of the sort keys of a subject's entries in the search index.
pub(crate) fn search_hints_of(name: &str) -> String {
    directory_prefix(name) + NAME_END
}

pub(crate) fn search_hint_sk(subject: &Subject, hash: Sha256Hash) -> String {
    format!("{}{:.HINT_DIGITS$}", search_hints_of(subject.name()), hash.to_string())
}
