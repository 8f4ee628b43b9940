//! Completes a web UI page for sending: common headers, `ETag`, compression and the size limit.

use super::UiRequest;
use crate::ResponseLimit;
use crate::protocol::response_headers::add;
use crate::protocol::{caching, encoding, request_id};
use bytes::Bytes;
use http::header::{CONTENT_ENCODING, CONTENT_LENGTH, ETAG, VARY};
use http::{HeaderMap, HeaderValue, Method, Response, StatusCode};
use std::time::SystemTime;

/// Completes a web UI page for sending. If it exceeds the request's [`ResponseLimit`], an error page is sent instead.
pub(crate) fn finish(ui_request: &UiRequest<'_>, page: Response<Bytes>) -> Response<Bytes> {
    let response = with_headers(ui_request, page);
    match ui_request.request().extensions.get::<ResponseLimit>() {
        Some(&ResponseLimit(limit)) if ResponseLimit::length(&response) > limit => {
            let message = format!("This page is longer than the {limit} bytes that Lambda can send here. Use the API.");
            with_headers(
                ui_request,
                ui_request.served.pages.refusal(ui_request, StatusCode::UNPROCESSABLE_ENTITY, &message),
            )
        }
        _ => response,
    }
}

/// Completes the response of a web UI page: it adds the common headers and an `ETag`, compresses the body, and drops it
/// for 304 and HEAD. The operator's headers come first, so that they replace none of those that protect a page.
fn with_headers(ui_request: &UiRequest<'_>, page: Response<Bytes>) -> Response<Bytes> {
    let request = ui_request.request();
    let options = ui_request.options();
    let (mut head, mut body) = page.into_parts();

    let mut headers = HeaderMap::new();
    options.response_headers.write(&mut headers, SystemTime::now());
    headers.extend(head.headers);
    headers.insert(request_id::NAME, request_id::of(&request.headers));

    if options.gzip && body.len() >= encoding::MIN_BYTES {
        add(&mut headers, VARY, HeaderValue::from_static("accept-encoding"));
        if encoding::accepts_gzip(&request.headers)
            && let Some(compressed) = encoding::gzip(&body)
        {
            headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
            body = compressed;
        }
    }

    if head.status == StatusCode::OK && matches!(request.method, Method::GET | Method::HEAD) {
        headers.extend(caching::tag(&body, None).map(|tag| (ETAG, tag)));
    }
    if caching::matches_if_none_match(&request.headers, &headers) {
        head.status = StatusCode::NOT_MODIFIED;
        body = Bytes::new();
        headers.remove(CONTENT_ENCODING);
    } else if request.method == Method::HEAD {
        headers.insert(CONTENT_LENGTH, HeaderValue::from(body.len()));
        body = Bytes::new();
    }

    head.headers = headers;
    Response::from_parts(head, body)
}
