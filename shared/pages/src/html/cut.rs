//! Truncates texts and lists that are too long for a page, with a note at the cut.

use crate::byte_budget;
use crate::page::Page;
use maud::{Markup, Render, html};
use std::borrow::Cow;
use std::ops::RangeInclusive;

/// The most bytes of a name, a value or a message that a page shows within one line. The rest is cut off.
const MAX_LINE_BYTES: usize = 10_000;
/// The range of lengths, in bytes, in which a name is rendered so that browsers may wrap it at dots and underscores. A
/// shorter name fits everywhere, and a longer one is no real name.
const BREAKABLE_BYTES: RangeInclusive<usize> = 13..=250;
/// The most bytes of a word in a sentence that fits on the line of a phone.
const LONG_WORD_BYTES: usize = 32;

/// Cuts a text that has more than `MAX_LINE_BYTES` bytes, and ends it with a note that the rest is left out. A shorter
/// text is returned as it is.
pub(crate) fn line(text: &str) -> Cow<'_, str> {
    let end = text.floor_char_boundary(MAX_LINE_BYTES);
    if end == text.len() { text.into() } else { format!("{}… (the rest is left out)", &text[..end]).into() }
}

/// Renders a name, cut as by [`line()`], so that browsers may wrap it after its dots and underscores. A name whose
/// length is outside `BREAKABLE_BYTES` gets no such places to wrap.
pub(crate) fn breakable(name: &str) -> Markup {
    let name = line(name);
    html! {
        @if BREAKABLE_BYTES.contains(&name.len()) {
            @for (index, word) in name.split_inclusive(['.', '_']).enumerate() {
                @if index > 0 { wbr; }
                (word)
            }
        } @else { (name) }
    }
}

/// Renders a sentence so that browsers may wrap the long names in it after their dots and underscores.
pub(crate) fn sentence(text: &str) -> Markup {
    html! { @for word in text.split_inclusive(' ') { @if word.len() > LONG_WORD_BYTES { (breakable(word)) } @else { (word) } } }
}

/// The rendered items of a list that fit on the page, with the length of the whole list.
pub(crate) struct TruncatedList {
    shown: Vec<Markup>,
    all: usize,
}

impl TruncatedList {
    /// Takes the first `items` of a list that fit on the page, and charges them to its byte budget. A quarter of the
    /// remaining bytes is left for what follows. The iterator is not read beyond the first item that does not fit.
    /// `all` is the length of the whole list.
    pub(crate) fn of(page: &Page<'_>, all: usize, items: impl IntoIterator<Item = Markup>) -> Self {
        Self::framed(page, all, 0, items)
    }

    /// Takes as many items as fit on the page, as [`TruncatedList::of`] does, and reserves `frame` more bytes for each,
    /// for the markup that will surround it.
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

    /// Renders the notice that the list is cut, or nothing if it is whole. `what` names the items, and `instead` tells
    /// where to find those that are left out.
    pub(crate) fn note(&self, what: &str, instead: &str) -> Markup {
        shortage_note(self.shown.len(), self.all, what, instead)
    }
}

/// Renders the notice that only `shown` of `all` items fit on the page, or nothing if all do.
pub(crate) fn shortage_note(shown: usize, all: usize, what: &str, instead: &str) -> Markup {
    html! {
        @if shown < all {
            p.notice { "This page has room for only " code { (shown) } " of " code { (all) } " " (what) ". " (instead) }
        }
    }
}

impl Render for TruncatedList {
    fn render_to(&self, buffer: &mut String) {
        buffer.extend(self.shown.iter().map(|item| item.0.as_str()));
    }
}

/// Renders a name as the text of a link, with places to break it. A blank name is put in quotes, so that the link is
/// still visible.
pub(crate) fn visible(name: &str) -> Markup {
    if name.trim().is_empty() { unbroken(name) } else { breakable(name) }
}

/// Renders a name as the text of a link that stays on one line. A blank name is put in quotes.
pub(crate) fn unbroken(name: &str) -> Markup {
    html! {
        @if name.trim().is_empty() { "\"" (line(name)) "\"" } @else { (line(name)) }
    }
}
