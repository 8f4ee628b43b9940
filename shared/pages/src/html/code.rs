//! Texts of schemas, messages and commands, coloured on the server.

use crate::api::answers::Content;
use maud::{Markup, html};
use registrar_formats::json_text::indented;
use registrar_model::SchemaType;
use serde_json::Value;

/// A longer text is shown whole, without colours: they would make its page several times as long.
const MAX_COLOURED_BYTES: usize = 100_000;
const KEYWORDS: &str = "true false null syntax edition package import public option message enum oneof map repeated optional \
                        required reserved extend extensions service rpc returns stream";

/// The text to read: JSON with one member on a line. Protobuf is stored that way.
pub(crate) fn pretty(content: &Content) -> String {
    if content.schema_type == SchemaType::Protobuf { content.schema.clone() } else { indented(&content.schema) }
}

pub(crate) fn schema(content: &Content) -> Markup {
    coloured("Schema", &pretty(content))
}

pub(crate) fn json(label: &str, value: &Value) -> Markup {
    coloured(label, &indented(&value.to_string()))
}

pub(crate) fn plain(label: &str, text: &str) -> Markup {
    block(
        label,
        &html! {
            (text)
        },
    )
}

fn coloured(label: &str, text: &str) -> Markup {
    if text.len() > MAX_COLOURED_BYTES {
        return plain(label, text);
    }
    let mut rest = text;
    let tokens = std::iter::from_fn(|| {
        let (class, length) = first_token(rest)?;
        let token;
        (token, rest) = rest.split_at(length);
        Some((class, token))
    });
    block(
        label,
        &html! {
            @for (class, token) in tokens {
                @if let Some(class) = class {
                    span class=(class) { (token) }
                } @else { (token) }
            }
        },
    )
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

/// Returns the class and the length in bytes of the first token of JSON or Protobuf.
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
