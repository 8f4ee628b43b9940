//! Brings replies into a form that is equal in two runs of a case.

use crate::exchange::{Reply, Request};
use crate::invariants::is_random_uuid;
use crate::ordered::Ordered;

/// Headers of the transport, not of the answer.
const TRANSPORT: [&str; 4] = ["date", "connection", "transfer-encoding", "keep-alive"];

/// Routes whose body is masked only for a whole server. Their tag must be masked on both sides of a comparison.
const WITH_SERVER_STATE: [&str; 3] = ["/x/refusals", "/x/fetches", "/x/usage"];

/// A reply without times and random ids.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TranscriptLine {
    status: u16,
    headers: Vec<(String, String)>,
    body: String,
}

impl TranscriptLine {
    /// The line of one exchange.
    pub(crate) fn of(request: &Request, reply: &Reply) -> Self {
        // HTTP/1.1 adds a length where the service gives none. The length of a compressed body depends on the time in
        // it. That of the version depends on the build, since only a release build knows its commit.
        let is_length_kept =
            request.method == "HEAD" && !reply.is_compressed() && request.target != "/v1/metadata/version";
        let is_kept = |name: &str| !TRANSPORT.contains(&name) && (name != "content-length" || is_length_kept);
        let body = without_times(&reply.text());
        // A tag is a hash of the body with its times, which an answer without a body does not show.
        let tag_varies = body.is_empty()
            || body != reply.text()
            || WITH_SERVER_STATE.iter().any(|path| request.target.starts_with(path));
        let mask = |(name, value): &(String, String)| {
            let random = (name == "x-request-id" && request.request_id().is_none())
                || (name == "etag" && tag_varies)
                || name == "deprecation"
                || (name == "link" && request.target.starts_with("/x/audit"));
            (name.clone(), if random { "(random)".to_owned() } else { value.clone() })
        };
        Self {
            status: reply.status,
            headers: reply.headers.iter().filter(|(name, _)| is_kept(name)).map(mask).collect(),
            body,
        }
    }

    /// Code and message of an error with a body.
    pub(crate) fn error(&self) -> Option<(i64, String)> {
        if self.status < 400 {
            return None;
        }
        let body = Ordered::parse(self.body.as_bytes()).ok()?;
        Some((body.get("error_code")?.integer()?, body.get("message")?.text()?.to_owned()))
    }

    pub(crate) fn status(&self) -> u16 {
        self.status
    }

    pub(crate) fn content_type(&self) -> &str {
        self.headers.iter().find(|(name, _)| name == "content-type").map_or("", |(_, value)| value)
    }

    pub(crate) fn body(&self) -> &str {
        &self.body
    }

    /// Describes the differences.
    pub(crate) fn difference(&self, other: &Self) -> Option<String> {
        if self == other {
            return None;
        }
        let mut parts = Vec::new();
        if self.status != other.status {
            parts.push(format!("status {} against {}", self.status, other.status));
        }
        if self.headers != other.headers {
            parts.push(format!("headers {:?} against {:?}", self.headers, other.headers));
        }
        if self.body != other.body {
            parts.push(format!("body {} against {}", self.body, other.body));
        }
        Some(parts.join("; "))
    }
}

/// Replaces each time with 0, each random guid, id and key, and the commit, which another build may not have.
pub(crate) fn without_times(text: &str) -> String {
    let times = ["ts", "asOf", "createTs", "updateTs", "time", "created", "expires", "since"];
    let timeless = times.into_iter().fold(without_key_uses(text), |text, name| masked_time(&text, name));
    let timeless = masked(&without_server_state(&timeless), "\"time\":\"", |rest| {
        (&rest[rest.find('"').unwrap_or(rest.len())..], "1970-01-01T00:00:00Z")
    });
    // The cursor of the feed is its position and a random mark.
    let timeless = masked(&timeless, "\"cursor\":\"", |rest| match rest.split_once('-') {
        Some((position, mark)) if position.parse::<u64>().is_ok() => {
            (mark.trim_start_matches(|letter: char| letter.is_ascii_hexdigit()), "(cursor)")
        }
        _ => (rest, ""),
    });
    let ids = ["\"id\":\"", "\"keyId\":\"", "\"eventId\":\"", "\"detail\":\"", "\"key\":\"rk_"];
    let steady = ids.into_iter().fold(timeless, |text, start| masked_id(&text, start));
    masked(&masked_guids(&masked_deks(&steady)), "\"commitId\":\"", |rest| {
        (&rest[rest.find('"').unwrap_or(rest.len())..], "(commit)")
    })
}

/// Leaves out what only a whole server knows: how far an exporter has come, since when fetches are recorded, and whether it is alone.
fn without_server_state(text: &str) -> String {
    let text = text.replace(",\"since\":0,\"versions\"", ",\"versions\"");
    let text = text.replace(",\"since\":0,\"uses\"", ",\"uses\"");
    let text = text.replace(",\"alone\":true,", ",");
    let Some((state, rest)) = text.split_once("\"PAUSED\",\"offset\"") else { return text };
    let end = rest.find(",\"warning\":").map_or("}", |at| &rest[at..]);
    format!("{state}\"PAUSED\",\"offset\":0,\"ts\":0{end}")
}

/// Replaces the day of each key's last use with 0.
pub(crate) fn without_key_uses(text: &str) -> String {
    masked_time(text, "lastUsed")
}

fn masked_time(text: &str, member: &str) -> String {
    masked(text, &format!("\"{member}\":"), |rest| {
        let after = rest.trim_start_matches(|letter: char| letter.is_ascii_digit());
        (after, if after.len() < rest.len() { "0" } else { "" })
    })
}

/// Keys, their ids and the ids of events have at least 16 hexadecimal digits.
fn masked_id(text: &str, start: &str) -> String {
    masked(text, start, |rest| {
        let after = rest.trim_start_matches(|letter: char| letter.is_ascii_hexdigit() || letter == '_');
        if rest.len() - after.len() >= 16 { (after, "(random)") } else { (rest, "") }
    })
}

/// A DEK that the server has made or wrapped is random, and has at least 18 bytes.
fn masked_deks(text: &str) -> String {
    masked(text, "eyMaterial\":\"", |rest| match rest.find('"') {
        Some(end) if end >= 24 => (&rest[end..], "(random)"),
        _ => (rest, ""),
    })
}

/// Replaces what follows each `name` as `cut` says.
fn masked<'a>(text: &'a str, name: &str, cut: impl Fn(&'a str) -> (&'a str, &'static str)) -> String {
    let mut parts = text.split(name);
    let mut masked = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (rest, instead) = cut(part);
        masked.extend([name, instead, rest]);
    }
    masked
}

/// The guid of a schema is kept: it is the same everywhere.
fn masked_guids(text: &str) -> String {
    masked(text, "\"guid\":\"", |rest| match rest.split_at_checked(36) {
        Some((guid, rest)) if is_random_uuid(guid) => (rest, "(random)"),
        _ => (rest, ""),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_masked() {
        assert_eq!(without_times(r#"[{"ts":17,"a":1},{"ts":2}]"#), r#"[{"ts":0,"a":1},{"ts":0}]"#);
        assert_eq!(without_times(r#"{"createTs":17,"updateTs":18}"#), r#"{"createTs":0,"updateTs":0}"#);
        let random = r#"{"guid":"1b4e28ba-2fa1-41d2-a83f-0016d3cca427","a":1}"#;
        assert_eq!(without_times(random), r#"{"guid":"(random)","a":1}"#);
        let of_content = r#"{"guid":"095d71cf-1255-6b9d-5e33-0ad575b3df5d"}"#;
        assert_eq!(without_times(of_content), of_content);
        assert_eq!(without_times(r#"{"commitId":"0a1b"}"#), r#"{"commitId":"(commit)"}"#);
        assert_eq!(without_times(r#"{"keyId":"0123456789abcdef","id":"abc"}"#), r#"{"keyId":"(random)","id":"abc"}"#);
        assert_eq!(without_times("ts"), "ts");
        assert_eq!(without_times(r#"{"ts": {"ts":true}}"#), r#"{"ts": {"ts":true}}"#);
    }
}
