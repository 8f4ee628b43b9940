//! Splits a schema file into tokens with their positions in the text, which a parsed schema does not have.

use std::ops::Range;

/// One token of a schema's text, with its position: a word, a punctuation character, or a quoted string.
pub struct Token<'a> {
    /// The token's text as it is written, except that a string lacks its quotes.
    pub text: &'a str,
    /// Whether the token is a punctuation character, and neither a word nor a string.
    pub is_sign: bool,
    /// The line on which the token begins, counted from 1.
    pub line: usize,
    /// The number of braces and square brackets that enclose the token. A bracket does not enclose itself.
    pub depth: usize,
    /// The token's range of bytes in the text, including the quotes of a string.
    pub bytes: Range<usize>,
}

impl Token<'_> {
    /// Returns whether the token is a quoted string.
    pub fn is_quoted(&self) -> bool {
        self.bytes.len() > self.text.len()
    }

    /// Returns whether the token is this punctuation character.
    pub fn is(&self, sign: &str) -> bool {
        self.is_sign && self.text == sign
    }
}

/// Returns the byte offset of the closing `quote` of the string with which `text` begins. A string that is not closed
/// ends at the line break, or at the end of the text.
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

/// Splits a text into words, quoted strings and single punctuation characters, each with its position. White space and
/// comments in the style of `//` and `/* */` are skipped.
pub fn tokens(text: &str) -> Vec<Token<'_>> {
    let mut start = 0;
    let mut line = 1;
    let mut depth = 0_usize;
    let mut tokens = Vec::new();
    let is_word_char = |letter: char| letter.is_alphanumeric() || "_$-".contains(letter);

    while let Some(first) = text[start..].chars().next() {
        let rest = &text[start..];
        let is_quote = matches!(first, '"' | '\'' | '`');
        let (length, token_text) = if rest.starts_with("//") {
            (rest.find('\n').unwrap_or(rest.len()), None)
        } else if let Some(comment) = rest.strip_prefix("/*") {
            (comment.find("*/").map_or(rest.len(), |end| end + "/**/".len()), None)
        } else if is_quote {
            let end = string_end(rest, first);
            (rest.len().min(end + 1), Some(&rest[1..end]))
        } else {
            let end = if is_word_char(first) {
                rest.find(|letter| !is_word_char(letter)).unwrap_or(rest.len())
            } else {
                first.len_utf8()
            };
            (end, (!first.is_whitespace()).then(|| &rest[..end]))
        };

        if matches!(first, '}' | ']') {
            depth = depth.saturating_sub(1);
        }
        if let Some(text) = token_text {
            let is_sign = !is_quote && !is_word_char(first);
            tokens.push(Token { text, is_sign, line, depth, bytes: start..start + length });
        }
        if matches!(first, '{' | '[') {
            depth += 1;
        }

        line += rest[..length].matches('\n').count();
        start += length;
    }
    tokens
}
