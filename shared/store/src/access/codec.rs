//! Encodes an API key as the bytes that the table stores, and decodes them.

use crate::codec::{Reader, Writer};
use crate::{KeyId, KeyItem, SecretHash, StoreError};

pub(crate) fn encode_key(key: &KeyItem) -> Vec<u8> {
    let mut w = Writer::new();
    w.bytes(&key.id.0.to_be_bytes());
    w.number(key.revision);
    w.text(&key.principal);
    w.list(key.roles.iter(), |w, role| w.text(role));
    w.list(key.groups.iter(), |w, group| w.text(group));
    w.list(key.attributes.iter(), |w, (name, value)| {
        w.text(name);
        w.text(value);
    });
    w.text(&key.description);
    w.number(key.created);
    w.optional(key.expires, Writer::number);
    write_secret(&mut w, key.secret);
    w.optional(key.previous, |w, (secret, until)| {
        write_secret(w, secret);
        w.number(until);
    });
    w.finish()
}

pub(crate) fn decode_key(bytes: &[u8]) -> Result<KeyItem, StoreError> {
    let r = &mut Reader::new(bytes)?;
    Ok(KeyItem {
        id: KeyId(u64::from_be_bytes(array(r)?)),
        revision: r.number()?,
        principal: r.text()?,
        roles: r.list(Reader::text)?,
        groups: r.list(Reader::text)?,
        attributes: r.list(|r| Ok((r.text()?, r.text()?)))?,
        description: r.text()?,
        created: r.number()?,
        expires: r.optional(Reader::number)?,
        secret: read_secret(r)?,
        previous: r.optional(|r| Ok((read_secret(r)?, r.number()?)))?,
    })
}

fn write_secret(w: &mut Writer, secret: SecretHash) {
    w.bytes(&secret.salt);
    w.bytes(&secret.hash);
}

fn read_secret(r: &mut Reader<'_>) -> Result<SecretHash, StoreError> {
    Ok(SecretHash { salt: array(r)?, hash: array(r)? })
}

fn array<const N: usize>(r: &mut Reader<'_>) -> Result<[u8; N], StoreError> {
    r.bytes()?.try_into().map_err(|_| StoreError::Broken(format!("a part of a key does not have {N} bytes")))
}
