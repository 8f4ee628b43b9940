//! `Reply`, the status and body of a response, and its conversion into an HTTP response with the common headers.

use super::cors::AllowedOrigins;
use super::error_response::ErrorResponse;
use super::old_clients::{self, OldForm};
use super::response_headers::{ResponseHeaders, add};
use super::state_headers::StateHeaders;
use super::{caching, cors, encoding, media_type, path, request_id};
use crate::ResponseLimit;
use bytes::Bytes;
use http::header::{
    ALLOW, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, LINK, VARY, WWW_AUTHENTICATE,
};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Method, Response, StatusCode};
use registrar_api::ErrorBody;
use registrar_metrics::{Label, Metric};
use registrar_registry::SettingStamp;
use registrar_store::Fetch;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, SystemTime};

/// A response extension that tells the server to wait this long before it sends the response, to slow down a client
/// that guesses credentials. The service does not wait itself, since that would keep another request from running.
#[derive(Clone, Copy, Debug)]
pub struct Delay(pub Duration);

/// The options that decide about the headers and the encoding of every response.
pub(crate) trait ReplyOptions {
    fn response_headers(&self) -> &ResponseHeaders;
    fn allowed_origins(&self) -> &AllowedOrigins;
    fn gzip(&self) -> bool;
    /// Whether the registry runs without authentication.
    fn is_open(&self) -> bool;
}

#[derive(Clone)]
pub(crate) struct Reply {
    status: StatusCode,
    media_type: &'static str,
    rare: Option<Box<RareParts>>,
    fetch: Option<Fetch>,
    /// How the body is reduced if the request is from one of Confluent's old Java clients. It is `None` if the settings
    /// do not ask for that, or if this type of response needs no change.
    old_form: Option<OldForm>,
    /// The `max-age` of the header `Cache-Control`, in seconds; 0 for none.
    max_age: u32,
    /// Whether the response gets `Cache-Control: no-store`.
    is_no_store: bool,
    /// Whether the body may contain key material, such as a DEK in plaintext, so that the response gets no `ETag`.
    is_secret: bool,
    body: Bytes,
    /// The gzip copy of a cached reply's body, which is made when a client first accepts gzip. It is `None` if the
    /// reply is not cached, or is too short to compress.
    compressed: Option<Arc<OnceLock<Option<Bytes>>>>,
}

/// The parts of a reply that are seldom set. They are boxed apart, so that they usually take no memory in the response
/// cache.
#[derive(Clone, Default)]
struct RareParts {
    allow: Option<String>,
    link: Option<String>,
    state: Option<StateHeaders>,
    stamp: Option<SettingStamp>,
    warning: Option<Box<str>>,
    /// The header `Age` of a cached response that is sent during an outage of the table: the seconds since the response
    /// was last known to be current.
    age: Option<u64>,
    delay: Option<Delay>,
    /// Why the claims of a correctly signed bearer token are refused. The client gets it in `WWW-Authenticate`.
    token_error: Option<&'static str>,
}

impl RareParts {
    /// Writes the headers `Allow`, `Link`, `Warning`, `Deprecation` and `Age`, each if the reply has it.
    #[inline]
    fn move_into_headers(&mut self, headers: &mut HeaderMap) {
        if let Some(Ok(allow)) = self.allow.take().map(HeaderValue::try_from) {
            headers.insert(ALLOW, allow);
        }
        if let Some(Ok(link)) = self.link.take().map(HeaderValue::try_from) {
            add(headers, LINK, link);
        }
        if let Some(Ok(warning)) = self.warning.as_deref().map(HeaderValue::from_str) {
            add(headers, http::header::WARNING, warning);
        }
        if let Some(state) = self.state {
            state.write(headers);
        }
        if let Some(age) = self.age {
            headers.insert(http::header::AGE, HeaderValue::from(age));
        }
    }
}

/// Returns the `WWW-Authenticate` header of a 401 response, with the reason if a token's claims were refused (RFC 6750
/// §3).
fn challenge(token_error: Option<&str>) -> HeaderValue {
    const SCHEMES: &str = r#"Basic realm="registrar", Bearer realm="registrar""#;
    let described =
        token_error.map(|cause| format!(r#"{SCHEMES}, error="invalid_token", error_description="{cause}""#));
    described.and_then(|text| text.try_into().ok()).unwrap_or(HeaderValue::from_static(SCHEMES))
}

impl Reply {
    /// Returns a reply with status 200 and this body.
    pub(crate) fn ok(media_type: &'static str, body: Bytes) -> Self {
        Self::success(StatusCode::OK, media_type, body)
    }

    /// Returns a reply with this status and body, and without any optional header.
    pub(crate) fn success(status: StatusCode, media_type: &'static str, body: Bytes) -> Self {
        Self {
            status,
            media_type,
            rare: None,
            fetch: None,
            old_form: None,
            max_age: 0,
            is_no_store: false,
            is_secret: false,
            body,
            compressed: None,
        }
    }

    /// Returns the empty reply to an OPTIONS request, with `allow` as its header `Allow`.
    pub(crate) fn options(parts: &Parts, allow: String) -> Self {
        Self::ok(negotiated(&parts.headers), Bytes::new()).allow(allow)
    }

    /// Returns the empty reply to a CORS preflight request. The CORS headers are added when the response is built.
    pub(crate) fn preflight(parts: &Parts) -> Self {
        Self::ok(negotiated(&parts.headers), Bytes::new())
    }

    /// Builds an error reply. The error's `detail`, which the client must not see, goes to the log.
    pub(crate) fn error(parts: &Parts, refusal: ErrorResponse) -> Self {
        if let Some(detail) = &refusal.detail {
            let request_id = request_id::of(&parts.headers);
            let request_id = String::from_utf8_lossy(request_id.as_bytes());
            let path = path::for_log(parts);
            tracing::error!(%request_id, method = %parts.method, path, response = refusal.message, detail, "failed");
        }
        let (status, body) = refusal.into_parts();
        Self::of_body(parts, status, &body)
    }

    /// Returns an error reply whose `error_code` is the HTTP status, rather than an
    /// [`ErrorCode`](registrar_api::ErrorCode).
    pub(crate) fn plain_error(parts: &Parts, status: StatusCode, message: &str) -> Self {
        Self::of_body(parts, status, &ErrorBody { error_code: status.as_u16(), message: message.to_owned() })
    }

    fn of_body(parts: &Parts, status: StatusCode, body: &ErrorBody) -> Self {
        Metric::Errors.count(&[Label::Status(body.error_code)]);
        // A number and a string always serialise.
        let body = serde_json::to_vec(body).unwrap_or_default();
        Self::success(status, negotiated(&parts.headers), body.into())
    }

    /// The length of the body in bytes.
    pub(crate) fn len(&self) -> usize {
        self.body.len()
    }

    /// Copies the reply for the response cache. Returns `None` if it links to a next page, because the link's cursor
    /// may be valid for one caller only.
    pub(crate) fn for_cache(&self) -> Option<Self> {
        let compressed = (self.body.len() >= encoding::MIN_BYTES).then(Arc::default);
        let has_link = self.rare.as_ref().is_some_and(|rare| rare.link.is_some());
        // The buffer of the body may be much larger than the body.
        (!has_link).then(|| Self { body: Bytes::copy_from_slice(&self.body), compressed, ..self.clone() })
    }

    /// Returns the heap bytes that a cached reply takes, including the compressed copy of its body if it has one.
    pub(crate) fn memory(&self) -> usize {
        let rare =
            self.rare.as_ref().map_or(0, |rare| size_of::<RareParts>() + rare.warning.as_deref().map_or(0, str::len));
        let copy = self.compressed.as_ref().and_then(|copy| copy.get()?.as_ref());
        rare + self.body.len() + copy.map_or(0, Bytes::len)
    }

    /// Stores a gzip copy of the body in a cached reply, if the reply has none yet and the response to this request is
    /// to be compressed. Returns whether it has tried to make the copy, so that [`Reply::memory`] may have grown.
    #[inline]
    pub(crate) fn keep_compressed(&self, parts: &Parts, options: &impl ReplyOptions) -> bool {
        let Some(copy) = self.compressed.as_deref() else { return false };
        if copy.get().is_some() || !options.gzip() || !encoding::accepts_gzip(&parts.headers) {
            return false;
        }
        // The encoder's buffer may be much larger than its result.
        copy.get_or_init(|| encoding::gzip(&self.body).map(|compressed| Bytes::copy_from_slice(&compressed)));
        true
    }

    fn with_rare<T>(mut self, value: Option<T>, part: fn(&mut RareParts) -> &mut Option<T>) -> Self {
        if value.is_some() || self.rare.is_some() {
            *part(self.rare.get_or_insert_default()) = value;
        }
        self
    }

    pub(crate) fn allow(self, methods: String) -> Self {
        self.with_rare(Some(methods), |rare| &mut rare.allow)
    }

    pub(crate) fn link(self, link: Option<String>) -> Self {
        self.with_rare(link, |rare| &mut rare.link)
    }

    pub(crate) fn state(self, state: Option<StateHeaders>) -> Self {
        self.with_rare(state, |rare| &mut rare.state)
    }

    pub(crate) fn stamp(self, stamp: Option<SettingStamp>) -> Self {
        self.with_rare(stamp, |rare| &mut rare.stamp)
    }

    pub(crate) fn warning(self, warning: Option<Box<str>>) -> Self {
        self.with_rare(warning, |rare| &mut rare.warning)
    }

    pub(crate) fn fetched(self, fetch: Option<Fetch>) -> Self {
        Self { fetch, ..self }
    }

    pub(crate) fn old_form(self, old_form: Option<OldForm>) -> Self {
        Self { old_form, ..self }
    }

    pub(crate) fn fetch(&self) -> Option<&Fetch> {
        self.fetch.as_ref()
    }

    pub(crate) fn max_age(self, seconds: u32) -> Self {
        Self { max_age: seconds, ..self }
    }

    pub(crate) fn age(self, seconds: u64) -> Self {
        self.with_rare(Some(seconds), |rare| &mut rare.age)
    }

    pub(crate) fn no_store(self, is_no_store: bool) -> Self {
        Self { is_no_store, ..self }
    }

    pub(crate) fn secret(self, is_secret: bool) -> Self {
        Self { is_secret, ..self }
    }

    pub(crate) fn delay(self, delay: Option<Delay>) -> Self {
        self.with_rare(delay, |rare| &mut rare.delay)
    }

    pub(crate) fn token_error(self, cause: Option<&'static str>) -> Self {
        self.with_rare(cause, |rare| &mut rare.token_error)
    }

    pub(crate) fn media_type(self, media_type: &'static str) -> Self {
        Self { media_type, ..self }
    }

    /// Converts the reply into the HTTP response that is sent, within the [`ResponseLimit`] of the request if it has
    /// one.
    pub(crate) fn finish(self, parts: &Parts, options: &impl ReplyOptions) -> Response<Bytes> {
        let response = match parts.extensions.get::<ResponseLimit>() {
            Some(limit) => limit.response(&self, parts, options),
            None => self.response(parts, options),
        };
        tracing::debug!(method = %parts.method, path = path::for_log(parts), status = response.status().as_u16(), "answered");
        response
    }

    /// Builds the HTTP response: it adds the headers, compresses the body if the client accepts that, and drops the
    /// body for 304 and HEAD. The operator's headers come first, so that they replace none of the server's own.
    pub(crate) fn response(mut self, parts: &Parts, options: &impl ReplyOptions) -> Response<Bytes> {
        let mut rare = self.rare.take().map_or_else(RareParts::default, |rare| *rare);
        let mut headers = HeaderMap::with_capacity(6);
        options.response_headers().write(&mut headers, SystemTime::now());
        if self.status != StatusCode::NO_CONTENT {
            headers.insert(CONTENT_TYPE, HeaderValue::from_static(self.media_type));
        }
        headers.insert(request_id::NAME, request_id::of(&parts.headers));
        rare.move_into_headers(&mut headers);
        self.write_status_headers(rare.token_error, options, &mut headers);

        self.reduce_body_for_old_client(parts, &mut headers);
        options.allowed_origins().write(parts, &mut headers);

        let is_cacheable =
            !self.is_secret && self.status == StatusCode::OK && matches!(parts.method, Method::GET | Method::HEAD);
        if options.gzip() && self.body.len() >= encoding::MIN_BYTES {
            self.compress_body(parts, is_cacheable, &mut headers);
        }

        // The `ETag` describes the bytes that are sent, so it is computed after the compression.
        let mut body = self.body;
        if is_cacheable {
            let seed = rare.state.map(StateHeaders::seed);
            caching::describe(&parts.headers, &body, seed, self.max_age, options.is_open(), &mut headers);
            if let Some(stamp) = rare.stamp {
                caching::add_stamp(&mut headers, stamp);
                cors::expose_tag(&mut headers);
            }
        }

        if is_cacheable && caching::matches_if_none_match(&parts.headers, &headers) {
            self.status = StatusCode::NOT_MODIFIED;
            body = Bytes::new();
            headers.remove(CONTENT_TYPE);
            headers.remove(CONTENT_ENCODING);
        } else if parts.method == Method::HEAD {
            headers.insert(CONTENT_LENGTH, HeaderValue::from(body.len()));
            body = Bytes::new();
        }

        let mut response = Response::new(body);
        *response.status_mut() = self.status;
        *response.headers_mut() = headers;
        if let Some(delay) = rare.delay {
            response.extensions_mut().insert(delay);
        }
        response
    }

    /// Writes `Retry-After`, `WWW-Authenticate` and `Cache-Control: no-store` where the reply needs them.
    #[inline]
    fn write_status_headers(&self, token_error: Option<&str>, options: &impl ReplyOptions, headers: &mut HeaderMap) {
        if self.status == StatusCode::SERVICE_UNAVAILABLE {
            headers.insert(http::header::RETRY_AFTER, HeaderValue::from_static("1"));
        }
        if self.status == StatusCode::UNAUTHORIZED {
            headers.insert(WWW_AUTHENTICATE, challenge(token_error));
        }
        // An HTTP cache may store a 404 by default. If authentication is required, another caller may get another
        // response.
        if self.is_no_store || (self.status == StatusCode::NOT_FOUND && !options.is_open()) {
            headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        }
    }

    /// Removes from the body the JSON members that Confluent's old Java clients do not know, if the reply is marked for
    /// that and the request may be from such a client.
    #[inline]
    fn reduce_body_for_old_client(&mut self, parts: &Parts, headers: &mut HeaderMap) {
        let Some(form) = self.old_form else { return };
        add(headers, VARY, old_clients::VARIES_BY);
        if old_clients::may_be_old(&parts.headers)
            && let Some(reduced) = form.reduce(&self.body)
        {
            self.body = reduced;
            // The cached compression no longer fits the body.
            self.compressed = None;
        }
    }

    /// Compresses the body if the client accepts gzip.
    #[inline]
    fn compress_body(&mut self, parts: &Parts, is_cacheable: bool, headers: &mut HeaderMap) {
        if !is_cacheable {
            add(headers, VARY, HeaderValue::from_static("accept-encoding"));
        }
        if encoding::accepts_gzip(&parts.headers)
            && let Some(compressed) = gzip_once(&self.body, self.compressed.as_deref())
        {
            headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
            self.body = compressed;
        }
    }
}

/// Returns the media type of a response that is sent whatever `Accept` says, such as an error. If the client accepts
/// none of the offered types, it is the preferred one.
fn negotiated(headers: &HeaderMap) -> &'static str {
    media_type::negotiate(headers).unwrap_or(media_type::PREFERRED)
}

/// Returns the compressed `copy` of a cached reply's body if that has been made, and otherwise compresses the body.
fn gzip_once(body: &Bytes, copy: Option<&OnceLock<Option<Bytes>>>) -> Option<Bytes> {
    copy.and_then(OnceLock::get).cloned().unwrap_or_else(|| encoding::gzip(body))
}
