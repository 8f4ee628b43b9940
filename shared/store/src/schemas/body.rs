//! Compresses a schema for storage, splits it into chunks if it is too large for one item, and decompresses it again.

use super::codec::{decode_content, decode_schema_type, encode_content};
use crate::codec::MetadataCipher;
use crate::keyring::{Keyring, SealPlace};
use crate::{ByteCache, Store, StoreError};
use registrar_model::{SchemaContent, SchemaType, Sha256Hash};
use std::cell::RefCell;
use std::sync::Arc;
use zstd::bulk::{Compressor, Decompressor};

/// The most bytes of a stored schema that are also copied into a version's item, so that one read returns both.
const INLINE_BYTES: usize = 2_048;
/// The most bytes of a stored schema that one item holds. A larger schema is split into chunks of this size. DynamoDB
/// allows 409,600 bytes for an item, including its keys and the names of its attributes.
pub(crate) const CHUNK_BYTES: usize = 400_000;
/// The most bytes of a compressed schema. Its chunks must be deleted in one transaction, which may hold 4 MB.
const MAX_BODY_BYTES: usize = 9 * CHUNK_BYTES;
/// The zstd level of schema bodies. Registrations wait for the compression, so speed matters more than size.
const COMPRESSION_LEVEL: i32 = 3;
/// The most bytes to which a stored schema is decompressed. That is far above any limit on schemas, and small enough
/// for the memory of a process.
const MAX_EXPANDED_BYTES: usize = 64 << 20;

/// The most bytes of a serialized schema that is stored uncompressed. A version's item with such a schema normally
/// still costs only one write unit of 1 KB.
const PLAIN_BYTES: u16 = 700;
/// The largest size of a decompressed schema that is cached in memory.
const KEPT_BYTES: usize = 32 << 10;

/// The cache of decompressed schemas, by the hash of their exact content.
pub(crate) type Bodies = ByteCache<Sha256Hash, Arc<[u8]>>;

/// A schema with its references, metadata and rules, serialized for storage as one zstd frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Body(pub(crate) Vec<u8>);

impl Body {
    /// Serializes a schema, encrypts its sensitive values and compresses it. Fails with [`StoreError::TooLarge`] if no
    /// transaction could hold the result. `hash` is the hash of the exact content.
    pub fn encode(content: &SchemaContent, hash: Sha256Hash, keys: &Keyring) -> Result<Self, StoreError> {
        let plain = encode_content(content, &MetadataCipher { keys, place: SealPlace::Content(hash) })?;
        if let Some(header) = plain_header(plain.len()) {
            return Ok(Self([&header, &plain[..]].concat()));
        }
        let packed = compress(&plain)?;
        if packed.len() > MAX_BODY_BYTES {
            return Err(StoreError::TooLarge(format!("{} bytes compressed, of {MAX_BODY_BYTES}", packed.len())));
        }
        Ok(Self(packed))
    }

    pub(crate) fn fits_inline(&self) -> bool {
        self.0.len() <= INLINE_BYTES
    }

    /// Returns into how many chunks the schema must be split for storage, or 0 if it fits into one item.
    pub fn chunk_count(&self) -> u16 {
        self.chunks().len().try_into().unwrap_or(u16::MAX)
    }

    /// Splits the schema into chunks that each fit one item. Returns none if the whole schema fits into one item.
    pub(crate) fn chunks(&self) -> Vec<&[u8]> {
        if self.0.len() <= CHUNK_BYTES { Vec::new() } else { self.0.chunks(CHUNK_BYTES).collect() }
    }
}

impl Store {
    /// Decompresses and decodes a stored schema. `hash` is the hash of its exact content, which is the key for caching
    /// it and is needed to decrypt its sensitive values.
    pub(crate) fn content(&self, body: &[u8], hash: Sha256Hash) -> Result<SchemaContent, StoreError> {
        let vault = MetadataCipher { keys: self.keys(), place: SealPlace::Content(hash) };
        if let Some(plain) = as_plain(body) {
            return decode_content(plain, &vault);
        }
        if let Some(plain) = self.shared.bodies.get(&hash) {
            return decode_content(&plain, &vault);
        }
        let plain = decompress(body)?;
        let content = decode_content(&plain, &vault)?;
        // The bodies of a content with sensitive values differ: each is sealed with the key of its time.
        if plain.len() <= KEPT_BYTES && content.metadata.as_ref().is_none_or(|metadata| metadata.sensitive.is_empty()) {
            self.shared.bodies.insert(hash, plain[..].into(), plain.len());
        }
        Ok(content)
    }
}

/// Reads from a stored schema whether it is Avro, JSON Schema or Protobuf.
pub(crate) fn type_in_body(body: &[u8]) -> Result<SchemaType, StoreError> {
    as_plain(body).map_or_else(|| decode_schema_type(&decompress(body)?), decode_schema_type)
}

fn compress(plain: &[u8]) -> Result<Vec<u8>, StoreError> {
    thread_local! {
        // A new compressor would allocate and clear its tables for each schema.
        static COMPRESSOR: RefCell<Compressor<'static>> = RefCell::default();
    }
    COMPRESSOR
        .with_borrow_mut(|compressor| {
            compressor.set_compression_level(COMPRESSION_LEVEL)?;
            compressor.compress(plain)
        })
        .map_err(|error| StoreError::Broken(format!("a body cannot be compressed: {error}")))
}

fn decompress(body: &[u8]) -> Result<Vec<u8>, StoreError> {
    thread_local! {
        // Making a decompressor asks the processor for its features, which a virtual machine answers slowly.
        static DECOMPRESSOR: RefCell<Decompressor<'static>> = RefCell::default();
    }
    DECOMPRESSOR
        .with_borrow_mut(|decompressor| decompressor.decompress(body, expanded_bytes(body)))
        .map_err(|error| StoreError::Broken(format!("a body cannot be expanded: {error}")))
}

/// Returns the decompressed size that a body's zstd frame declares, or `MAX_EXPANDED_BYTES` if that is more or unknown.
fn expanded_bytes(body: &[u8]) -> usize {
    let told = zstd::zstd_safe::get_frame_content_size(body).ok().flatten();
    told.and_then(|bytes| bytes.try_into().ok()).unwrap_or(usize::MAX).min(MAX_EXPANDED_BYTES)
}

/// Returns the header that makes a small, uncompressed body a valid zstd frame, or `None` if the body is too long. The
/// frame has a window of 1 KB and one raw block (RFC 8878, 3.1.1). So any zstd decoder reads the body, including the
/// one in registrar 0.1.0, while this release needs no decoder for it.
fn plain_header(length: usize) -> Option<[u8; 9]> {
    let length = u16::try_from(length).ok().filter(|&length| length <= PLAIN_BYTES)?;
    let [low, high] = (length << 3 | 1).to_le_bytes();
    Some([0x28, 0xb5, 0x2f, 0xfd, 0, 0, low, high, 0])
}

fn as_plain(body: &[u8]) -> Option<&[u8]> {
    let (header, plain) = body.split_first_chunk()?;
    (plain_header(plain.len())? == *header).then_some(plain)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_body_is_a_frame_that_zstd_reads() {
        for length in 1..=usize::from(PLAIN_BYTES) {
            let plain = vec![b'x'; length];
            let body = [&plain_header(length).unwrap(), &plain[..]].concat();
            assert_eq!(zstd::bulk::decompress(&body, length).unwrap(), plain);
            assert_eq!(as_plain(&body), Some(&plain[..]));
            assert_eq!(as_plain(&zstd::bulk::compress(&plain, COMPRESSION_LEVEL).unwrap()), None);
        }
    }

    #[test]
    fn a_used_compressor_makes_the_same_frame_as_a_new_one() {
        for fields in [50_000, 300, 5_000, 300] {
            let plain: Vec<u8> = (0..fields).flat_map(|number| format!("field_{number},").into_bytes()).collect();
            assert_eq!(compress(&plain).unwrap(), zstd::bulk::compress(&plain, COMPRESSION_LEVEL).unwrap());
        }
    }
}
