//! The settings of the web UI (`docs/guides/web-ui.md`).

use crate::{PAGES_PATH, PageOptions};
use http::Uri;
use registrar_settings::{SettingError, Values, declared};
use std::net::IpAddr;

pub(super) fn read(values: &Values) -> Result<PageOptions, SettingError> {
    let web_address = |text: &str| {
        let is_valid = text.parse().is_ok_and(|url: Uri| matches!(url.scheme_str(), Some("http" | "https")));
        is_valid.then(|| text.to_owned()).ok_or(None)
    };
    Ok(PageOptions {
        url: values.parse(&declared::REGISTRAR_UI_URL, |text| pages_url(text).ok_or(None))?,
        dashboard_url: values.parse(&declared::REGISTRAR_UI_DASHBOARD_URL, web_address)?,
        served: None,
    })
}

/// Whether the host of a URL is `localhost` or a loopback address. Only there does the web UI work without TLS.
pub fn is_loopback(host: &str) -> bool {
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host.eq_ignore_ascii_case("localhost") || address.is_ok_and(|address| address.is_loopback())
}

/// Validates the public URL of the web UI, which must end in `/ui` and use HTTPS, or HTTP on loopback. Returns it with
/// the origin as browsers write it, and without a slash at the end.
fn pages_url(value: &str) -> Option<String> {
    let url: Uri = value.parse().ok()?;
    let path = url.path().trim_end_matches('/');
    let authority = url.authority()?;
    let is_safe = url.scheme_str()? == "https" || (url.scheme_str()? == "http" && is_loopback(authority.host()));
    let is_plain = !value.contains(['?', '#', '\\']) && !path.contains("//") && path.ends_with(PAGES_PATH);
    let origin = crate::protocol::cors::normalized(&format!("{}://{authority}", url.scheme_str()?))?;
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
