//! Fetches the pages of a list, and chooses a page size that fits into a response. A load balancer in front of a Lambda
//! function allows only 1 MB.

use crate::Transport;
use bytes::Bytes;
use http::header::LINK;
use http::{HeaderMap, Method, Response};
use registrar_api::{ErrorBody, ErrorCode};
use serde::de::IgnoredAny;

/// How many subjects are requested for the first page. It is few, since that page mainly shows whether the registry
/// paginates with a `Link` header.
const FIRST_LIMIT: usize = 100;
/// The largest `limit` that the client chooses for one page of a list. That is about 500 KB of ordinary subject names.
const LARGEST_LIMIT: usize = 10_000;

/// Fetches the pages of one list from a registry, and chooses a page size that fits into a response.
pub struct PageReader {
    /// Whether the caller's query has a `limit`, so that the reader must not choose another page size.
    is_fixed: bool,
    starts_short: bool,
    limit: Option<usize>,
}

impl PageReader {
    /// Creates a reader for the list at `path`. A `limit` in its query is kept for all pages.
    pub fn new(path: &str) -> Self {
        let (route, query) = path.split_once('?').unwrap_or((path, ""));
        let is_fixed = query.split('&').any(is_limit);
        Self { is_fixed, starts_short: route == "/subjects" && !is_fixed, limit: None }
    }

    /// Fetches the page of a list at `path`. If the registry refuses the page as too large, it asks again for fewer
    /// entries, unless the caller has chosen the `limit`.
    pub async fn fetch<T: Transport>(&mut self, transport: &T, path: &str) -> Result<Response<Bytes>, T::Error> {
        if std::mem::take(&mut self.starts_short) {
            let response = transport.send(&Method::GET, &with_limit(path, FIRST_LIMIT), None).await?;
            if next_query(response.headers()).is_some() {
                self.limit = Some(LARGEST_LIMIT);
                return Ok(response);
            }
            // Without cursors, one response is safer than offsets, which skip a name if another is deleted meanwhile.
            if !is_cut_or_refused(&response) {
                return Ok(response);
            }
        }
        loop {
            let page = self.limit.map_or_else(|| path.to_owned(), |limit| with_limit(path, limit));
            let response = transport.send(&Method::GET, &page, None).await?;
            if self.is_fixed || self.limit == Some(1) || !is_too_large(&response) {
                return Ok(response);
            }
            self.limit = Some(self.limit.unwrap_or(LARGEST_LIMIT) / 10);
        }
    }
}

fn is_cut_or_refused(response: &Response<Bytes>) -> bool {
    matches!(response.status().as_u16(), 400 | 404 | 422)
        || serde_json::from_slice::<Vec<IgnoredAny>>(response.body()).is_ok_and(|page| page.len() == FIRST_LIMIT)
}

fn is_too_large(response: &Response<Bytes>) -> bool {
    response.status().is_client_error()
        && serde_json::from_slice::<ErrorBody>(response.body())
            .is_ok_and(|error| error.code() == Some(ErrorCode::SchemaTooLarge))
}

fn is_limit(parameter: &str) -> bool {
    parameter.starts_with("limit=")
}

fn with_limit(path: &str, limit: usize) -> String {
    let (route, query) = path.split_once('?').unwrap_or((path, ""));
    let limit = format!("limit={limit}");
    let others = query.split('&').filter(|parameter| !parameter.is_empty() && !is_limit(parameter));
    format!("{route}?{}", others.chain([limit.as_str()]).collect::<Vec<_>>().join("&"))
}

/// Returns the query string of a list's next page from a response's `Link` header, or `None` if there is no such link.
pub fn next_query(headers: &HeaderMap) -> Option<&str> {
    headers
        .get_all(LINK)
        .iter()
        .find_map(|link| link.to_str().ok()?.strip_prefix("<?")?.strip_suffix(">; rel=\"next\""))
}
