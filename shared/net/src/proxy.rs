//! Chooses the proxy for a URL from the environment variables that curl reads, such as `HTTPS_PROXY` and `NO_PROXY`.
//! `hyper-util` parses and matches them.

use http::Uri;
use http::uri::Authority;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use std::fmt;
use std::net::IpAddr;

/// The HTTP proxies that environment variables such as `HTTPS_PROXY` name. The default value has no proxy.
///
/// A variable in lower case wins over the one in upper case, and an empty value counts as absent. Requests to loopback
/// use the proxy too, unless `NO_PROXY` exempts them.
#[derive(Clone, Debug, Default)]
pub struct Proxies {
    /// The proxy for `http` URLs. An invalid variable is kept as an error, and fails only the requests that need it.
    http: Option<Result<Proxy, String>>,
    https: Option<Result<Proxy, String>>,
    /// The entries of `NO_PROXY`.
    exceptions: Vec<String>,
}

/// One proxy's address, with the variable that names it. `Display` and `Debug` leave its user and password out.
#[derive(Clone, Debug)]
pub(crate) struct Proxy {
    variable: String,
    pub(crate) address: Intercept,
}

impl Proxies {
    /// Reads `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY` of this process.
    pub fn from_environment() -> Self {
        Self::read(|name| std::env::var_os(name).map(|value| value.to_string_lossy().into_owned()))
    }

    /// Reads `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY` through `lookup`.
    pub fn read(lookup: impl Fn(&str) -> Option<String>) -> Self {
        let variable = |name: &str| {
            let given =
                |name: String| lookup(&name).filter(|value| !value.trim().is_empty()).map(|value| (name, value));
            given(name.to_lowercase()).or_else(|| given(name.to_owned()))
        };
        let proxy =
            |name| variable(name).or_else(|| variable("ALL_PROXY")).map(|(name, value)| Proxy::parse(name, &value));
        let (_, exceptions) = variable("NO_PROXY").unwrap_or_default();
        let exceptions = exceptions.split([',', ' ']).filter(|entry| !entry.is_empty()).map(str::to_owned).collect();
        Self { http: proxy("HTTP_PROXY"), https: proxy("HTTPS_PROXY"), exceptions }
    }

    /// Returns the same proxies for `https` URLs, and none for `http` URLs.
    #[must_use]
    pub fn only_for_https(self) -> Self {
        Self { http: None, ..self }
    }

    /// Whether a request for this URL stays on this machine: its host is a loopback address or `localhost`, and so is
    /// that of its proxy, if it has one.
    pub fn stays_local(&self, url: &Uri) -> bool {
        let is_local = |url: &Uri| url.host().is_some_and(is_loopback);
        is_local(url) && self.of(url).ok().flatten().is_none_or(|proxy| is_local(proxy.address.uri()))
    }

    /// Whether a request for this URL uses TLS, to the server or to its proxy.
    pub fn needs_tls(&self, url: &Uri) -> bool {
        is_https(url) || self.of(url).ok().flatten().is_some_and(|proxy| is_https(proxy.address.uri()))
    }

    /// Returns a description of this URL's proxy for a message, or `None` if the URL is reached directly. If the
    /// proxy's variable or the URL's port is invalid, the text says that instead.
    pub fn name_for(&self, url: &Uri) -> Option<String> {
        Some(self.of(url).transpose()?.map_or_else(str::to_owned, Proxy::to_string))
    }

    pub(crate) fn of(&self, url: &Uri) -> Result<Option<&Proxy>, &str> {
        if has_unreadable_port(url) {
            return Err("the port of the URL is not a number up to 65535");
        }

        let proxy = if is_https(url) { &self.https } else { &self.http };
        match proxy {
            Some(proxy) if !self.is_exception(url) => proxy.as_ref().map(Some).map_err(String::as_str),
            _ => Ok(None),
        }
    }

    /// Whether `NO_PROXY` exempts this URL. It adds three usual forms that the matcher of `hyper-util` lacks: `*` for
    /// addresses, `*.example.com`, and `example.com:8081`.
    fn is_exception(&self, url: &Uri) -> bool {
        if self.exceptions.iter().any(|entry| entry == "*") {
            return true;
        }
        let port = format!(":{}", port_of(url));
        let hosts = self.exceptions.iter().map(|entry| {
            let host = if entry.parse::<IpAddr>().is_ok() { entry } else { entry.strip_suffix(&port).unwrap_or(entry) };
            host.trim_start_matches('*').trim_matches(['[', ']'])
        });
        Matcher::builder().all("proxy").no(hosts.collect::<Vec<_>>().join(",")).build().intercept(url).is_none()
    }
}

impl Proxy {
    /// Parses the value of a proxy variable. The error does not repeat the value, which may have a password.
    fn parse(variable: String, value: &str) -> Result<Self, String> {
        let value = value.trim().trim_end_matches('/');
        let address = Matcher::builder().all(value).build().intercept(&Uri::from_static("http://server/"));
        // With an unescaped `/` or `@` in a password, a part of it would pass for the host.
        let after_password = value.rsplit_once('@').map(|(_, host)| host);
        let is_sound = |address: &Intercept| {
            let url = address.uri();
            let authority = url.authority().map_or("", |authority| authority.as_str());
            matches!(url.scheme_str(), Some("http" | "https" | "socks5" | "socks5h"))
                && after_password.is_none_or(|host| host.split('/').next() == Some(authority))
                && url.host().is_some_and(|host| !host.is_empty() && (url.port().is_some() || host == authority))
        };
        match address.filter(is_sound) {
            Some(address) => Ok(Self { variable, address }),
            None => Err(format!(
                "{variable} is not [SCHEME://][USER:PASSWORD@]HOST[:PORT] with the scheme http, https, socks5 or socks5h; \
                 special characters of a password must be percent-encoded"
            )),
        }
    }

    pub(crate) fn is_socks(&self) -> bool {
        is_socks(self.address.uri())
    }

    /// Returns whether the proxy gets the request itself, and not a tunnel to the server.
    pub(crate) fn forwards(&self, url: &Uri) -> bool {
        !is_https(url) && !self.is_socks()
    }
}

impl fmt::Display for Proxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the proxy {} of {}", self.address.uri().to_string().trim_end_matches('/'), self.variable)
    }
}

fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.trim_matches(['[', ']']).parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

pub(crate) fn is_https(url: &Uri) -> bool {
    url.scheme_str() == Some("https")
}

fn is_socks(url: &Uri) -> bool {
    url.scheme_str().is_some_and(|scheme| scheme.starts_with("socks"))
}

/// Whether a URL has a port that is not a valid number. `Uri` treats it as absent, so the default port would be used.
fn has_unreadable_port(url: &Uri) -> bool {
    let ends_with_host = |authority: &Authority| authority.as_str().trim_end_matches(':').ends_with(authority.host());
    url.port().is_none() && !url.authority().is_none_or(ends_with_host)
}

pub(crate) fn port_of(url: &Uri) -> u16 {
    match url.port_u16() {
        Some(port) => port,
        None if is_https(url) => 443,
        None if is_socks(url) => 1080,
        None => 80,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn proxies(variables: &[(&str, &str)]) -> Proxies {
        Proxies::read(|name| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned()))
    }

    fn chosen(variables: &[(&str, &str)], url: &str) -> Result<Option<String>, String> {
        Ok(proxies(variables).of(&url.parse().unwrap())?.map(ToString::to_string))
    }

    #[test]
    fn the_scheme_chooses_the_variable_and_lower_case_comes_first() {
        let all = [("HTTP_PROXY", "a:1"), ("http_proxy", "b:2"), ("https_proxy", ""), ("ALL_PROXY", "socks5h://c")];
        assert_eq!(chosen(&all, "http://x").unwrap().unwrap(), "the proxy http://b:2 of http_proxy");
        assert_eq!(chosen(&all, "https://x").unwrap().unwrap(), "the proxy socks5h://c of ALL_PROXY");
        assert_eq!(chosen(&all[..2], "https://x"), Ok(None));
    }

    #[test]
    fn exceptions() {
        for (list, url, is_direct) in [
            ("*", "http://10.0.0.1", true),
            ("example.com", "http://a.EXAMPLE.com", true),
            ("example.com", "http://badexample.com", false),
            (".example.com", "http://example.com", true),
            ("other, *.example.com", "http://a.example.com", true),
            ("example.com:8081", "http://example.com:8081", true),
            ("example.com:8081", "http://example.com", false),
            ("example.com:443", "https://example.com", true),
            ("10.0.0.0/8", "http://10.1.2.3", true),
            ("10.0.0.0/8", "http://11.1.2.3", false),
            ("::1", "http://[::1]:1", true),
            ("[::1]:80", "http://[::1]", true),
            ("", "http://localhost", false),
        ] {
            let proxy = chosen(&[("all_proxy", "proxy:1"), ("NO_PROXY", list)], url).unwrap();
            assert_eq!(proxy.is_none(), is_direct, "{list} for {url}");
        }
    }

    #[test]
    fn no_text_has_the_password() {
        let good = [("HTTP_PROXY", "http://ann:secret@proxy:3128/")];
        assert_eq!(chosen(&good, "http://x").unwrap().unwrap(), "the proxy http://proxy:3128 of HTTP_PROXY");
        assert!(!format!("{:?}", proxies(&good)).contains("secret"));
        for wrong in [
            "http://ann:1/secret@proxy",
            "http://ann:a@secret@proxy",
            "ann:secret",
            "ftp://ann:secret@proxy",
            "a secret",
        ] {
            let error = chosen(&[("HTTP_PROXY", wrong)], "http://x").unwrap_err();
            assert!(error.starts_with("HTTP_PROXY is not") && !error.contains("secret"), "{error}");
            assert_eq!(chosen(&[("HTTP_PROXY", wrong), ("no_proxy", "x")], "http://x"), Ok(None));
        }
    }

    #[test]
    fn a_request_for_loopback_leaves_the_machine_through_a_remote_proxy() {
        let url = Uri::from_static("http://localhost:8081");
        let stays = |proxy| proxies(&[("http_proxy", proxy)]).stays_local(&url);
        assert_eq!([stays(""), stays("127.0.0.1:3128"), stays("proxy:3128")], [true, true, false]);
    }
}
