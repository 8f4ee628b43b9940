//! Checks, before a write commits, that its response will fit the transport's size limit.

use super::{ResponseLimit, base64_length, head_length, text_length};
use crate::protocol::reply::{Reply, ReplyOptions};
use crate::protocol::{encoding, media_type};
use bytes::Bytes;
use http::request::Parts;
use registrar_api::to_json;
use registrar_registry::{Limit, RegistryError};
use serde::Serialize;

/// The bytes that must be free for the response body of every write, because short responses are not measured before
/// the commit. The longest such response describes a context: 960 bytes of name and 4,096 of description, which JSON
/// escapes make at most seven times as long.
const SHORT_RESPONSE_BYTES: usize = 36 << 10;
/// The bytes reserved for what a response still lacks when it is measured before the commit: the headers of
/// compression, and the default level of a configuration.
const SPARE_BYTES: usize = 512;
/// The safety margin for a compressed response is its length divided by this. The committed response may have another
/// schema id than the measured one, which changes how the text after the id is compressed.
const GZIP_SPARE_PARTS: usize = 50;

/// How many bytes the response body of one write may have, where the transport limits the size of responses.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ResponseRoom {
    pub(crate) limit: usize,
    /// The bytes of the response's size limit that are left for the body after the headers.
    pub(crate) bytes: usize,
    pub(crate) compresses: bool,
}

impl ResponseRoom {
    /// Returns how large the response body of a write may be, or `None` if the transport sets no limit.
    ///
    /// # Errors
    /// 42209 if the headers leave less than `SHORT_RESPONSE_BYTES` for the body.
    pub(crate) fn of(parts: &Parts, options: &impl ReplyOptions) -> Result<Option<Self>, RegistryError> {
        let Some(&ResponseLimit(limit)) = parts.extensions.get() else { return Ok(None) };
        let empty = Reply::ok(media_type::PREFERRED, Bytes::new()).response(parts, options);
        let bytes = limit.saturating_sub(head_length(empty.headers()) + SPARE_BYTES);
        let room = Self { limit, bytes, compresses: options.gzip() && encoding::accepts_gzip(&parts.headers) };
        if bytes >= SHORT_RESPONSE_BYTES { Ok(Some(room)) } else { Err(room.refusal()) }
    }

    /// Fails if `response`, as JSON, would exceed the size limit for a response body, even with gzip where that is
    /// allowed. It only measures, and reserves no bytes.
    pub(crate) fn take(self, response: &impl Serialize) -> Result<(), RegistryError> {
        let fits_compressed = |body: &Bytes| {
            let length = encoding::gzip(body).map(|compressed| base64_length(&compressed));
            length.is_some_and(|length| length + length / GZIP_SPARE_PARTS <= self.bytes)
        };
        let fits = |body: Bytes| text_length(&body) <= self.bytes || (self.compresses && fits_compressed(&body));
        if to_json(response).map(Bytes::from).is_ok_and(fits) { Ok(()) } else { Err(self.refusal()) }
    }

    pub(crate) fn refusal(self) -> RegistryError {
        Limit::PendingBytes(self.limit).into()
    }
}
