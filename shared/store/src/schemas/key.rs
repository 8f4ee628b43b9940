//! The table keys of schemas, of their indexes by content and by guid, of the records of their uses, and of the id
//! counters.

use crate::protocol::key::{NAME_END, escape};
use crate::references::intent::IntentId;
use registrar_model::{ContextName, Guid, NamePattern, SchemaId, Sha256Hash, Subject};

pub(crate) const USAGE_PREFIX: &str = "U#";
/// The prefix of the sort keys of all id counters. By itself, it is the sort key of the counter that starts at id 1.
pub(crate) const COUNTER_PREFIX: &str = "#";

pub(crate) fn schema_pk(context: &ContextName, id: SchemaId) -> String {
    [&escape(context.as_str()), "/I/", &id.get().to_string()].concat()
}

pub(crate) fn chunk_pk(hash: Sha256Hash, intent: IntentId, number: u16) -> String {
    format!("C/{hash}/{intent}/{number}")
}

pub(crate) fn usage_prefix(subject: &Subject) -> String {
    [USAGE_PREFIX, subject.name(), NAME_END].concat()
}

pub(crate) fn usages_of(names: &NamePattern) -> String {
    [USAGE_PREFIX, names.stem(), if matches!(names, NamePattern::Exactly(_)) { NAME_END } else { "" }].concat()
}

pub(crate) fn fingerprint_pk(context: &ContextName, hash: Sha256Hash) -> String {
    format!("{}/F/{hash}", escape(context.as_str()))
}

pub(crate) fn other_id_sk(id: SchemaId) -> String {
    format!("I#{:010}", id.get())
}

pub(crate) fn share_pk(context: &ContextName, hash: Sha256Hash, copy: u8) -> String {
    format!("{}/F/{hash}/{copy}", escape(context.as_str()))
}

pub(crate) fn guid_pk(guid: Guid) -> String {
    format!("G/{guid}")
}

pub(crate) fn guid_sk(context: &ContextName, id: SchemaId) -> String {
    format!("{}#{:010}", escape(context.as_str()), id.get())
}

pub(crate) fn counter_pk(context: &ContextName) -> String {
    format!("{}/N", escape(context.as_str()))
}

pub(crate) fn counter_sk(first: SchemaId) -> String {
    if first == SchemaId::FIRST { COUNTER_PREFIX.to_owned() } else { format!("{COUNTER_PREFIX}{:010}", first.get()) }
}
