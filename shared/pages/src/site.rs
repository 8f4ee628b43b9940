//! Determines the public URL of the web UI, as the browser sees it.

use crate::address::{Address, PageName};
use crate::error::PageError;
use http::header::HOST;
use http::uri::Authority;
use registrar_http::{PAGES_PATH, UiRequest, is_loopback};

pub(crate) struct Site {
    /// The scheme, host and port of the web UI, as browsers write them in the header `Origin`.
    pub(crate) origin: String,
    /// The URL path below which all pages lie, including any API Gateway stage and base path, such as `/v1/ui`.
    pub(crate) root: String,
    has_api: bool,
}

impl Site {
    /// Finds the web UI's public address, from `REGISTRAR_UI_URL` or else from the request's `Host`. With `Host`, the
    /// scheme is `http` only for a loopback host on a server without TLS. Any other host may have a proxy in front and
    /// is taken to use `https`, so that its cookies never travel unencrypted.
    pub(crate) fn of(ui_request: &UiRequest<'_>) -> Result<Self, PageError> {
        let mount = ui_request.mount();
        if let Some(url) = &ui_request.options().pages.url {
            let (origin, root) = url.split_at(url.match_indices('/').nth(2).map_or(url.len(), |(at, _)| at));
            return Ok(Self { origin: origin.to_owned(), root: root.to_owned(), has_api: mount.has_api });
        }
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-_:[]".contains(&byte);
        let host = ui_request.request().headers.get(HOST).filter(|host| host.as_bytes().iter().copied().all(is_plain));
        let host = host.and_then(|host| Authority::try_from(host.as_bytes()).ok());
        let host = host.ok_or_else(|| PageError::invalid("The request has no valid Host header."))?;
        let is_secure = ui_request.served().has_tls || !is_loopback(host.host());
        let (scheme, port) = if is_secure { ("https", ":443") } else { ("http", ":80") };
        let host = host.as_str().strip_suffix(port).unwrap_or(host.as_str()).to_ascii_lowercase();
        Ok(Self { origin: format!("{scheme}://{host}"), root: mount.prefix + PAGES_PATH, has_api: mount.has_api })
    }

    /// Returns a site with only a path, for the error page of a request that has no valid `Host`.
    pub(crate) fn without_origin(ui_request: &UiRequest<'_>) -> Self {
        Self { origin: String::new(), root: ui_request.mount().prefix + PAGES_PATH, has_api: false }
    }

    pub(crate) fn is_secure(&self) -> bool {
        !self.origin.starts_with("http://")
    }

    pub(crate) fn address(&self, page: PageName) -> Address {
        Address::new(format!("{}/{}", self.root, <&str>::from(page)))
    }

    /// Returns the base URL of the REST API, for the example commands on pages. Returns `None` if the API is not served
    /// at the same address as the web UI.
    pub(crate) fn api(&self) -> Option<String> {
        self.has_api.then(|| format!("{}{}", self.origin, self.root.strip_suffix(PAGES_PATH).unwrap_or_default()))
    }
}
