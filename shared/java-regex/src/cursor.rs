//! The parser's cursor over the text of a regular expression: its position, the flags in effect, and the groups so far.

use std::collections::HashMap;

use crate::ast::Node;
use crate::error::SyntaxError;
use crate::fold::CaseFolding;
use crate::limits::MAX_NESTING;

/// The inline flags, such as `(?i)`, that are in effect at a place in the pattern, as a bit set.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Flags(u8);

impl Flags {
    pub(crate) const ANY_CASE: u8 = 1;
    pub(crate) const UNIX_LINES: u8 = 2;
    pub(crate) const MANY_LINES: u8 = 4;
    pub(crate) const DOT_ALL: u8 = 8;
    pub(crate) const UNICODE_CASE: u8 = 16;
    pub(crate) const COMMENTS: u8 = 32;

    pub(crate) fn has(self, flag: u8) -> bool {
        self.0 & flag != 0
    }

    pub(crate) fn set(&mut self, flag: u8, on: bool) {
        self.0 = if on { self.0 | flag } else { self.0 & !flag };
    }
}

/// A character of a regular expression, and whether it is within `\Q…\E` and so means only itself.
#[derive(Clone, Copy)]
pub(crate) struct Letter {
    pub(crate) c: char,
    pub(crate) quoted: bool,
}

/// Reads the text of a regular expression letter by letter.
pub(crate) struct Cursor {
    text: Vec<Letter>,
    pub(crate) position: usize,
    depth: usize,
    pub(crate) flags: Flags,
    /// The number of capturing groups that have been opened so far.
    pub(crate) groups: usize,
    /// The group number of each named capturing group, by its name.
    pub(crate) names: HashMap<String, usize>,
}

/// Splits a pattern into characters, drops the markers `\Q` and `\E`, and flags the characters between them as quoted.
/// Without `\E`, everything up to the end is quoted.
fn unquote(text: &str) -> Vec<Letter> {
    let mut letters = Vec::with_capacity(text.len());
    let mut quoted = false;
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        if c != '\\' {
            letters.push(Letter { c, quoted });
            continue;
        }
        match (quoted, chars.peek()) {
            (false, Some('Q')) | (true, Some('E')) => {
                chars.next();
                quoted = !quoted;
            }
            (true, _) => letters.push(Letter { c, quoted }),
            (false, next) => {
                letters.push(Letter { c, quoted });
                let next = next.copied();
                letters.extend(next.map(|c| Letter { c, quoted }));
                chars.next();
            }
        }
    }
    letters
}

impl Cursor {
    pub(crate) fn new(text: &str) -> Self {
        Self { text: unquote(text), position: 0, depth: 0, flags: Flags::default(), groups: 0, names: HashMap::new() }
    }

    /// Returns the next character without consuming it, or `None` at the end or if `\Q…\E` quotes it. Under the flag
    /// `x`, it first skips white space and comments.
    pub(crate) fn peek(&mut self) -> Option<char> {
        while self.flags.has(Flags::COMMENTS) {
            match self.letter() {
                Some(Letter { c, quoted: false }) if c.is_ascii_whitespace() || c == '\u{b}' => self.position += 1,
                Some(Letter { c: '#', quoted: false }) => {
                    while self.letter().is_some_and(|letter| !matches!(letter.c, '\n' | '\r' | '\u{85}')) {
                        self.position += 1;
                    }
                }
                _ => break,
            }
        }
        self.peek_plain()
    }

    pub(crate) fn letter(&self) -> Option<Letter> {
        self.text.get(self.position).copied()
    }

    /// Returns the second unread character of the pattern, without consuming anything.
    pub(crate) fn second(&self) -> Option<Letter> {
        self.text.get(self.position + 1).copied()
    }

    /// Returns the next character without skipping white space, or `None` at the end or if `\Q…\E` quotes it.
    pub(crate) fn peek_plain(&self) -> Option<char> {
        self.letter().filter(|letter| !letter.quoted).map(|letter| letter.c)
    }

    pub(crate) fn advance(&mut self) {
        self.position += 1;
    }

    /// Consumes and returns the next character of the pattern, even if `\Q…\E` quotes it.
    pub(crate) fn take(&mut self) -> Option<char> {
        let letter = self.letter()?;
        self.position += 1;
        Some(letter.c)
    }

    pub(crate) fn skip(&mut self, c: char) -> bool {
        let found = self.peek() == Some(c);
        self.position += usize::from(found);
        found
    }

    pub(crate) fn skip_text(&mut self, text: &str) -> bool {
        let found = text.chars().enumerate().all(|(index, c)| {
            self.text.get(self.position + index).is_some_and(|letter| letter.c == c && !letter.quoted)
        });
        self.position += if found { text.chars().count() } else { 0 };
        found
    }

    /// Consumes the pattern through the next `end` and returns the text before it, or `None` if no `end` follows.
    pub(crate) fn until(&mut self, end: char) -> Option<String> {
        let rest = self.text.get(self.position..)?;
        let length = rest.iter().position(|letter| letter.c == end)?;
        let found = rest[..length].iter().map(|letter| letter.c).collect();
        self.position += length + 1;
        Some(found)
    }

    pub(crate) fn hex_digits(&mut self, count: usize) -> Option<u32> {
        let digits = self.text.get(self.position..self.position + count)?;
        let code = digits.iter().try_fold(0, |code, letter| Some(code * 16 + letter.c.to_digit(16)?))?;
        self.position += count;
        Some(code)
    }

    /// Builds a syntax error with the description `what` and the index of the character that was read last.
    pub(crate) fn error(&self, what: &str) -> SyntaxError {
        SyntaxError::new(format!("{what} near index {} in the pattern", self.position.saturating_sub(1)))
    }

    pub(crate) fn fold(&self) -> CaseFolding {
        match (self.flags.has(Flags::ANY_CASE), self.flags.has(Flags::UNICODE_CASE)) {
            (false, _) => CaseFolding::None,
            (true, false) => CaseFolding::Ascii,
            (true, true) => CaseFolding::Unicode,
        }
    }

    /// Returns the syntax node that matches the character `c`, ignoring case if the current flags say so.
    pub(crate) fn literal(&self, c: char) -> Node {
        Node::Char(c, self.fold())
    }

    /// Increases the nesting depth at the start of a group or character class. Fails beyond [`MAX_NESTING`] levels.
    pub(crate) fn enter(&mut self) -> Result<(), SyntaxError> {
        if self.depth >= MAX_NESTING {
            return Err(self.error(&format!("nested more than {MAX_NESTING} levels deep")));
        }
        self.depth += 1;
        Ok(())
    }

    /// Decreases the nesting depth at the end of a group or character class.
    pub(crate) fn leave(&mut self) {
        self.depth -= 1;
    }

    /// Returns the character of the pattern that was consumed last, or `None` at the start.
    pub(crate) fn previous(&self) -> Option<char> {
        let index = self.position.checked_sub(1)?;
        self.text.get(index).map(|letter| letter.c)
    }

    /// Reads the name of a capturing group and its closing `>`. The name must be an ASCII letter followed by ASCII
    /// letters and digits.
    pub(crate) fn group_name(&mut self) -> Result<String, SyntaxError> {
        let name = self.until('>').unwrap_or_default();
        let starts = name.starts_with(|c: char| c.is_ascii_alphabetic());
        if !starts {
            return Err(self.error("capturing group name does not start with a Latin letter"));
        }
        if !name.chars().all(|c| c.is_ascii_alphanumeric()) {
            return Err(self.error("named capturing group is missing trailing '>'"));
        }
        Ok(name)
    }
}
