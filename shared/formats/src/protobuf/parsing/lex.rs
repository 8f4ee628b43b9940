//! The lexer of `.proto` text, which reads words, numbers and quoted strings, and tracks their positions.
//!
//! The rules are those of the parser of Square's Wire: comments, words and strings depend on their place, a word may
//! have dots and hyphens, and only a comment that ends its line may follow a field.

use crate::SchemaError;
use crate::protobuf::limits::MAX_DEPTH;

/// A position in the text. Error messages show it as a line and a column from 1, with the column in UTF-16 units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TextPlace {
    line: usize,
    /// The byte offset in the text at which the position's line starts.
    line_start: usize,
    /// The byte offset of the position, from the start of the text.
    offset: usize,
}

/// The lexer of a `.proto` text: a cursor that reads words, numbers and quoted strings, and skips comments.
#[derive(Debug)]
pub(super) struct Reader<'a> {
    text: &'a str,
    /// Byte offset of the next character.
    at: usize,
    /// The current line, counted from 0.
    line: usize,
    line_start: usize,
    /// Whether the file has an `edition` line.
    pub(super) is_edition: bool,
}

/// The number of characters to which the message of a syntax error is shortened. A message may quote a word of the
/// schema, and a word can be as long as the whole text.
const MAX_MESSAGE: usize = 1000;

/// Whether a byte can be part of a name or number: an ASCII letter or digit, `_`, `-` or `.`.
pub(crate) fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.')
}

impl<'a> Reader<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { text, at: 0, line: 0, line_start: 0, is_edition: false }
    }

    pub(super) fn exhausted(&self) -> bool {
        self.at == self.text.len()
    }

    pub(super) fn place(&self) -> TextPlace {
        TextPlace { line: self.line, line_start: self.line_start, offset: self.at }
    }

    /// Formats a position in the text as error messages show it: `:LINE:COLUMN`, both counted from 1.
    pub(super) fn show(&self, place: TextPlace) -> String {
        // After a quoted line end, the start of the line can be behind a place that was noted before.
        let before = self.text.get(place.line_start..place.offset).unwrap_or_default();
        format!(":{}:{}", place.line + 1, before.encode_utf16().count() + 1)
    }

    pub(super) fn error(&self, message: impl AsRef<str>) -> SchemaError {
        self.error_at(self.place(), message)
    }

    pub(super) fn error_at(&self, place: TextPlace, message: impl AsRef<str>) -> SchemaError {
        let message = registrar_text::shorten(message.as_ref(), MAX_MESSAGE);
        SchemaError::new(format!("Syntax error in {}: {message}", self.show(place))).with_line(place.line + 1)
    }

    fn byte(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    /// Skips blanks and comments, and returns the next character without consuming it. The end of the text is an error.
    pub(super) fn peek(&mut self) -> Result<char, SchemaError> {
        self.skip_blanks_and_comments()?;
        match self.byte() {
            Some(byte) if byte.is_ascii() => Ok(char::from(byte)),
            _ => self.text[self.at..].chars().next().ok_or_else(|| self.error("unexpected end of file")),
        }
    }

    /// Skips blanks and comments, and consumes the next character if it is `expected`. Returns whether it was.
    pub(super) fn take(&mut self, expected: char) -> Result<bool, SchemaError> {
        if self.peek()? != expected {
            return Ok(false);
        }
        self.at += expected.len_utf8();
        Ok(true)
    }

    pub(super) fn read_char(&mut self) -> Result<char, SchemaError> {
        let read = self.peek()?;
        self.at += read.len_utf8();
        Ok(read)
    }

    /// Moves the cursor back by one byte, so that the ASCII character that was just consumed is read again.
    pub(super) fn push_back(&mut self) {
        self.at -= 1;
    }

    pub(super) fn require(&mut self, expected: char) -> Result<(), SchemaError> {
        let read = self.read_char()?;
        if read == expected {
            return Ok(());
        }
        Err(self.error(format!("expected '{expected}' but was '{read}'")))
    }

    /// Skips blanks and comments, and reads a word: one or more ASCII letters, digits, `_`, `-` or `.`.
    pub(super) fn word(&mut self) -> Result<&'a str, SchemaError> {
        self.skip_blanks_and_comments()?;
        let length = self.text.as_bytes()[self.at..].iter().take_while(|byte| is_word(**byte)).count();
        if length == 0 {
            return Err(self.error("expected a word"));
        }
        let word = &self.text[self.at..self.at + length];
        self.at += length;
        Ok(word)
    }

    /// Whether exactly this word stands at the current position. It consumes nothing, and does not skip blanks.
    pub(super) fn word_is(&self, word: &str) -> bool {
        let length = self.text.as_bytes()[self.at..].iter().take_while(|byte| is_word(**byte)).count();
        &self.text[self.at..self.at + length] == word
    }

    /// Reads the name of a field or an enum constant, and refuses one that begins with a digit.
    pub(super) fn word_without_leading_digit(&mut self) -> Result<&'a str, SchemaError> {
        self.skip_blanks_and_comments()?;
        let place = self.place();
        let word = self.word()?;
        if word.starts_with(|first: char| first.is_ascii_digit()) {
            // Here alone, Wire counts columns from 0.
            let column = self.text.get(place.line_start..place.offset).unwrap_or_default().encode_utf16().count();
            let message = "field and constant names cannot start with a digit";
            let line = place.line + 1;
            return Err(SchemaError::new(format!("Syntax error in :{line}:{column}: {message}")).with_line(line));
        }
        Ok(word)
    }

    /// Reads a name that may be in parentheses or brackets, and returns it without them. The name may begin with a
    /// digit only if `leading_digit` is true.
    pub(super) fn name(&mut self, leading_digit: bool) -> Result<&'a str, SchemaError> {
        let close = match self.peek()? {
            '(' => Some(')'),
            '[' => Some(']'),
            _ => None,
        };
        if close.is_some() {
            self.at += 1;
        }
        let word = if leading_digit { self.word()? } else { self.word_without_leading_digit()? };
        if let Some(close) = close
            && self.read_char()? != close
        {
            return Err(self.error(format!("expected '{close}'")));
        }
        Ok(word)
    }

    /// Reads a decimal or hexadecimal integer. As in Square's Wire parser, a leading zero does not mean octal.
    pub(super) fn int(&mut self) -> Result<i32, SchemaError> {
        let word = self.word()?;
        let hexadecimal = word.strip_prefix("0x").or_else(|| word.strip_prefix("0X"));
        let (digits, radix) = hexadecimal.map_or((word, 10), |digits| (digits, 16));
        i32::from_str_radix(digits, radix).map_err(|_| self.error(format!("expected an integer but was {digits}")))
    }

    /// Reads the end of a range such as `5 to max`: a decimal number, or `max` for the highest field number.
    pub(super) fn range_end(&mut self) -> Result<i32, SchemaError> {
        match self.word()? {
            "max" => Ok(crate::protobuf::model::MAX_TAG),
            word => word.parse().map_err(|_| SchemaError::new(format!("For input string: \"{word}\""))),
        }
    }

    /// Whether a quoted string follows.
    pub(super) fn at_quote(&mut self) -> Result<bool, SchemaError> {
        Ok(matches!(self.peek()?, '"' | '\''))
    }

    /// Reads a quoted string and decodes its escapes. Adjacent strings are joined, as in `"a" 'b'`.
    pub(super) fn quoted(&mut self) -> Result<String, SchemaError> {
        let mut quote = self.read_char()?;
        if !matches!(quote, '"' | '\'') {
            return Err(SchemaError::new("Check failed.").with_line(self.text[..self.at].matches('\n').count() + 1));
        }

        let mut content = String::new();
        loop {
            let rest = &self.text[self.at..];
            let plain = rest.bytes().take_while(|byte| !matches!(byte, b'"' | b'\'' | b'\\' | b'\n')).count();
            content.push_str(&rest[..plain]);
            self.at += plain;

            let Some(mut character) = self.text[self.at..].chars().next() else {
                return Err(self.error("unterminated string"));
            };
            self.at += character.len_utf8();

            if character == quote {
                if !self.at_quote()? {
                    return Ok(content);
                }
                quote = self.read_char()?;
                continue;
            }

            if character == '\\' {
                character = self.escaped()?;
            }
            content.push(character);
            if character == '\n' {
                self.new_line();
            }
        }
    }

    fn escaped(&mut self) -> Result<char, SchemaError> {
        let Some(escape) = self.text[self.at..].chars().next() else {
            return Err(self.error("unexpected end of file"));
        };
        self.at += escape.len_utf8();
        match escape {
            'a' => Ok('\u{7}'),
            'b' => Ok('\u{8}'),
            'f' => Ok('\u{c}'),
            'n' => Ok('\n'),
            'r' => Ok('\r'),
            't' => Ok('\t'),
            'v' => Ok('\u{b}'),
            'x' | 'X' => self.numeric_escape(16, 2),
            '0'..='7' => {
                self.at -= 1;
                self.numeric_escape(8, 3)
            }
            other => Ok(other),
        }
    }

    fn numeric_escape(&mut self, radix: u32, longest: usize) -> Result<char, SchemaError> {
        let digits = self.text.as_bytes()[self.at..]
            .iter()
            .take(longest)
            .map_while(|byte| char::from(*byte).to_digit(radix))
            .collect::<Vec<_>>();
        self.at += digits.len();
        let value = digits.iter().fold(0, |value, digit| value * radix + digit);
        match char::from_u32(value) {
            Some(decoded) if !digits.is_empty() => Ok(decoded),
            _ => Err(self.error("expected a digit after \\x or \\X")),
        }
    }

    /// Reads a scalar, a map or the name of a type; a map is written as `map<KEY, VALUE>`.
    pub(super) fn data_type(&mut self) -> Result<String, SchemaError> {
        let word = self.word()?;
        self.data_type_from(word)
    }

    /// Reads the rest of a field's type, whose first `word` the caller has read. Returns a scalar, the name of a type,
    /// or `map<KEY, VALUE>`.
    pub(super) fn data_type_from(&mut self, word: &str) -> Result<String, SchemaError> {
        // Nested maps are refused later, so here they only need balanced brackets. For each open map, `delimiters`
        // holds the character that must come next: `,` after its key, or `>` after its value.
        let mut text = String::new();
        let mut delimiters = Vec::new();
        let mut word = word;
        loop {
            if word == "map" {
                self.demand('<')?;
                text.push_str("map<");
                delimiters.push(',');
                if delimiters.len() > MAX_DEPTH {
                    return Err(self.error(format!("maps nested more than {MAX_DEPTH} levels deep")));
                }
                word = self.word()?;
                continue;
            }

            text.push_str(word);
            // After blanks, a dot continues a name.
            while self.peek()? == '.' {
                text.push_str(self.word()?);
            }

            // A type has ended. Close each map whose value it completes, until one still needs its value.
            loop {
                match delimiters.pop() {
                    None => return Ok(text),
                    Some(',') => {
                        self.demand(',')?;
                        text.push_str(", ");
                        delimiters.push('>');
                        break;
                    }
                    Some(_) => {
                        self.demand('>')?;
                        text.push('>');
                    }
                }
            }
            word = self.word()?;
        }
    }

    fn demand(&mut self, expected: char) -> Result<(), SchemaError> {
        if self.read_char()? == expected {
            return Ok(());
        }
        Err(self.error(format!("expected '{expected}'")))
    }

    /// Skips blanks and the comments before a declaration.
    pub(super) fn skip_documentation(&mut self) -> Result<(), SchemaError> {
        self.skip_blanks_and_comments()
    }

    fn skip_blanks_and_comments(&mut self) -> Result<(), SchemaError> {
        while let Some(byte) = self.byte() {
            match byte {
                b'\n' => {
                    self.at += 1;
                    self.new_line();
                }
                b' ' | b'\t' | b'\r' => self.at += 1,
                b'/' => self.skip_comment()?,
                _ => break,
            }
        }
        Ok(())
    }

    fn skip_comment(&mut self) -> Result<(), SchemaError> {
        self.at += 1;
        match self.byte() {
            Some(b'*') => {
                self.at += 1;
                self.skip_block_comment()
            }
            Some(b'/') => {
                self.skip_line();
                Ok(())
            }
            other => {
                self.at += usize::from(other.is_some_and(|byte| byte.is_ascii()));
                Err(self.error("unexpected '/'"))
            }
        }
    }

    fn skip_block_comment(&mut self) -> Result<(), SchemaError> {
        while let Some(byte) = self.byte() {
            self.at += 1;
            if byte == b'*' && self.byte() == Some(b'/') {
                self.at += 1;
                return Ok(());
            }
            if byte == b'\n' {
                self.new_line();
            }
        }
        Err(self.error("unterminated comment"))
    }

    /// Skips the rest of the current line, including its line break.
    fn skip_line(&mut self) {
        match self.text[self.at..].find('\n') {
            Some(length) => {
                self.at += length + 1;
                self.new_line();
            }
            None => self.at = self.text.len(),
        }
    }

    /// Skips the rest of the line of a statement: blanks, and a comment that ends the line.
    pub(super) fn skip_trailing_documentation(&mut self) -> Result<(), SchemaError> {
        while matches!(self.byte(), Some(b' ' | b'\t')) {
            self.at += 1;
        }
        match self.byte() {
            Some(b'/') => self.at += 1,
            Some(_) => return Ok(()),
            None => {}
        }
        match self.byte() {
            Some(b'/') => {
                self.skip_line();
                Ok(())
            }
            Some(b'*') => self.skip_trailing_block(),
            _ => Err(self.error("expected '//' or '/*'")),
        }
    }

    fn skip_trailing_block(&mut self) -> Result<(), SchemaError> {
        self.at += 1;
        let Some(length) = self.text[self.at..].find("*/") else {
            self.at = self.text.len();
            return Err(self.error("trailing comment must be closed"));
        };
        self.at += length + 2;
        while let Some(next) = self.text[self.at..].chars().next() {
            self.at += next.len_utf8();
            match next {
                '\n' => {
                    self.new_line();
                    break;
                }
                ' ' | '\t' => {}
                _ => return Err(self.error("no syntax may follow trailing comment")),
            }
        }
        Ok(())
    }

    fn new_line(&mut self) {
        self.line += 1;
        self.line_start = self.at;
    }
}
