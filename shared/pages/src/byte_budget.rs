//! Limits the size of a page. The parts whose length depends on stored data or on a form share one budget for each
//! request.
//!
//! The rest of a page has lists of a fixed length and names of a bounded length, and fits beside them.

use http::header::ACCEPT_ENCODING;
use registrar_http::{ResponseLimit, UiRequest};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// The most bytes that a page of the web UI may have, which is about what a Lambda function can send.
pub(crate) const MAX_PAGE_BYTES: usize = 6_000_000;

/// The bytes that a page still has for its parts of unbounded length, such as schema texts and lists.
pub(crate) struct ByteBudget(AtomicUsize);

impl ByteBudget {
    /// Returns the byte budget for the page that answers this request: five sixths of `MAX_PAGE_BYTES`. If a gateway or
    /// load balancer has a lower limit and the page is not compressed, it is five sixths of that limit.
    pub(crate) fn of(ui_request: &UiRequest<'_>) -> Self {
        let request = ui_request.request();
        let mut encodings = request.headers.get_all(ACCEPT_ENCODING).iter().filter_map(|value| value.to_str().ok());
        let is_compressed = ui_request.options().gzip && encodings.any(|names| names.contains("gzip"));
        let limit = if is_compressed { None } else { request.extensions.get::<ResponseLimit>() };
        let page = limit.map_or(MAX_PAGE_BYTES, |limit| limit.0.min(MAX_PAGE_BYTES));
        Self((page - page / 6).into())
    }

    pub(crate) fn left(&self) -> usize {
        self.0.load(Relaxed)
    }

    /// Subtracts `bytes` from the space that the page has left. Returns `false` and subtracts nothing if less is left.
    pub(crate) fn take(&self, bytes: usize) -> bool {
        self.0.fetch_update(Relaxed, Relaxed, |left| left.checked_sub(bytes)).is_ok()
    }

    /// Returns the longest prefix of `text` that fits on the page, and subtracts its escaped size from the budget.
    pub(crate) fn take_start<'t>(&self, text: &'t str) -> &'t str {
        let left = self.left();
        let mut used = 0;
        let overflows = |byte| {
            used += escaped_byte(byte);
            used > left
        };
        let start = &text[..text.floor_char_boundary(text.bytes().position(overflows).unwrap_or(text.len()))];
        if self.take(of_text(start)) { start } else { "" }
    }
}

/// Returns how many bytes of a page's budget a plain text takes, once it is escaped for HTML and for the JSON string in
/// which Lambda sends a page.
pub(crate) fn of_text(text: &str) -> usize {
    text.bytes().map(escaped_byte).sum()
}

/// Returns how many bytes of a page's budget a piece of finished HTML takes.
pub(crate) fn of_markup(markup: &str) -> usize {
    markup.bytes().map(sent_byte).sum()
}

fn escaped_byte(byte: u8) -> usize {
    match byte {
        b'"' => "&quot;".len(),
        b'&' => "&amp;".len(),
        b'<' | b'>' => "&lt;".len(),
        other => sent_byte(other),
    }
}

/// Returns the length of a byte inside a JSON string, which is the form in which Lambda sends a page.
fn sent_byte(byte: u8) -> usize {
    match byte {
        b'"' | b'\\' | b'\n' | b'\r' | b'\t' => 2,
        ..b' ' => r"\u0000".len(),
        _ => 1,
    }
}
