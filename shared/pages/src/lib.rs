//! The web UI at `/ui` (`docs/guides/web-ui.md`), whose pages are rendered on the server.
//!
//! A page is a client of the API within the process. It reads and changes the registry only by calls of routes (`api`),
//! so permissions, limits and audit events are those of the API.
//!
//! To add a page:
//!
//! 1. Name it in `PageName` (`address.rs`). Its address is `/ui/NAME`, and all else is in the query.
//! 2. Write its file in `pages/`: `show` answers GET, `change` answers POST. `html/` has the parts that pages share.
//!    A text or list whose length depends on data takes its bytes from `Page::room`, by `html/code.rs` or
//!    `html/cut.rs`.
//! 3. Add both to `router.rs`, which has checked session, origin and token before it calls them.
//! 4. Add its address to `tests/browser/tour.js`, which checks every page and makes its picture.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod address;
mod api;
mod assets;
mod byte_budget;
mod comparison;
mod error;
mod fields;
mod html;
mod outline;
mod page;
mod pages;
mod response;
mod router;
mod session;
mod site;
mod type_names;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Response, StatusCode};
use registrar_http::{Pages, UiRequest, UiUser};

/// The web UI, which a program hands to its HTTP service as [`registrar_http::ServedPages::pages`].
pub const PAGES: &dyn Pages = &AllPages;

#[derive(Debug)]
struct AllPages;

impl Pages for AllPages {
    fn respond<'a>(&self, ui_request: UiRequest<'a>, body: Bytes) -> BoxFuture<'a, Response<Bytes>> {
        Box::pin(router::respond(ui_request, body))
    }

    fn ui_user<'a>(&self, ui_request: UiRequest<'a>) -> BoxFuture<'a, UiUser> {
        Box::pin(router::ui_user(ui_request))
    }

    fn refusal(&self, ui_request: &UiRequest<'_>, status: StatusCode, message: &str) -> Response<Bytes> {
        router::refusal(ui_request, &error::PageError::new(status, message))
    }
}
