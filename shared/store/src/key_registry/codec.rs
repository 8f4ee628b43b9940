//! Encodes key encryption keys (KEKs) and the versions of data encryption keys (DEKs) as the bytes that the table
//! stores, and decodes them.

use crate::StoreError;
use crate::codec::{Reader, Writer};
use registrar_model::{Dek, Kek, KekName};

pub(crate) fn encode_kek(kek: &Kek) -> Vec<u8> {
    let mut writer = Writer::new();
    writer.text(&kek.kms_type);
    writer.text(&kek.kms_key_id);
    writer.list(kek.kms_props.iter(), |writer, (name, value)| {
        writer.text(name.as_str());
        writer.optional(value.as_deref(), Writer::text);
    });
    writer.optional(kek.doc.as_deref(), Writer::text);
    writer.flag(kek.shared);
    writer.flag(kek.deleted);
    writer.finish()
}

pub(crate) fn decode_kek(name: KekName, bytes: &[u8]) -> Result<Kek, StoreError> {
    let mut reader = Reader::new(bytes)?;
    Ok(Kek {
        name,
        kms_type: reader.text()?,
        kms_key_id: reader.text()?,
        kms_props: reader.list(|reader| Ok((reader.java()?, reader.optional(Reader::text)?)))?,
        doc: reader.optional(Reader::text)?,
        shared: reader.flag()?,
        deleted: reader.flag()?,
    })
}

/// Serializes the versions of a DEK without their times, so that equal versions have equal bytes.
pub(crate) fn encode_deks(deks: &[Dek]) -> Vec<u8> {
    let mut writer = Writer::new();
    writer.list(deks.iter(), |writer, dek| {
        writer.signed(dek.version);
        writer.text(&dek.encrypted_material);
        writer.flag(dek.deleted);
    });
    writer.finish()
}

pub(crate) fn encode_dek_times(deks: &[Dek]) -> Vec<u8> {
    let mut writer = Writer::new();
    for dek in deks {
        writer.number(dek.written);
    }
    writer.finish()
}

pub(crate) fn decode_deks(bytes: &[u8], times: &[u8]) -> Result<Vec<Dek>, StoreError> {
    let mut times = Reader::new(times)?;
    Reader::new(bytes)?.list(|reader| {
        let version = reader.signed()?;
        let encrypted_material = reader.text()?;
        Ok(Dek { version, encrypted_material, deleted: reader.flag()?, written: times.number()? })
    })
}
