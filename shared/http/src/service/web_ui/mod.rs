//! The interface through which the HTTP service hands requests below `/ui` to the web UI (`docs/guides/web-ui.md`).
//!
//! This crate has no pages itself, so the functions of the API carry none. It hands a request below `/ui` to [`Pages`],
//! with a [`UiRequest`] by which they call the routes.

mod response;
mod ui_request;

pub(crate) use response::finish;
pub use ui_request::{UiPermissions, UiRequest};

use crate::protocol::path;
use crate::{HttpOptions, UiUser};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::request::Parts;
use http::{Response, StatusCode};
use std::fmt::Debug;
use std::sync::Arc;

/// The path under which the web UI is served, after the base path.
pub const PAGES_PATH: &str = "/ui";

/// The web UI, to which the service hands every request below `/ui`.
pub trait Pages: Debug + Sync {
    /// Renders the web UI's response to a browser's request. HEAD is treated like GET, and the service then drops the
    /// body.
    fn respond<'a>(&self, ui_request: UiRequest<'a>, body: Bytes) -> BoxFuture<'a, Response<Bytes>>;

    /// Returns the web UI user whom the request's session cookie names, or the anonymous user without a valid session.
    fn ui_user<'a>(&self, ui_request: UiRequest<'a>) -> BoxFuture<'a, UiUser>;

    /// Returns the error page for a request that the service refuses or gives up, as for a body that is too large, a
    /// time limit or a panic.
    fn refusal(&self, ui_request: &UiRequest<'_>, status: StatusCode, message: &str) -> Response<Bytes>;
}

/// The source of the key that signs the session cookies of the web UI.
pub trait SigningKey: Debug + Send + Sync {
    /// Returns the current key for signing sessions. The error is for the log.
    fn read(&self) -> BoxFuture<'_, Result<Arc<[u8]>, String>>;
}

/// The settings of the web UI.
#[derive(Clone, Debug, Default)]
pub struct PageOptions {
    /// The public URL of the web UI, such as `https://registry.example.com/ui`, without a slash at the end.
    pub url: Option<String>,
    /// The URL of an external dashboard with compatibility verdicts and latency, to which the web UI links.
    pub dashboard_url: Option<String>,
    /// The web UI that the program serves, or `None` if it serves none.
    pub served: Option<ServedPages>,
}

/// The web UI that a program serves, with the key for its sessions and the facts of its transport.
#[derive(Clone, Debug)]
pub struct ServedPages {
    /// The implementation of the web UI.
    pub pages: &'static dyn Pages,
    /// The key that signs the session cookies of the web UI.
    pub signing_key: Arc<dyn SigningKey>,
    /// Whether the service serves only the web UI, and refuses REST requests. The web UI's Lambda function does so,
    /// because it is reachable without the authorization of the gateway.
    pub are_alone: bool,
    /// Whether requests for the web UI arrive over TLS.
    pub has_tls: bool,
}

/// Where the browser reaches the registry. As a request extension, it carries the prefix that a gateway or load
/// balancer has removed from the path.
#[derive(Clone, Debug)]
pub struct Mount {
    /// The path in front of `/ui` in the browser's address, such as the API Gateway stage `/prod`. It is empty, or has
    /// a slash in front and none at the end.
    pub prefix: String,
    /// Whether the REST API is served at the same address as the web UI.
    pub has_api: bool,
}

impl HttpOptions {
    pub(crate) fn has_only_pages(&self) -> bool {
        self.pages.served.as_ref().is_some_and(|served| served.are_alone)
    }

    /// If a web UI is served and the request is for it, returns that UI and the request's path below [`PAGES_PATH`].
    pub(crate) fn pages_of<'p>(&self, parts: &'p Parts) -> Option<(&ServedPages, &'p str)> {
        let served = self.pages.served.as_ref()?;
        Some((served, path::strip_base(path::strip_base(parts.uri.path(), &self.base_path)?, PAGES_PATH)?))
    }
}
