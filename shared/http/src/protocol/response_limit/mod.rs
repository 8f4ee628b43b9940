//! Keeps responses within the size limit of a transport that wraps them in JSON, as Lambda does.
//!
//! A write is refused before its commit if its response would be too long (`room`). Any other success that is too long
//! is replaced by an error that says how to ask. An error that is too long keeps its code, and its message is cut.

mod room;

pub(crate) use room::ResponseRoom;

use super::error_response::ErrorResponse;
use super::reply::{Reply, ReplyOptions};
use bytes::Bytes;
use http::header::{ACCEPT_ENCODING, CONTENT_ENCODING};
use http::request::Parts;
use http::{HeaderMap, Response};
use registrar_api::{ErrorBody, ErrorCode};

/// The bytes that Lambda's JSON envelope adds around the headers and the body: the names of members, and the status.
const ENVELOPE_BYTES: usize = 192;
/// The length to which an error message is cut if its response is too long, measured inside Lambda's JSON envelope.
const CUT_MESSAGE_BYTES: usize = 16 << 10;

/// A request extension with Lambda's size limit for the response, in bytes as [`ResponseLimit::length`] counts them.
#[derive(Clone, Copy, Debug)]
pub struct ResponseLimit(pub usize);

impl ResponseLimit {
    /// Returns an upper bound for the size of a response inside the JSON envelope in which Lambda returns it. A
    /// compressed body is counted as base64, and any other body as a JSON string.
    pub fn length(response: &Response<Bytes>) -> usize {
        let headers = response.headers();
        let body = response.body();
        head_length(headers)
            + if headers.contains_key(CONTENT_ENCODING) { base64_length(body) } else { text_length(body) }
    }

    /// Builds the HTTP response as [`Reply::response`] does, within the size limit. A success that is too long becomes
    /// an error, and an error that is too long has its message cut.
    pub(crate) fn response(self, reply: &Reply, parts: &Parts, options: &impl ReplyOptions) -> Response<Bytes> {
        let response = reply.clone().response(parts, options);
        if Self::length(&response) <= self.0 {
            return response;
        }
        // Base64 may add more than gzip saves.
        let mut plain = parts.clone();
        plain.headers.remove(ACCEPT_ENCODING);
        let response = reply.clone().response(&plain, options);
        if Self::length(&response) <= self.0 {
            return response;
        }
        let refusal = shortened(&response).unwrap_or_else(|| ErrorResponse {
            code: ErrorCode::SchemaTooLarge,
            message: too_long(self.0),
            detail: None,
        });
        Reply::error(parts, refusal).response(parts, options)
    }
}

fn too_long(limit: usize) -> String {
    format!(
        "The response is longer than the {limit} bytes that Lambda can send here. Send Accept-Encoding: gzip (REGISTRAR_GZIP) \
         with an Accept header, or ask for a list in pages: with limit, then with offset or the cursor in the header Link: rel=\"next\""
    )
}

/// Returns the error message for a write that is not made, because its response would exceed `limit` bytes.
pub(crate) fn not_written(limit: usize) -> String {
    format!(
        "The change was not made, because its response would be longer than the {limit} bytes that Lambda can send here. Send \
         Accept-Encoding: gzip (REGISTRAR_GZIP) with an Accept header, or change less in one request"
    )
}

/// Reads the error from a response's body, and cuts its message to `CUT_MESSAGE_BYTES`. Returns `None` for a success,
/// or if the body is not an error with a known code.
fn shortened(response: &Response<Bytes>) -> Option<ErrorResponse> {
    if response.status().is_success() {
        return None;
    }
    let body: ErrorBody = serde_json::from_slice(response.body()).ok()?;
    let code = body.code()?;
    let mut message = body.message;
    cut(&mut message, CUT_MESSAGE_BYTES);
    Some(ErrorResponse { code, message, detail: None })
}

/// Cuts an error message so that it takes at most `most` bytes once it is escaped for Lambda's JSON response, and then
/// adds three dots if it was longer.
pub(crate) fn cut(message: &mut String, most: usize) {
    let mut length = 0;
    let end = message.char_indices().find(|&(_, letter)| {
        // A message is escaped twice: for the body, and for the envelope.
        length += if letter < ' ' || matches!(letter, '"' | '\\') { r"\\u0000".len() } else { letter.len_utf8() };
        length > most
    });
    if let Some((end, _)) = end {
        message.replace_range(end.., "...");
    }
}

/// Returns an upper bound for the bytes of Lambda's JSON envelope without the body. Each header counts twice, since the
/// envelope may have it both with one value and with a list.
fn head_length(headers: &HeaderMap) -> usize {
    let each =
        headers.iter().map(|(name, value)| name.as_str().len() + text_length(value.as_bytes()) + r#""":[""],"#.len());
    ENVELOPE_BYTES + 2 * each.sum::<usize>()
}

/// Returns how many bytes a text takes once it is escaped for a JSON string, without the quotes around it.
pub(crate) fn text_length(text: &[u8]) -> usize {
    let escaped = |byte: &u8| match byte {
        b'"' | b'\\' | b'\n' | b'\r' | b'\t' => 2,
        ..b' ' => 6,
        _ => 1,
    };
    text.iter().map(escaped).sum()
}

fn base64_length(bytes: &[u8]) -> usize {
    bytes.len().div_ceil(3) * 4
}
