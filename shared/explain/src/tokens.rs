//! The words and signs of a schema file with their positions, which the parsed models lack.

use std::borrow::Cow;
use std::ops::Range;

/// A word, a sign, or a string without its quotes.
pub struct Token<'a> {
    /// The text.
    pub text: &'a str,
    /// Whether it is neither a word nor a string.
    pub is_sign: bool,
    /// The first line is 1.
    pub line: usize,
    /// The brackets that are open around it. A bracket itself is outside.
    pub depth: usize,
    /// With the quotes.
    pub(crate) bytes: Range<usize>,
}

impl<'a> Token<'a> {
    /// Whether it is a string.
    #[doc(hidden)]
    pub fn is_quoted(&self) -> bool {
        self.bytes.len() > self.text.len()
    }

    /// Returns what a string of JSON means.
    pub(crate) fn unescaped(&self) -> Cow<'a, str> {
        if self.text.contains('\\')
            && let Ok(text) = serde_json::from_str::<String>(&format!("\"{}\"", self.text))
        {
            return text.into();
        }
        self.text.into()
    }

    pub(crate) fn is(&self, sign: &str) -> bool {
        self.is_sign && self.text == sign
    }
}

/// Returns where the string at the start of a text ends, without its last quote.
fn string_end(text: &str, quote: char) -> usize {
    let mut letters = text.char_indices().skip(1);
    while let Some((at, letter)) = letters.next() {
        if letter == quote || letter == '\n' {
            return at;
        }
        if letter == '\\' {
            letters.next();
        }
    }
    text.len()
}

/// Splits a text, without its comments.
pub fn tokens(text: &str) -> Vec<Token<'_>> {
    let mut start = 0;
    let mut line = 1;
    let mut depth = 0_usize;
    let mut all = Vec::new();
    let is_word = |one: char| one.is_alphanumeric() || "_$-".contains(one);

    while let Some(first) = text[start..].chars().next() {
        let rest = &text[start..];
        let is_quote = matches!(first, '"' | '\'' | '`');
        let (length, word) = if rest.starts_with("//") {
            (rest.find('\n').unwrap_or(rest.len()), None)
        } else if let Some(comment) = rest.strip_prefix("/*") {
            (comment.find("*/").map_or(rest.len(), |end| end + "/**/".len()), None)
        } else if is_quote {
            let end = string_end(rest, first);
            (rest.len().min(end + 1), Some(&rest[1..end]))
        } else {
            let end =
                if is_word(first) { rest.find(|one| !is_word(one)).unwrap_or(rest.len()) } else { first.len_utf8() };
            (end, (!first.is_whitespace()).then(|| &rest[..end]))
        };

        depth = depth.saturating_sub(matches!(first, '}' | ']').into());
        all.extend(word.map(|text| Token {
            text,
            is_sign: !is_quote && !is_word(first),
            line,
            depth,
            bytes: start..start + length,
        }));

        depth += usize::from(matches!(first, '{' | '['));
        line += rest[..length].matches('\n').count();
        start += length;
    }
    all
}
