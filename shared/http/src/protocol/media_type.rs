//! The media types of request bodies and of responses (rest-api.md §1.1).

use http::HeaderMap;
use http::header::{ACCEPT, CONTENT_TYPE};

/// The media type of a response if the request's `Accept` leaves the choice to the server.
pub(crate) const PREFERRED: &str = "application/vnd.schemaregistry.v1+json";

/// The media types that the server offers for responses, the preferred one first.
pub(crate) const OFFERED: [&str; 3] = [PREFERRED, "application/vnd.schemaregistry+json", "application/json"];

/// The media types that are accepted in a request's `Content-Type`. The body is read as JSON for all of them.
const READ: [&str; 4] =
    [PREFERRED, "application/vnd.schemaregistry+json", "application/json", "application/octet-stream"];

/// Chooses the response's media type by `Accept`. Returns `None` if the client accepts none of the offered types (406).
pub(crate) fn negotiate(headers: &HeaderMap) -> Option<&'static str> {
    let accept = accept_values(headers);
    if accept.iter().all(|value| value.trim().is_empty()) {
        return Some(PREFERRED);
    }
    let ranges: Vec<MediaRange> = accept.iter().filter_map(|value| MediaRange::parse(value)).collect();
    // Of types with the same quality the first wins, which the server prefers.
    let mut best: Option<(u16, &'static str)> = None;
    for offered in OFFERED {
        let quality = quality_of(offered, &ranges);
        if quality > best.map_or(0, |(quality, _)| quality) {
            best = Some((quality, offered));
        }
    }
    best.map(|(_, offered)| offered)
}

/// Returns the media type of a 415 response, which is not negotiated. It is the first entry of `Accept` that exactly
/// equals an offered type, or else the preferred type.
pub(crate) fn of_unsupported(headers: &HeaderMap) -> &'static str {
    let accept = accept_values(headers);
    let exact = |value: &String| OFFERED.into_iter().find(|offered| *offered == value.trim());
    accept.iter().find_map(exact).unwrap_or(PREFERRED)
}

/// Whether the server accepts the request's `Content-Type`. A request without that header is accepted.
pub(crate) fn is_read(headers: &HeaderMap) -> bool {
    let Some(value) = headers.get(CONTENT_TYPE) else { return true };
    let Ok(value) = value.to_str() else { return false };
    let essence = value.split(';').next().unwrap_or_default().trim();
    READ.iter().any(|read| read.eq_ignore_ascii_case(essence))
}

fn accept_values(headers: &HeaderMap) -> Vec<String> {
    let values = headers.get_all(ACCEPT).into_iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).map(str::to_owned).collect()
}

/// One entry of the header `Accept`, such as `application/*;q=0.5`.
struct MediaRange {
    kind: String,
    subtype: String,
    /// The `q` parameter of this `Accept` entry, in thousandths. It is 1000 if the entry has none.
    quality: u16,
}

impl MediaRange {
    /// Parses one entry of `Accept`. A lone `*` is read as any type, because Java's HTTP client sends it.
    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(';').map(str::trim);
        let range = parts.next()?.to_ascii_lowercase();
        let (kind, subtype) = if range == "*" { ("*", "*") } else { range.split_once('/')? };
        let quality = parts.find_map(quality).unwrap_or(1000);
        Some(Self { kind: kind.to_owned(), subtype: subtype.to_owned(), quality })
    }

    /// Returns how closely this `Accept` entry matches `media_type`: 2 exactly, 1 by its main type, and 0 as the full
    /// wildcard. Returns `None` if it does not match.
    fn specificity(&self, media_type: &str) -> Option<u8> {
        let (kind, subtype) = media_type.split_once('/')?;
        match (self.kind.as_str(), self.subtype.as_str()) {
            ("*", "*") => Some(0),
            (own, "*") if own == kind => Some(1),
            (own, own_subtype) if own == kind && own_subtype == subtype => Some(2),
            _ => None,
        }
    }
}

fn quality_of(media_type: &str, ranges: &[MediaRange]) -> u16 {
    let matching = ranges.iter().filter_map(|range| Some((range.specificity(media_type)?, range.quality)));
    matching.max().map_or(0, |(_, quality)| quality)
}

/// Parses a parameter such as `q=0.5` into thousandths, here 500. Returns `None` for a parameter with another name. It
/// is lenient: a whole part of 1 gives 1000, and otherwise only the first three decimal places count.
pub(crate) fn quality(parameter: &str) -> Option<u16> {
    let (name, value) = parameter.split_once('=')?;
    if !name.trim().eq_ignore_ascii_case("q") {
        return None;
    }
    let (whole, fraction) = value.trim().split_once('.').unwrap_or((value.trim(), ""));
    if whole == "1" {
        return Some(1000);
    }
    let thousandths: String = fraction.chars().chain("000".chars()).take(3).collect();
    Some(thousandths.parse().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;

    const V1: &str = OFFERED[0];
    const VENDOR: &str = OFFERED[1];
    const JSON: &str = OFFERED[2];

    fn headers(name: &http::header::HeaderName, values: &[&str]) -> HeaderMap {
        values.iter().map(|value| (name.clone(), HeaderValue::from_str(value).unwrap())).collect()
    }

    #[test]
    fn answers() {
        let three = format!("{V1}, {VENDOR}, {JSON}");
        let three_reversed = format!("{JSON}, {VENDOR}, {V1}");
        let lowered = format!("{V1};q=0.4, {JSON}");
        for (accept, expected) in [
            (vec![], Some(V1)),
            (vec![""], Some(V1)),
            (vec!["*/*"], Some(V1)),
            (vec!["*"], Some(V1)),
            (vec!["application/*"], Some(V1)),
            (vec![V1], Some(V1)),
            (vec![VENDOR], Some(VENDOR)),
            (vec![JSON], Some(JSON)),
            (vec!["Application/JSON; charset=utf-8"], Some(JSON)),
            (vec![&three], Some(V1)),
            (vec![&three_reversed], Some(V1)),
            (vec![JSON, VENDOR], Some(VENDOR)),
            (vec![&lowered], Some(JSON)),
            (vec!["application/json, text/plain, */*"], Some(V1)),
            (vec!["application/json, */*;q=0.5"], Some(JSON)),
            (vec!["application/json;q=0.5, application/*;q=0.1"], Some(JSON)),
            (vec!["application/vnd.schemaregistry.v1+json;q=0, */*"], Some(VENDOR)),
            (vec!["text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"], Some(V1)),
            (vec!["text/html"], None),
            (vec!["*/*;q=0"], None),
            (vec!["rubbish"], None),
            (vec!["application/vnd.schemaregistry.v2+json"], None),
        ] {
            assert_eq!(negotiate(&headers(&ACCEPT, &accept)), expected, "{accept:?}");
        }
    }

    #[test]
    fn answers_to_an_unsupported_type() {
        for (accept, expected) in [
            (vec![], V1),
            (vec!["text/html, application/json, application/vnd.schemaregistry.v1+json"], JSON),
            (vec!["application/json;q=0.9"], V1),
            (vec!["*/*"], V1),
        ] {
            assert_eq!(of_unsupported(&headers(&ACCEPT, &accept)), expected, "{accept:?}");
        }
    }

    #[test]
    fn bodies() {
        for (content_type, expected) in [
            (vec![], true),
            (vec![V1], true),
            (vec![VENDOR], true),
            (vec!["application/json; charset=utf-8"], true),
            (vec!["APPLICATION/JSON"], true),
            (vec!["application/octet-stream"], true),
            (vec!["application/x-www-form-urlencoded"], false),
            (vec!["text/json"], false),
            (vec![""], false),
        ] {
            assert_eq!(is_read(&headers(&CONTENT_TYPE, &content_type)), expected, "{content_type:?}");
        }
    }
}
