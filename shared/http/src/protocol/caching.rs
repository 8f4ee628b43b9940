//! HTTP caching of responses to GET and HEAD, and conditional writes of settings (RFC 9110, 8.8.3 and 13.1).
//!
//! The tag is a hash of the finished answer. So a 304 rests on the same reads as a 200, and is as current. The tag of a
//! setting ends with the stamp of what is stored. A write compares only that part, so the tag of any read of the
//! setting will do, whatever its query and its compression.

use super::response_headers::add;
use http::header::{AUTHORIZATION, CACHE_CONTROL, ETAG, IF_MATCH, IF_NONE_MATCH, VARY};
use http::{HeaderMap, HeaderName, HeaderValue};
use registrar_registry::{Precondition, SettingStamp, SettingStates};
use uuid::Uuid;
use xxhash_rust::xxh3::{xxh3_128, xxh3_128_with_seed};

const VARIES_BY: HeaderValue = HeaderValue::from_static("accept, accept-encoding, authorization");
/// The number of hex digits in each half of an `ETag`. For a config or mode, the second half identifies the stored
/// setting, and is what `If-Match` compares.
const HALF_DIGITS: usize = 16;
const PRIVATE: HeaderValue = HeaderValue::from_static("private");

/// Adds `Vary`, `ETag` and, where needed, `Cache-Control` to a successful response with this `body`. `max_age` is in
/// seconds, 0 for none. `seed` gives different `ETag` values to equal bodies that have different headers. `is_open`
/// says that the registry requires no authentication.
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

/// Returns the `ETag` of a body, a quoted hash. It is never `None`, since hex digits and quotes are valid in a header.
pub(crate) fn tag(body: &[u8], seed: Option<u64>) -> Option<HeaderValue> {
    let mut tag = [b'"'; 34];
    let hash = seed.map_or_else(|| xxh3_128(body), |seed| xxh3_128_with_seed(body, seed));
    Uuid::from_u128(hash).simple().encode_lower(&mut tag[1..]);
    HeaderValue::from_bytes(&tag).ok()
}

/// Replaces the second half of the response's `ETag` with `stamp`, which identifies the stored config or mode. A later
/// write with `If-Match` compares only that half.
pub(crate) fn add_stamp(headers: &mut HeaderMap, stamp: SettingStamp) {
    let hash = headers.get(ETAG).and_then(|tag| tag.to_str().ok()?.get(1..=HALF_DIGITS));
    if let Some(tag) = hash.and_then(|hash| HeaderValue::try_from(format!("\"{hash}{:0HALF_DIGITS$x}\"", stamp.0)).ok())
    {
        headers.insert(ETAG, tag);
    }
}

/// Whether the request's `If-None-Match` is `*` or names the `ETag` in the response's `headers`. A weak tag counts too,
/// because proxies weaken the tags of what they compress. It is false for a response without an `ETag`.
pub(crate) fn matches_if_none_match(request: &HeaderMap, headers: &HeaderMap) -> bool {
    listed(request, IF_NONE_MATCH)
        .any(|known| headers.get(ETAG).is_some_and(|tag| known == b"*" || strong(known) == tag.as_bytes()))
}

/// Reads `If-Match` and `If-None-Match` of a write. An `ETag` in a form that this server does not issue matches no
/// stored setting, and neither does a weak one in `If-Match`.
pub(crate) fn precondition(request: &HeaderMap) -> Precondition {
    let states = |name: HeaderName, compared: fn(&[u8]) -> &[u8]| {
        let tags: Vec<&[u8]> = listed(request, name).map(compared).collect();
        match tags[..] {
            [] => None,
            [b"*"] => Some(SettingStates::Set),
            _ => Some(SettingStates::Stamped(tags.into_iter().filter_map(stamp_in).collect())),
        }
    };
    Precondition { among: states(IF_MATCH, |tag| tag), outside: states(IF_NONE_MATCH, strong) }
}

fn listed(request: &HeaderMap, name: HeaderName) -> impl Iterator<Item = &[u8]> {
    request
        .get_all(name)
        .into_iter()
        .flat_map(|list| list.as_bytes().split(|&byte| byte == b','))
        .map(<[u8]>::trim_ascii)
}

fn strong(tag: &[u8]) -> &[u8] {
    tag.strip_prefix(b"W/").unwrap_or(tag)
}

fn stamp_in(tag: &[u8]) -> Option<SettingStamp> {
    let digits = str::from_utf8(tag).ok()?.strip_prefix('"')?.strip_suffix('"')?;
    let is_ours = digits.len() == 2 * HALF_DIGITS && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    if !is_ours {
        return None;
    }
    u64::from_str_radix(digits.get(HALF_DIGITS..)?, 16).ok().map(SettingStamp)
}
