//! Prepares text for a terminal: escapes the control characters that it would obey, and shortens long texts and lists
//! of names.

use std::borrow::Cow;
use std::io::{self, Write};

/// Returns whether a terminal obeys a character instead of showing it: it is a control character, or changes the
/// direction of the text around it.
pub(crate) fn is_obeyed(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Makes a text safe for a terminal: replaces each character that it would obey, except line feed and tab, by an escape
/// such as `\u009b`. Within a JSON string, such an escape keeps the meaning.
pub fn printable(text: &str) -> Cow<'_, str> {
    escape(text, |character| is_obeyed(character) && !matches!(character, '\n' | '\t'))
}

/// Like [`printable`], but also escapes line feeds and tabs.
pub fn printable_line(text: &str) -> Cow<'_, str> {
    escape(text, is_obeyed)
}

/// A writer of a log, whose lines it makes [`printable`]. Log lines quote names that clients have chosen.
pub struct PrintableLog<W>(pub W);

impl<W: Write> Write for PrintableLog<W> {
    /// A log writes whole lines, so no character is split.
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.0.write_all(printable(&String::from_utf8_lossy(line)).as_bytes())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Returns at most `max_chars` characters of a text, and three dots in place of the rest.
pub fn shorten(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}

fn escape(text: &str, is_escaped: impl Fn(char) -> bool) -> Cow<'_, str> {
    if !text.contains(&is_escaped) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len() + 5);
    for character in text.chars() {
        if is_escaped(character) {
            escaped.push_str("\\u");
            escaped.extend(
                [12, 8, 4, 0].into_iter().filter_map(|shift| char::from_digit(u32::from(character) >> shift & 15, 16)),
            );
        } else {
            escaped.push(character);
        }
    }
    Cow::Owned(escaped)
}

/// Turns a name of the API, such as `versionDeleted`, into `version deleted`.
pub fn in_words(name: &str) -> String {
    name.chars()
        .flat_map(|letter| letter.is_ascii_uppercase().then_some(' ').into_iter().chain([letter.to_ascii_lowercase()]))
        .collect()
}

/// Joins the first five names with commas, and counts the rest, as in `a, b, c, d, e and 2 more`.
pub fn name_some(names: &[impl AsRef<str>]) -> String {
    const NAMED: usize = 5;
    let named = names.iter().take(NAMED).map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if names.len() > NAMED { format!("{named} and {} more", names.len() - NAMED) } else { named }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped_as_in_json() {
        assert_eq!(printable("ä\u{1b}\u{7f}\u{9b}\r\n\t"), "ä\\u001b\\u007f\\u009b\\u000d\n\t");
        assert_eq!(printable_line("a\n"), "a\\u000a");
        assert_eq!(printable("a\u{202e}b\u{2066}\u{61c}א"), "a\\u202eb\\u2066\\u061cא");
    }
}
