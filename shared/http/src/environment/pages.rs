//! The variables of the pages (`docs/guides/web-ui.md`).

use super::{BOOLEAN, Variable, boolean, set};
use crate::PAGES_PATH;
use http::Uri;
use std::net::IpAddr;

pub(super) static VARIABLES: &[Variable] = &[
    Variable {
        name: "REGISTRAR_UI",
        values: BOOLEAN,
        meaning: "offer the pages for people at /ui; default true; only serve",
        set: |settings, value| set(&mut settings.http.pages.are_off, boolean(value).map(|is_on| !is_on)),
    },
    Variable {
        name: "REGISTRAR_UI_URL",
        values: "an https address that ends in /ui, or an http address on loopback",
        meaning: "public address of the pages; needed for OIDC, and behind a proxy that changes host or path; default that \
                  of each request",
        set: |settings, value| set(&mut settings.http.pages.url, pages_url(value).map(Some)),
    },
    Variable {
        name: "REGISTRAR_UI_DASHBOARD_URL",
        values: "an http or https address",
        meaning: "dashboard with verdicts and latency, to which the statistics link; default none",
        set: |settings, value| {
            let is_valid = value.parse().is_ok_and(|url: Uri| matches!(url.scheme_str(), Some("http" | "https")));
            set(&mut settings.http.pages.dashboard_url, is_valid.then(|| Some(value.to_owned())))
        },
    },
    Variable {
        name: "REGISTRAR_UI_KEY_FILE",
        values: "a file",
        meaning: "key that signs the sessions of the pages, generated if missing; default ui-signing-key in the data \
                  folder, else in memory; only serve",
        set: |settings, value| set(&mut settings.http.pages.key_file, Some(Some(value.into()))),
    },
];

/// Whether the host of an address is this machine. Only there do the pages work without TLS.
pub fn is_loopback(host: &str) -> bool {
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host.eq_ignore_ascii_case("localhost") || address.is_ok_and(|address| address.is_loopback())
}

/// With the origin as browsers write it, and without a slash at the end.
fn pages_url(value: &str) -> Option<String> {
    let url: Uri = value.parse().ok()?;
    let (path, authority) = (url.path().trim_end_matches('/'), url.authority()?);
    let is_safe = url.scheme_str()? == "https" || (url.scheme_str()? == "http" && is_loopback(authority.host()));
    let is_plain = !value.contains(['?', '#', '\\']) && !path.contains("//") && path.ends_with(PAGES_PATH);
    let origin = crate::web_pages::normalized(&format!("{}://{authority}", url.scheme_str()?))?;
    (is_safe && is_plain).then(|| origin + path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_of_the_pages_is_exact_and_safe() {
        for (value, expected) in [
            ("https://A.example:443/r/ui/", Some("https://a.example/r/ui")),
            ("http://localhost:8081/ui", Some("http://localhost:8081/ui")),
            ("http://[::1]:8081/ui", Some("http://[::1]:8081/ui")),
            ("http://a.example/ui", None),
            ("https://a.example", None),
            ("https://a.example//b/ui", None),
            ("https://u@a.example/ui", None),
            ("https://a.example/ui?a", None),
            ("/ui", None),
        ] {
            assert_eq!(pages_url(value).as_deref(), expected, "{value}");
        }
    }
}
