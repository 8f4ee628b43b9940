//! Requests that a browser sends for a web page: which pages may write, and which may read the responses (CORS).
//!
//! A browser names the page's origin in `Origin`, and how the page is related to the server in `Sec-Fetch-Site`. A page
//! cannot change either. Other clients send neither, so nothing here concerns them.

use super::request_error::RequestError;
use super::response_headers::add;
use super::state_headers::DEPRECATION;
use http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_HEADERS,
    ACCESS_CONTROL_REQUEST_METHOD, HOST, LINK, ORIGIN, VARY,
};
use http::request::Parts;
use http::uri::Authority;
use http::{HeaderMap, HeaderName, HeaderValue, Method};
use std::net::IpAddr;

const SEC_FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");
const METHODS: HeaderValue = HeaderValue::from_static("DELETE, GET, HEAD, OPTIONS, POST, PUT");
/// How many seconds a browser may remember the response to a preflight request, as with Confluent's server.
const MAX_AGE: HeaderValue = HeaderValue::from_static("1800");

/// The origins, besides the registry's own, whose web pages may call the registry from a browser (CORS).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum AllowedOrigins {
    /// No web page of another origin may write to the registry or read its responses.
    #[default]
    None,
    /// Only these origins are allowed. They are in lower case and without a default port, as browsers send them.
    Only(Vec<String>),
    /// Web pages of every origin may call the registry.
    All,
}

/// Which web pages count as the server's own, provided that the browser takes them for that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OwnPages {
    /// The pages of any host name.
    AnyHost,
    /// Over plain HTTP, only those of `localhost` and of IP addresses. The owner of any other name can let it resolve to
    /// loopback (DNS rebinding), and so reach a server whose only protection is its address.
    LocalHosts,
}

impl AllowedOrigins {
    /// Parses `*`, or a comma-separated list of origins. The error names the first origin that is invalid.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        if text == "*" {
            return Ok(Self::All);
        }
        let valid = |text: &str| normalized(text).ok_or_else(|| format!("{text:?} is not an origin"));
        text.split(',').map(|text| valid(text.trim())).collect::<Result<_, _>>().map(Self::Only)
    }

    /// Refuses a request from a web page whose origin is neither this server's nor an allowed one. GET, HEAD and
    /// OPTIONS always pass, since they only read.
    pub(crate) fn check(&self, parts: &Parts, own_pages: OwnPages) -> Result<(), RequestError> {
        let only_reads = matches!(parts.method, Method::GET | Method::HEAD | Method::OPTIONS);
        let is_own_page =
            || is_own(&parts.headers) && (own_pages == OwnPages::AnyHost || !has_dns_name(&parts.headers));
        if only_reads || self.allow(&parts.headers) || is_own_page() {
            return Ok(());
        }
        // A page that hides its origin has the origin `null`.
        Err(RequestError::OtherOrigin(origin(&parts.headers).unwrap_or("null").to_owned()))
    }

    /// Whether the request is a CORS preflight request from an allowed origin.
    pub(crate) fn is_preflight(&self, parts: &Parts) -> bool {
        let asks = parts.headers.contains_key(ORIGIN) && parts.headers.contains_key(ACCESS_CONTROL_REQUEST_METHOD);
        parts.method == Method::OPTIONS && asks && self.allow(&parts.headers)
    }

    /// Writes the CORS headers that let a web page of an allowed origin read the response.
    pub(crate) fn write(&self, parts: &Parts, headers: &mut HeaderMap) {
        if let Self::Only(_) = self {
            add(headers, VARY, HeaderValue::from_static("origin"));
        }

        let Some(origin) = parts.headers.get(ORIGIN) else { return };
        if !self.allow(&parts.headers) {
            return;
        }

        let readers = if *self == Self::All { HeaderValue::from_static("*") } else { origin.clone() };
        headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, readers);
        if headers.contains_key(LINK) {
            add(headers, ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("link"));
        }
        if headers.contains_key(DEPRECATION) {
            add(headers, ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("deprecation, warning"));
        }

        if self.is_preflight(parts) {
            headers.insert(ACCESS_CONTROL_ALLOW_METHODS, METHODS);
            headers.insert(ACCESS_CONTROL_MAX_AGE, MAX_AGE);
            if let Some(names) = parts.headers.get(ACCESS_CONTROL_REQUEST_HEADERS) {
                headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, names.clone());
            }
        }
    }

    fn allow(&self, headers: &HeaderMap) -> bool {
        match self {
            Self::None => false,
            Self::Only(origins) => origin(headers).is_some_and(|origin| origins.iter().any(|known| known == origin)),
            Self::All => true,
        }
    }
}

/// Adds `ETag` to `Access-Control-Expose-Headers` if the response allows a web page's origin. The page needs the tag
/// for `If-Match`.
pub(crate) fn expose_tag(headers: &mut HeaderMap) {
    if headers.contains_key(ACCESS_CONTROL_ALLOW_ORIGIN) {
        add(headers, ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("etag"));
    }
}

fn origin(headers: &HeaderMap) -> Option<&str> {
    headers.get(ORIGIN)?.to_str().ok()
}

/// Whether the request comes from a plain HTTP page whose host is neither `localhost` nor an IP address.
fn has_dns_name(headers: &HeaderMap) -> bool {
    let Some(page) = origin(headers).and_then(normalized) else { return false };
    let Some(authority) = page.strip_prefix("http://") else { return false };
    let is_local = |host: &str| host == "localhost" || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    !authority.parse::<Authority>().is_ok_and(|authority| is_local(authority.host()))
}

/// Whether the request comes from a page of this server, or from no page at all. The header `Sec-Fetch-Site` decides if
/// it is present, because it stays correct behind a proxy that changes `Host`. Browsers leave it out for plain HTTP to
/// other machines, and then `Origin` is compared with `Host`.
fn is_own(headers: &HeaderMap) -> bool {
    if let Some(site) = headers.get(SEC_FETCH_SITE) {
        return matches!(site.as_bytes(), b"same-origin" | b"none");
    }
    if !headers.contains_key(ORIGIN) {
        return true;
    }
    // The scheme is taken from the page, because a proxy may have ended TLS.
    let host = headers.get(HOST).and_then(|host| host.to_str().ok());
    let server = |(scheme, _): (&str, &str)| normalized(&format!("{scheme}://{}", host?));
    let page = origin(headers);
    page.and_then(|page| page.split_once("://")).and_then(server).is_some_and(|server| Some(&*server) == page)
}

/// Normalizes an origin as browsers write it: in lower case, and without the default port of its scheme. Returns `None`
/// if the text is not an origin, for example if it has a path.
pub(crate) fn normalized(text: &str) -> Option<String> {
    let text = text.to_ascii_lowercase();
    let (scheme, host) = text.split_once("://")?;
    let is_plain = |byte: u8| byte.is_ascii_graphic() && !b"/?#@*,".contains(&byte);
    if scheme.is_empty() || host.is_empty() || !text.replacen("://", "", 1).bytes().all(is_plain) {
        return None;
    }
    let port = match scheme {
        "http" => ":80",
        "https" => ":443",
        _ => "",
    };
    Some(format!("{scheme}://{}", host.strip_suffix(port).unwrap_or(host)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::Request;

    fn post(headers: &[(&str, &str)]) -> Parts {
        let build = |request: http::request::Builder, (name, value): &(&str, &str)| request.header(*name, *value);
        headers.iter().fold(Request::post("/"), build).body(()).unwrap().into_parts().0
    }

    #[test]
    fn settings_are_exact_origins() {
        let only = |origins: &[&str]| Ok(AllowedOrigins::Only(origins.iter().map(ToString::to_string).collect()));
        for (text, expected) in [
            ("*", Ok(AllowedOrigins::All)),
            ("https://a.example", only(&["https://a.example"])),
            ("https://A.example:443, http://localhost:3000", only(&["https://a.example", "http://localhost:3000"])),
            ("chrome-extension://abc", only(&["chrome-extension://abc"])),
            ("https://a.example/", Err("\"https://a.example/\" is not an origin".to_owned())),
            ("https://*.example", Err("\"https://*.example\" is not an origin".to_owned())),
            ("https://a.example,*", Err("\"*\" is not an origin".to_owned())),
            ("https://a.example,", Err("\"\" is not an origin".to_owned())),
            ("null", Err("\"null\" is not an origin".to_owned())),
            ("a.example", Err("\"a.example\" is not an origin".to_owned())),
        ] {
            assert_eq!(AllowedOrigins::parse(text), expected, "{text}");
        }
    }

    #[test]
    fn pages_of_other_origins_may_not_write() {
        const OWN: (&str, &str) = ("host", "a.example:8081");
        for (headers, is_allowed) in [
            (vec![], true),
            (vec![OWN], true),
            (vec![OWN, ("origin", "http://a.example:8081")], true),
            (vec![OWN, ("origin", "https://a.example:8081")], true),
            (vec![("host", "a.example"), ("origin", "https://a.example")], true),
            (vec![("host", "A.example:443"), ("origin", "https://a.example")], true),
            (vec![("host", "a.example:443"), ("origin", "http://a.example")], false),
            (vec![OWN, ("origin", "http://a.example")], false),
            (vec![OWN, ("origin", "http://b.example:8081")], false),
            (vec![OWN, ("origin", "null")], false),
            (vec![("origin", "http://a.example:8081")], false),
            (vec![OWN, ("sec-fetch-site", "none")], true),
            (vec![OWN, ("sec-fetch-site", "same-origin"), ("origin", "https://proxy.example")], true),
            (vec![OWN, ("sec-fetch-site", "same-site")], false),
            (vec![OWN, ("sec-fetch-site", "cross-site")], false),
            (vec![OWN, ("sec-fetch-site", "cross-site"), ("origin", "http://a.example:8081")], false),
        ] {
            assert_eq!(
                AllowedOrigins::None.check(&post(&headers), OwnPages::AnyHost).is_ok(),
                is_allowed,
                "{headers:?}"
            );
            assert!(AllowedOrigins::All.check(&post(&headers), OwnPages::AnyHost).is_ok(), "{headers:?}");
        }
        let only = AllowedOrigins::parse("https://b.example").unwrap();
        let from = |origin| post(&[OWN, ("sec-fetch-site", "cross-site"), ("origin", origin)]);
        assert!(only.check(&from("https://b.example"), OwnPages::AnyHost).is_ok());
        assert!(only.check(&from("http://b.example"), OwnPages::AnyHost).is_err());
    }
}
