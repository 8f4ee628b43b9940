//! The id of a request (rest-api.md §1.2), returned with every response.

use http::{HeaderMap, HeaderName, HeaderValue};
use uuid::{Builder, Uuid};

/// The header that carries the id of a request.
pub(crate) const NAME: HeaderName = HeaderName::from_static("x-request-id");

/// Returns the request's id: its header `X-Request-ID` if it has exactly one that is not blank, and otherwise a new
/// random UUID of version 4.
pub(crate) fn of(headers: &HeaderMap) -> HeaderValue {
    let mut values = headers.get_all(NAME).iter();
    match (values.next(), values.next()) {
        (Some(value), None) if !value.as_bytes().trim_ascii().is_empty() => value.clone(),
        _ => random(),
    }
}

/// Returns the first 128 bytes of the request id as text, for audit events, traces and the log.
pub(crate) fn text(headers: &HeaderMap) -> String {
    let id = of(headers);
    String::from_utf8_lossy(&id.as_bytes()[..id.len().min(128)]).into_owned()
}

fn random() -> HeaderValue {
    let uuid = Builder::from_random_bytes(fastrand::u128(..).to_be_bytes()).into_uuid();
    // Hex digits and dashes are always a header value.
    HeaderValue::from_str(uuid.hyphenated().encode_lower(&mut Uuid::encode_buffer()))
        .unwrap_or(HeaderValue::from_static("none"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_that_is_not_blank_is_kept() {
        for (values, kept) in
            [(vec!["abc"], true), (vec!["a b"], true), (vec![], false), (vec![" "], false), (vec!["a", "b"], false)]
        {
            let headers: HeaderMap = values.iter().map(|v| (NAME, HeaderValue::from_str(v).unwrap())).collect();
            let id = of(&headers);
            assert_eq!(Some(id.to_str().unwrap()) == values.first().copied(), kept, "{values:?}");
        }
    }

    #[test]
    fn random_ids_are_uuids_of_version_4() {
        let id = random();
        let id = id.to_str().unwrap();
        assert_eq!(id.len(), 36);
        assert_eq!(&id[14..15], "4");
        assert!("89ab".contains(&id[19..20]), "{id}");
        assert_ne!(random().to_str().unwrap(), id);
    }
}
