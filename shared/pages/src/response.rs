//! Builds the web UI's HTTP responses, with their security headers.

use bytes::Bytes;
use http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION, REFERRER_POLICY, X_CONTENT_TYPE_OPTIONS,
    X_FRAME_OPTIONS,
};
use http::{HeaderName, HeaderValue, Response, StatusCode};
use maud::Markup;

/// The `Content-Security-Policy` of every page. It forbids inline scripts and styles, other origins, and framing.
const CONTENT_POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
                              connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

pub(crate) fn page(status: StatusCode, markup: Markup) -> Response<Bytes> {
    protected(status, "text/html; charset=utf-8", "no-store", markup.into_string().into())
}

/// Returns a 303 redirect to `address`, which the browser follows with a GET. `address` must be percent-encoded
/// already.
pub(crate) fn redirect(address: &impl ToString) -> Response<Bytes> {
    let mut response = page(StatusCode::SEE_OTHER, Markup::default());
    response.headers_mut().extend(HeaderValue::try_from(address.to_string()).ok().map(|value| (LOCATION, value)));
    response
}

pub(crate) fn protected(
    status: StatusCode,
    media_type: &'static str,
    caching: &'static str,
    body: Bytes,
) -> Response<Bytes> {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    for (name, value) in [
        (CONTENT_TYPE, media_type),
        (CACHE_CONTROL, caching),
        (CONTENT_SECURITY_POLICY, CONTENT_POLICY),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (X_FRAME_OPTIONS, "DENY"),
        // With `no-referrer`, browsers would send the origin of a form as `null`.
        (REFERRER_POLICY, "same-origin"),
        (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
        (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    ] {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}
