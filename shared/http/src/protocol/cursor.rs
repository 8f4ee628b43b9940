//! Reads and writes pagination cursors: the query parameter `cursor`, and the `Link` header (RFC 8288) that leads to
//! the next page.

use super::parameters::{CURSOR, OFFSET};
use super::query::Query;
use super::random::random;
use super::request_error::RequestError;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use registrar_model::Subject;
use registrar_registry::Cursor;
use registrar_store::Epoch;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};

/// The block size to which a cursor is padded before it is encrypted, so that it does not reveal the length of a name.
const BLOCK_BYTES: usize = 256;

/// Decodes the query parameter `cursor`, decrypts it if there is a key, and parses it. An empty cursor counts as
/// absent.
pub(crate) fn read<T>(
    query: &Query,
    sealing: CursorKey<'_>,
    parse: fn(&str) -> Option<T>,
) -> Result<Option<T>, RequestError> {
    let Some(text) = query.first(&CURSOR).filter(|text| !text.is_empty()) else { return Ok(None) };
    let refusal =
        || RequestError::BadRequest("Query parameter 'cursor' is not one from the Link header of a list".to_owned());
    let mut bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| refusal())?;
    let plain = match sealing {
        Some((seal, principal)) => seal.open(&mut bytes, principal),
        None => str::from_utf8(&bytes).ok(),
    };
    plain.and_then(parse).map(Some).ok_or_else(refusal)
}

/// Parses a cursor from the text that [`position`] writes. Returns `None` if the text is malformed.
pub(crate) fn parse(text: &str) -> Option<Cursor> {
    let (numbers, subject) = text.split_once(' ')?;
    let (number, skips) = numbers.split_once('+').unwrap_or((numbers, "0"));
    let subject = Subject::parse(subject);
    subject.check().ok()?;
    Some(Cursor { subject, number: number.parse().ok()?, skips: skips.parse().ok()? })
}

pub(crate) fn position(Cursor { subject, number, skips }: &Cursor) -> String {
    if *skips == 0 { format!("{number} {subject}") } else { format!("{number}+{skips} {subject}") }
}

/// Returns the `Link` header for the next page of a list, whose cursor encodes `position`. The link is only a query
/// string, so it stays correct behind any stage, base path or proxy. `query` is the request's query as it was sent.
pub(crate) fn link(query: Query, sealing: CursorKey<'_>, position: String) -> Result<String, RequestError> {
    let bytes = match sealing {
        Some((seal, principal)) => seal.close(position.into_bytes(), principal)?,
        None => position.into_bytes(),
    };
    let mut query = query.only(|name| name != OFFSET.name);
    query.set(&CURSOR, URL_SAFE_NO_PAD.encode(bytes));
    Ok(format!("<?{}>; rel=\"next\"", query.encoded()))
}

/// The cipher for the page cursors of lists, and the name of the principal for whom they are valid. It is `None` if
/// cursors are not encrypted.
pub(crate) type CursorKey<'a> = Option<(&'a CursorCipher, &'a str)>;

/// The cipher that encrypts the page cursors of lists. An encrypted cursor is valid for one principal, until the access
/// policy changes.
pub(crate) struct CursorCipher(LessSafeKey);

impl CursorCipher {
    /// Makes the cipher from the secret that is stored with the access policy. Until a first policy is stored, each
    /// process uses a random key of its own.
    pub(crate) fn new(epoch: &Epoch) -> Result<Self, RequestError> {
        let secret = if epoch.number == 0 { random()? } else { epoch.secret };
        Ok(Self(LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &secret).map_err(unsealed)?)))
    }

    fn close(&self, mut bytes: Vec<u8>, principal: &str) -> Result<Vec<u8>, RequestError> {
        let nonce = random()?;
        bytes.resize(bytes.len().next_multiple_of(BLOCK_BYTES), 0);
        self.0
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(principal), &mut bytes)
            .map_err(unsealed)?;
        bytes.extend(nonce);
        Ok(bytes)
    }

    fn open<'a>(&self, bytes: &'a mut [u8], principal: &str) -> Option<&'a str> {
        let (sealed, nonce) = bytes.split_last_chunk_mut()?;
        let plain = self.0.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(principal), sealed).ok()?;
        Some(str::from_utf8(plain).ok()?.trim_end_matches('\0'))
    }
}

fn unsealed(_: ring::error::Unspecified) -> RequestError {
    RequestError::Internal("a cursor cannot be encrypted".to_owned())
}
