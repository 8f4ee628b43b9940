//! Renders schemas, messages and commands as code blocks, with syntax highlighting done on the server.

use crate::api::answers::Content;
use crate::byte_budget;
use crate::page::Page;
use maud::{Markup, html};
use registrar_formats::json_text::indented;
use registrar_model::SchemaType;
use serde_json::Value;
use std::io;

/// The most bytes of a text that gets syntax highlighting. The markup for that makes the text several times as long.
pub(super) const MAX_COLOURED_BYTES: usize = 100_000;
pub(super) const KEYWORDS: &str = "true false null syntax edition package import public option message enum oneof map repeated optional \
                        required reserved extend extensions service rpc returns stream";

/// Returns a schema's text for display. JSON is indented, and Protobuf is unchanged, since it is stored in lines.
pub(crate) fn pretty(content: &Content) -> String {
    if content.schema_type == SchemaType::Protobuf { content.schema.clone() } else { indented(&content.schema) }
}

pub(crate) fn schema(page: &Page<'_>, content: &Content) -> Markup {
    fitting(page, "Schema", &pretty(content))
}

pub(crate) fn json(page: &Page<'_>, label: &str, value: &Value) -> Markup {
    // Escapes can make the text six times as long as the value. What is beyond the room would be cut anyway.
    let mut start = PrefixWriter { bytes: Vec::new(), left: page.room.left() + 1 };
    let is_whole = serde_json::to_writer(&mut start, value).is_ok();
    let text = indented(&String::from_utf8_lossy(&start.bytes));
    if is_whole { fitting(page, label, &text) } else { long(page, label, &text) }
}

/// Renders JSON text as an indented code block. It does not parse the text, so its numbers keep all their digits.
pub(crate) fn json_text(page: &Page<'_>, label: &str, json: &[u8]) -> Markup {
    let start = &json[..json.len().min(page.room.left() + 1)];
    let text = indented(&String::from_utf8_lossy(start));
    if start.len() == json.len() { fitting(page, label, &text) } else { long(page, label, &text) }
}

/// A writer that collects output up to a limit of bytes, and accepts no more after that.
struct PrefixWriter {
    bytes: Vec<u8>,
    left: usize,
}

impl io::Write for PrefixWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let taken = bytes.len().min(self.left);
        self.bytes.extend_from_slice(&bytes[..taken]);
        self.left -= taken;
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Renders a short text, such as a command, as a code block with a Copy button and without highlighting.
pub(crate) fn plain(label: &str, text: &str) -> Markup {
    block(
        label,
        &html! {
            (text)
        },
    )
}

/// Renders as much of a text as fits on the page, as a code block. A text that is cut gets a notice and no Copy button.
pub(crate) fn long(page: &Page<'_>, label: &str, text: &str) -> Markup {
    let start = page.room.take_start(text);
    html! {
        @if start.len() == text.len() { (plain(label, text)) } @else {
            p.notice { "This page shows only the start of the text. Use the API for the full text." }
            div.code {
                pre {
                    code { (start) "…" }
                }
            }
        }
    }
}

/// Renders a text as a code block, with syntax highlighting if the text is short enough and the page has room for that.
fn fitting(page: &Page<'_>, label: &str, text: &str) -> Markup {
    if text.len() <= MAX_COLOURED_BYTES
        && let Some(whole) = if_it_fits(page, block(label, &highlight(text)))
    {
        return whole;
    }
    long(page, label, text)
}

fn if_it_fits(page: &Page<'_>, markup: Markup) -> Option<Markup> {
    let bytes = byte_budget::of_markup(&markup.0);
    (bytes <= page.room.left() / 2 && page.room.take(bytes)).then_some(markup)
}

pub(super) fn highlight(text: &str) -> Markup {
    let mut rest = text;
    let tokens = std::iter::from_fn(|| {
        let (class, length) = first_token(rest)?;
        let token;
        (token, rest) = rest.split_at(length);
        Some((class, token))
    });
    html! {
        @for (class, token) in tokens {
            @if let Some(class) = class {
                span class=(class) { (token) }
            } @else { (token) }
        }
    }
}

fn block(label: &str, code: &Markup) -> Markup {
    html! {
        div.code {
            button.quiet.copy type="button" data-scripted hidden aria-label={ "Copy: " (label) } { "Copy" }
            pre {
                code { (code) }
            }
        }
    }
}

/// Returns the CSS class for highlighting, if any, and the length in bytes of the first token in a JSON or Protobuf
/// text. Returns `None` if the text is empty.
fn first_token(text: &str) -> Option<(Option<&'static str>, usize)> {
    let first = text.chars().next()?;
    let is_word = |letter: char| letter.is_ascii_alphanumeric() || "_.-".contains(letter);
    if first == '"' {
        let mut is_escaped = false;
        let end = text[1..].find(|letter| {
            let ends = letter == '"' && !is_escaped;
            is_escaped = !is_escaped && letter == '\\';
            ends
        });
        let length = end.map_or(text.len(), |end| end + 2);
        return Some((Some(if text[length..].starts_with(':') { "key" } else { "string" }), length));
    }
    if !is_word(first) {
        return Some((None, first.len_utf8()));
    }
    let word = text.split(|letter| !is_word(letter)).next()?;
    let is_keyword = KEYWORDS.split(' ').any(|keyword| keyword == word);
    let class = if first.is_ascii_digit() || first == '-' { Some("number") } else { is_keyword.then_some("keyword") };
    Some((class, word.len()))
}
