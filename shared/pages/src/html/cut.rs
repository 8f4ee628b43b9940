//! Texts and lists that may be too long for a page. Each says so where it is cut.

use crate::byte_budget;
use crate::page::Page;
use maud::{Markup, Render, html};
use std::borrow::Cow;

/// Most bytes of a name, a value or a message within a line.
const MAX_LINE_BYTES: usize = 10_000;

/// Returns a text for a line of a page.
pub(crate) fn line(text: &str) -> Cow<'_, str> {
    let end = text.floor_char_boundary(MAX_LINE_BYTES);
    if end == text.len() { text.into() } else { format!("{}… (the rest is left out)", &text[..end]).into() }
}

/// The first items of a list.
pub(crate) struct TruncatedList {
    shown: Vec<Markup>,
    all: usize,
}

impl TruncatedList {
    /// Takes items of a list of `all`, as long as they leave a quarter of the room for what follows. The others are
    /// never made.
    pub(crate) fn of(page: &Page<'_>, all: usize, items: impl IntoIterator<Item = Markup>) -> Self {
        Self::framed(page, all, 0, items)
    }

    /// As [`TruncatedList::of`], for items that each get up to `frame` bytes of markup around them.
    pub(crate) fn framed(page: &Page<'_>, all: usize, frame: usize, items: impl IntoIterator<Item = Markup>) -> Self {
        let kept = page.room.left() / 4;
        let fits = |item: &Markup| {
            let bytes = frame + byte_budget::of_markup(&item.0);
            bytes + kept <= page.room.left() && page.room.take(bytes)
        };
        Self { shown: items.into_iter().take_while(fits).collect(), all }
    }

    pub(crate) fn items(&self) -> &[Markup] {
        &self.shown
    }

    /// Empty if nothing is left out. `what` names the items, and `instead` tells the way to the others.
    pub(crate) fn note(&self, what: &str, instead: &str) -> Markup {
        html! {
            @if self.shown.len() < self.all {
                p.notice {
                    "This page has room for only "
                    code { (self.shown.len()) }
                    " of "
                    code { (self.all) }
                    " " (what) ". " (instead)
                }
            }
        }
    }
}

impl Render for TruncatedList {
    fn render_to(&self, buffer: &mut String) {
        buffer.extend(self.shown.iter().map(|item| item.0.as_str()));
    }
}

/// A name as the text of a link, which needs one also where the name is blank.
pub(crate) fn visible(name: &str) -> Markup {
    html! {
        @if name.trim().is_empty() { "\"" (line(name)) "\"" } @else { (line(name)) }
    }
}
