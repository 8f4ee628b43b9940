//! Encodes and decodes the metadata of a schema or configuration for storage. The values of sensitive properties are
//! encrypted (rest-api.md §6.13).

use super::{Reader, Writer};
use crate::StoreError;
use crate::keyring::{EncryptedValue, Keyring, SealPlace, Slot};
use registrar_model::{JavaString, Metadata};
use std::collections::BTreeMap;

/// The byte after a property's name that marks its value as plaintext. These markers are stored, so they never change.
const CLEAR: u8 = 0;
/// The byte after a property's name that marks its value as encrypted with AES-256-GCM. The key's name follows, then
/// nonce, ciphertext and tag.
const AES_256_GCM: u8 = 1;

/// Encrypts and decrypts the sensitive metadata values of one schema or configuration.
#[derive(Clone, Copy)]
pub(crate) struct MetadataCipher<'a> {
    pub(crate) keys: &'a Keyring,
    pub(crate) place: SealPlace<'a>,
}

/// The encrypted values of sensitive metadata properties, by the name of the property.
pub(crate) type EncryptedValues<'a> = BTreeMap<&'a JavaString, EncryptedValue>;

impl MetadataCipher<'_> {
    /// Encrypts the values of the sensitive properties. Returns an empty map if the process has no key.
    pub(crate) fn seal<'a>(
        &self,
        member: &'static str,
        metadata: Option<&'a Metadata>,
    ) -> Result<EncryptedValues<'a>, StoreError> {
        let mut seals = EncryptedValues::new();
        let Some(metadata) = metadata else { return Ok(seals) };
        for (property, value) in metadata.properties.iter().filter(|(name, _)| metadata.sensitive.contains(*name)) {
            let slot = Slot { place: self.place, member, property: property.as_str() };
            seals.extend(self.keys.seal(value, &slot)?.map(|sealed| (property, sealed)));
        }
        Ok(seals)
    }
}

/// Returns a writer in the format that these encrypted values need. If there are none, it uses the plain format, which
/// releases without encryption can read.
pub(crate) fn writer_for(seals: &[&EncryptedValues<'_>]) -> Writer {
    if seals.iter().all(|seals| seals.is_empty()) { Writer::new() } else { Writer::sealed() }
}

pub(crate) fn write_metadata(w: &mut Writer, metadata: &Metadata, seals: &EncryptedValues<'_>) {
    w.list(metadata.tags.iter(), |w, (path, tags)| {
        w.text(path.as_str());
        w.list(tags.iter(), |w, tag| w.text(tag.as_str()));
    });
    w.list(metadata.properties.iter(), |w, (name, value)| {
        w.text(name.as_str());
        if let Some(sealed) = seals.get(name) {
            w.byte(AES_256_GCM);
            w.text(&sealed.key);
            return w.bytes(&sealed.bytes);
        }
        if w.is_sealed() {
            w.byte(CLEAR);
        }
        w.text(value);
    });
    w.list(metadata.sensitive.iter(), |w, name| w.text(name.as_str()));
}

pub(crate) fn read_metadata(
    r: &mut Reader<'_>,
    vault: &MetadataCipher<'_>,
    member: &'static str,
) -> Result<Metadata, StoreError> {
    Ok(Metadata {
        tags: r.list(|r| Ok((r.java()?, r.list(Reader::java)?)))?,
        properties: r.list(|r| {
            let name = r.java()?;
            let value = read_value(r, vault, member, name.as_str())?;
            Ok((name, value))
        })?,
        sensitive: r.list(Reader::java)?,
    })
}

fn read_value(
    r: &mut Reader<'_>,
    vault: &MetadataCipher<'_>,
    member: &'static str,
    property: &str,
) -> Result<String, StoreError> {
    match if r.is_sealed() { r.byte()? } else { CLEAR } {
        CLEAR => r.text(),
        AES_256_GCM => {
            let sealed = EncryptedValue { key: r.text()?, bytes: r.bytes()?.to_vec() };
            vault.keys.open(&sealed, &Slot { place: vault.place, member, property })
        }
        other => {
            Err(StoreError::Broken(format!("a stored value is sealed by method {other}, unknown to this version")))
        }
    }
}
