//! The partition keys and sort keys under which the table stores key encryption keys (KEKs) and data encryption keys
//! (DEKs).

use crate::protocol::key::NAME_END;
use registrar_model::{DekName, KekName};

pub(crate) const KEKS_PK: &str = "KEK";

pub(crate) fn deks_pk(kek: &KekName) -> String {
    format!("DEK/{kek}")
}

pub(crate) fn dek_sk(name: &DekName) -> String {
    [name.subject.as_str(), NAME_END, name.algorithm.name()].concat()
}
