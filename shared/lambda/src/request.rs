//! Builds the HTTP request that the client sent from a Lambda event, with its path and query still percent-encoded.
//!
//! The conversion of `lambda_http` is not used, because it drops parts of an event that our checks need, and panics on
//! input that it does not expect (`docs/internals/dependencies.md#lambda_http`).

use crate::EventConfig;
use crate::event::{Error, Event, EventSource, Query};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::{ACCEPT, ACCEPT_ENCODING};
use http::{Request, StatusCode, Uri};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use registrar_http::{Mount, PAGES_PATH, ROUTES, strip_base};

/// The characters to percent-encode in the name or value of a query parameter that the gateway has decoded.
const DECODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~')
    .remove(b'!')
    .remove(b'$')
    .remove(b'\'')
    .remove(b'(')
    .remove(b')')
    .remove(b'*')
    .remove(b',')
    .remove(b';')
    .remove(b':')
    .remove(b'@');

/// The characters to percent-encode in the name or value of a query parameter that is still encoded as the client sent
/// it.
const ENCODED: &AsciiSet = &DECODED.remove(b'%').remove(b'+').remove(b'/').remove(b'?').remove(b'=');

/// The characters to percent-encode in a whole query string that is still encoded as the client sent it.
const QUERY: &AsciiSet = &ENCODED.remove(b'&');

/// The characters to percent-encode in a path that is still encoded as the client sent it.
const PATH: &AsciiSet = &QUERY.add(b'?');

/// The characters to escape in a path that `sam local` has decoded. No member of its event shows which slashes were
/// encoded.
const DECODED_PATH: &AsciiSet = &PATH.add(b'%');

/// The header by which the proxy of `infra/local/start.py` says that it has encoded the path once more, so that
/// `sam local` restores the original.
const ENCODED_TWICE: &str = "x-registrar-encoded-twice";

/// Why an event cannot become a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EventError {
    /// The event calls the body base64, and the body is not.
    NotBase64,
    /// The path and query are too long to be a URI.
    UriTooLong,
}

impl EventError {
    pub(crate) fn status(self) -> StatusCode {
        match self {
            Self::NotBase64 => StatusCode::BAD_REQUEST,
            Self::UriTooLong => StatusCode::URI_TOO_LONG,
        }
    }

    pub(crate) fn message(self) -> &'static str {
        match self {
            Self::NotBase64 => "The request body is not base64",
            Self::UriTooLong => "HTTP 414 URI Too Long",
        }
    }
}

/// Returns the event's percent-encoded path and query, without the stage and the base path. Fails if it has no path.
pub(crate) fn target(event: &Event, config: &EventConfig) -> Result<String, Error> {
    let path = raw_path(event, config)?;
    let query = raw_query(event.source, &event.query);
    Ok(if query.is_empty() { path } else { format!("{path}?{query}") })
}

/// Returns the path prefix under which the client has reached the registry, such as `/prod`, for use in links. It is
/// what precedes [`target`] in the requested path. For a REST API, only `requestContext` has that path with its stage.
pub(crate) fn mount(event: &Event, target: &str) -> Mount {
    let path = target.split('?').next().unwrap_or_default().trim_end_matches('/');
    let with_stage = if event.source == EventSource::Rest { event.context["path"].as_str() } else { None };
    let whole = with_stage.or(event.path.as_deref());
    let prefix = whole.and_then(|whole| whole.trim_end_matches('/').strip_suffix(path)).unwrap_or_default();

    // Links begin with the prefix, and a link that begins with two slashes would lead to another host.
    let is_plain = |segment: &str| !segment.is_empty() && escape(segment, DECODED) == segment;
    let is_plain = prefix.strip_prefix('/').is_some_and(|segments| segments.split('/').all(is_plain));
    Mount { prefix: if is_plain { prefix } else { "" }.to_owned(), has_api: event.source != EventSource::FunctionUrl }
}

/// Builds the HTTP request from an event, with the path and query that [`target`] has returned.
pub(crate) fn build(event: Event, target: String) -> Result<Request<Bytes>, EventError> {
    let mut request = Request::new(body(event.body, event.is_base64)?);
    *request.method_mut() = event.method;
    *request.uri_mut() = Uri::try_from(target).map_err(|_| EventError::UriTooLong)?;
    *request.headers_mut() = event.headers;

    // A REST API may decode a binary response only if `Accept` names a binary type. Go's clients ask for gzip without
    // that header, and would get the base64 text.
    if event.source == EventSource::Rest && !request.headers().contains_key(ACCEPT) {
        request.headers_mut().remove(ACCEPT_ENCODING);
    }
    Ok(request)
}

/// Returns the event's path, percent-encoded as the client sent it, without the stage and the base path. Characters
/// that a URI may not contain are escaped.
fn raw_path(event: &Event, config: &EventConfig) -> Result<String, Error> {
    let path = event.path.as_deref().ok_or_else(|| Error::not_http("it has no path"))?;
    let path = without_stage(path, event.stage.as_deref());
    let is_decoded =
        config.is_sam_local && event.source == EventSource::Rest && !event.headers.contains_key(ENCODED_TWICE);
    let escaped = if is_decoded { DECODED_PATH } else { PATH };
    let path = escape(strip_base(path, &config.base_path).unwrap_or(path), escaped);
    Ok(if path.starts_with('/') { path } else { format!("/{path}") })
}

/// Returns the path without a leading API Gateway stage, such as `/prod`. Only a custom domain whose mapping names no
/// stage leaves it in the path. A stage whose name is also the first segment of a route is not removed.
fn without_stage<'a>(path: &'a str, stage: Option<&str>) -> &'a str {
    let Some(stage) = stage.filter(|stage| !stage.is_empty() && !is_root(stage)) else { return path };
    match path.strip_prefix('/').and_then(|path| path.strip_prefix(stage)) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => rest,
        _ => path,
    }
}

fn is_root(name: &str) -> bool {
    name == "contexts"
        || PAGES_PATH.strip_prefix('/') == Some(name)
        || ROUTES.iter().any(|route| route.pattern.split('/').nth(1) == Some(name))
}

/// Returns the encoded query string. A REST API has decoded it, so it is encoded again. Other sources pass it as sent.
fn raw_query(source: EventSource, query: &Query) -> String {
    match query {
        Query::Raw(query) => escape(query, QUERY),
        Query::Parameters(parameters) if source == EventSource::Rest => join(parameters, DECODED),
        Query::Parameters(parameters) => join(parameters, ENCODED),
    }
}

fn join(parameters: &[(String, String)], escaped: &'static AsciiSet) -> String {
    let pair = |(name, value): &(String, String)| format!("{}={}", escape(name, escaped), escape(value, escaped));
    parameters.iter().map(pair).collect::<Vec<_>>().join("&")
}

fn escape(text: &str, escaped: &'static AsciiSet) -> String {
    utf8_percent_encode(text, escaped).to_string()
}

fn body(body: Option<String>, base64: bool) -> Result<Bytes, EventError> {
    let body = body.unwrap_or_default();
    if !base64 {
        return Ok(Bytes::from(body));
    }
    STANDARD.decode(body).map(Bytes::from).map_err(|_| EventError::NotBase64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn stages_are_stripped_where_they_are_in_the_path() {
        for (path, stage, expected) in [
            ("/prod/subjects", Some("prod"), "/subjects"),
            ("/prod", Some("prod"), ""),
            ("/subjects/prod", Some("prod"), "/subjects/prod"),
            ("/production/subjects", Some("prod"), "/production/subjects"),
            ("/subjects/x", Some("subjects"), "/subjects/x"),
            ("/mode", Some("mode"), "/mode"),
            ("/contexts/.c/subjects", Some("contexts"), "/contexts/.c/subjects"),
            ("/subjects", Some("$default"), "/subjects"),
            ("/subjects", None, "/subjects"),
        ] {
            assert_eq!(without_stage(path, stage), expected, "{path} in {stage:?}");
        }
    }

    #[test]
    fn links_begin_with_what_the_front_has_taken_off() {
        let config = EventConfig { base_path: "/base".to_owned(), ..EventConfig::default() };
        for (path, context, expected) in [
            ("/ui/subjects", json!({"stage": "v1", "path": "/v1/ui/subjects"}), "/v1"),
            ("/ui/", json!({"stage": "ui", "path": "/ui/ui/"}), "/ui"),
            ("/ui", json!({"stage": "v1", "path": "/ui"}), ""),
            ("/base/ui", json!({"stage": "v1", "path": "/base/ui"}), "/base"),
            ("/base/v1/ui", json!({"stage": "v2", "path": "/base/v1/ui"}), "/base"),
            ("/base/ui/api", json!({"elb": {}}), "/base"),
            ("/ui", json!({"stage": "v1", "path": "//a.example/ui"}), ""),
            ("/ui", json!({"stage": "v1", "path": "/\\a.example/ui"}), ""),
        ] {
            let event = Event::read(json!({"httpMethod": "GET", "path": path, "requestContext": context})).unwrap();
            assert_eq!(mount(&event, &target(&event, &config).unwrap()).prefix, expected, "{context}");
        }
    }

    #[test]
    fn only_a_plain_sam_local_has_its_path_encoded_again() {
        for (is_sam_local, header, expected) in
            [(true, "other", "/a%252F"), (true, ENCODED_TWICE, "/a%2F"), (false, ENCODED_TWICE, "/a%2F")]
        {
            let event = json!({"httpMethod": "GET", "path": "/a%2F", "headers": {header: "1"}, "requestContext": {"stage": "Prod"}});
            let config = EventConfig { is_sam_local, ..EventConfig::default() };
            assert_eq!(target(&Event::read(event).unwrap(), &config).unwrap(), expected);
        }
    }

    #[test]
    fn what_is_encoded_stays_and_what_may_not_stand_is_escaped() {
        for (path, expected) in [
            ("/subjects/a%2Fb%3Av%20x%2B+", "/subjects/a%2Fb%3Av%20x%2B+"),
            ("/subjects/:.ctx:s", "/subjects/:.ctx:s"),
            ("/subjects/a b?c#d", "/subjects/a%20b%3Fc%23d"),
            ("/subjects/é/../100%", "/subjects/%C3%A9/../100%"),
        ] {
            assert_eq!(escape(path, PATH), expected);
        }
    }
}
