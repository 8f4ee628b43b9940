//! HTTP caching of answers to GET and HEAD (RFC 9110, 8.8.3 and 13.1.2).
//!
//! The tag is a hash of the finished answer. So a 304 rests on the same reads as a 200, and is as current.

use crate::response_headers::add;
use http::header::{AUTHORIZATION, CACHE_CONTROL, ETAG, IF_NONE_MATCH, VARY};
use http::{HeaderMap, HeaderValue};
use uuid::Uuid;
use xxhash_rust::xxh3::{xxh3_128, xxh3_128_with_seed};

const VARIES_BY: HeaderValue = HeaderValue::from_static("accept, accept-encoding, authorization");
const PRIVATE: HeaderValue = HeaderValue::from_static("private");

/// Adds the headers of caching to a success whose body is sent as `body`. `max_age` is in seconds, 0 for none. `seed` tells
/// apart the tags of equal bodies that have different headers.
pub(crate) fn describe(
    request: &HeaderMap,
    body: &[u8],
    seed: Option<u64>,
    max_age: u32,
    is_open: bool,
    headers: &mut HeaderMap,
) {
    add(headers, VARY, VARIES_BY);
    if max_age > 0 && request.contains_key("x-api-key") {
        add(headers, VARY, HeaderValue::from_static("x-api-key"));
    }
    if max_age > 0 {
        add(headers, CACHE_CONTROL, HeaderValue::try_from(format!("private, max-age={max_age}")).unwrap_or(PRIVATE));
    } else if !is_open || request.contains_key(AUTHORIZATION) {
        add(headers, CACHE_CONTROL, PRIVATE);
    }
    if let Some(tag) = tag(body, seed) {
        headers.insert(ETAG, tag);
    }
}

/// Returns the `ETag` of a body. Hex digits and quotes are always a value.
pub(crate) fn tag(body: &[u8], seed: Option<u64>) -> Option<HeaderValue> {
    let mut tag = [b'"'; 34];
    let hash = seed.map_or_else(|| xxh3_128(body), |seed| xxh3_128_with_seed(body, seed));
    Uuid::from_u128(hash).simple().encode_lower(&mut tag[1..]);
    HeaderValue::from_bytes(&tag).ok()
}

/// Whether the client has this answer already. A weak tag counts, too: proxies weaken the tags of what they compress.
pub(crate) fn is_known(request: &HeaderMap, headers: &HeaderMap) -> bool {
    let known = request.get_all(IF_NONE_MATCH).iter().flat_map(|list| list.as_bytes().split(|&byte| byte == b','));
    known.map(<[u8]>::trim_ascii).any(|known| {
        headers
            .get(ETAG)
            .is_some_and(|tag| known == b"*" || known.strip_prefix(b"W/").unwrap_or(known) == tag.as_bytes())
    })
}
