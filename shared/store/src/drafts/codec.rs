//! Encodes a subject's list of drafts (proposed schemas that are not versions yet) as the bytes that the table stores,
//! and decodes them.

use crate::codec::rules::index;
use crate::codec::{Reader, Writer};
use crate::schemas::codec::TYPES;
use crate::{DraftEntry, DraftNumber, StoreError};
use registrar_model::Sha256Hash;

pub(crate) fn encode_drafts(entries: &[DraftEntry]) -> Vec<u8> {
    let mut w = Writer::new();
    w.list(entries.iter(), |w, entry| {
        w.number(entry.number.0);
        w.byte(index(&TYPES, &entry.schema_type));
        w.bytes(&entry.hash.0);
        w.optional(entry.author.as_deref(), Writer::text);
        w.number(entry.created);
    });
    w.finish()
}

pub(crate) fn decode_drafts(bytes: &[u8]) -> Result<Vec<DraftEntry>, StoreError> {
    let wrong_hash = |_| StoreError::Broken("the hash of a draft has another length".to_owned());
    Reader::new(bytes)?.list(|r| {
        Ok(DraftEntry {
            number: DraftNumber(r.number()?),
            schema_type: r.choice(&TYPES)?,
            hash: Sha256Hash(r.bytes()?.try_into().map_err(wrong_hash)?),
            author: r.optional(Reader::text)?,
            created: r.number()?,
        })
    })
}
