//! Extracts the headers that carry credentials from a Lambda event, before the event is parsed.
//!
//! Parsing drops a header that HTTP does not allow, and may merge two spellings of a name. A request that lost its
//! credentials in that way would count as anonymous, or be identified by its client certificate instead.

use http::header::AUTHORIZATION;
use http::{HeaderMap, HeaderName, HeaderValue};
use serde_json::Value;

/// The header with the client certificate that a load balancer has verified, as percent-encoded PEM.
pub(crate) const CLIENT_CERTIFICATE: HeaderName = HeaderName::from_static("x-amzn-mtls-clientcert-leaf");

/// The replacement for a credential header's value that HTTP does not allow. It is no valid credential, so the request
/// gets 401.
const UNREADABLE: HeaderValue = HeaderValue::from_static("unreadable");

/// Removes the headers that carry credentials from an event, and returns them with up to two values each.
pub(crate) fn take(event: &mut Value) -> HeaderMap {
    let mut headers = HeaderMap::new();
    for name in [AUTHORIZATION, HeaderName::from_static("x-api-key"), CLIENT_CERTIFICATE] {
        let multi = take_values(event.get_mut("multiValueHeaders"), &name);
        let single = take_values(event.get_mut("headers"), &name);
        // A REST API repeats the last value in the single form. Two values are enough for a refusal.
        for value in multi.iter().chain(single.iter().filter(|value| !multi.contains(value))).take(2) {
            headers.append(&name, value.as_str().and_then(|text| text.parse().ok()).unwrap_or(UNREADABLE));
        }
    }
    headers
}

fn take_values(headers: Option<&mut Value>, wanted: &HeaderName) -> Vec<Value> {
    let mut values = Vec::new();
    let Some(headers) = headers.and_then(Value::as_object_mut) else { return values };
    headers.retain(|name, value| {
        if !name.trim().eq_ignore_ascii_case(wanted.as_str()) {
            return true;
        }
        match value.take() {
            Value::Array(several) if !several.is_empty() => values.extend(several),
            one => values.push(one),
        }
        false
    });
    values
}

#[cfg(test)]
mod tests {
    use crate::event::Event;
    use serde_json::json;

    #[test]
    fn no_credential_is_lost_on_the_way_to_the_service() {
        for (single, multi, expected) in [
            (json!({"Authorization": "a"}), json!({"Authorization": ["a"]}), ["a"].as_slice()),
            (json!({"Authorization": "a"}), json!({"Authorization": ["a", "a"]}), &["a", "a"]),
            (json!({"Authorization": "b"}), json!({"Authorization": ["a"]}), &["a", "b"]),
            (json!({"Authorization": "a"}), json!({"Host": ["h"]}), &["a"]),
            (json!({"Authorization": "a", "authorization": "a"}), json!(null), &["a", "a"]),
            (json!({"Authorization": "a", "Authorization ": "b"}), json!(null), &["a", "b"]),
            (json!({"Authorization": null}), json!(null), &["unreadable"]),
            (json!(null), json!({"Authorization": []}), &["unreadable"]),
            (json!(null), json!({"Authorization": ["\n", "a"]}), &["unreadable", "a"]),
        ] {
            let event = json!({"httpMethod": "GET", "path": "/", "headers": single, "multiValueHeaders": multi});
            let headers = Event::read(event.clone()).unwrap().headers;
            assert_eq!(headers.get_all("authorization").iter().collect::<Vec<_>>(), expected, "{event}");
        }
    }
}
