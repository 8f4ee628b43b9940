//! Parses JSON text into a tree, without recursion.

use std::fmt;

use super::plain::plain_length;
use super::tree::{Child, Json, Node, Span};

/// How deeply JSON arrays and objects may nest. It is the limit of Jackson, the JSON library that Confluent uses.
pub const MAX_DEPTH: usize = 1000;

/// How many characters a JSON number may have. It is the limit of Jackson, the JSON library that Confluent uses.
pub const MAX_NUMBER_LENGTH: usize = 1000;

/// The most bytes that are reserved for the strings of a tree before they are read. A longer text may be mostly blanks.
const RESERVED_BYTES: usize = 64 << 10;

/// Which extensions of standard JSON the parser accepts. The default accepts none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JsonSyntax {
    /// Whether `/* */` and `//` comments are accepted wherever white space is allowed.
    pub comments: bool,
    /// Whether the tokens `NaN`, `Infinity` and `-Infinity` are accepted as numbers.
    pub non_finite: bool,
}

/// Why a text is not JSON, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JsonError {
    what: String,
    line: usize,
    column: usize,
}

impl JsonError {
    /// Returns the message that says what is wrong with the JSON text, without the line and column.
    pub fn what(&self) -> &str {
        &self.what
    }

    /// Returns the line of the JSON text at which the error was found, counted from 1.
    pub fn line(&self) -> usize {
        self.line
    }

    /// Returns the column at which the error was found, in characters and counted from 1.
    pub fn column(&self) -> usize {
        self.column
    }
}

impl fmt::Display for JsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at line {}, column {}", self.what, self.line, self.column)
    }
}

impl std::error::Error for JsonError {}

impl Json {
    /// Reads one value and demands that only white space (and comments, if the syntax has them) follows.
    pub fn parse(text: &str, syntax: JsonSyntax) -> Result<Self, JsonError> {
        let mut reader = Reader::new(text, syntax);
        let json = reader.value()?;
        reader.skip_space()?;
        match reader.peek() {
            None => Ok(json),
            Some(_) => Err(reader.unexpected("expected the end of the text")),
        }
    }

    /// Reads one value and returns it with the number of bytes read. The rest of the text is up to the caller.
    pub fn parse_prefix(text: &str, syntax: JsonSyntax) -> Result<(Self, usize), JsonError> {
        let mut reader = Reader::new(text, syntax);
        let json = reader.value()?;
        Ok((json, reader.position))
    }
}

struct Reader<'a> {
    text: &'a str,
    position: usize,
    syntax: JsonSyntax,
    json: Json,
    /// The finished items and members of all open containers, with those of the innermost last.
    children: Vec<Child>,
}

/// A container that has been opened and not yet closed.
struct OpenContainer {
    /// The index in `Reader::children` at which the items or members of this array or object begin.
    first_child: usize,
    /// The name of the member whose value is being read, or `None` in an array.
    name: Option<Span>,
}

/// The result of starting to read a value: the id of a finished value, or an array or object that is still open.
enum ValueStart {
    Done(u32),
    Opened(OpenContainer),
}

impl<'a> Reader<'a> {
    fn new(text: &'a str, syntax: JsonSyntax) -> Self {
        Self { text, position: 0, syntax, json: Json::new(), children: Vec::new() }
    }

    /// Reads one complete JSON value as a tree. Open arrays and objects are on a stack, so nesting needs no recursion.
    fn value(&mut self) -> Result<Json, JsonError> {
        if u32::try_from(self.text.len()).is_err() {
            return Err(self.error("the text is longer than 4 GiB"));
        }

        self.json.texts.reserve(self.text.len().min(RESERVED_BYTES));
        let mut stack: Vec<OpenContainer> = Vec::new();
        loop {
            let mut finished_id = match self.start_value(stack.len())? {
                ValueStart::Done(id) => id,
                ValueStart::Opened(open) => {
                    stack.push(open);
                    continue;
                }
            };

            // Add the finished value to its container, and close each container that ends with it.
            loop {
                let Some(container) = stack.last_mut() else {
                    return Ok(std::mem::replace(&mut self.json, Json::new()));
                };
                self.children.push(Child { name: container.name.unwrap_or_default(), id: finished_id });
                let has_more = self.read_separator(container)?;
                if has_more {
                    break;
                }

                let children = &self.children[container.first_child..];
                finished_id = if container.name.is_some() {
                    self.json.push_object(children)
                } else {
                    self.json.push_array(children)
                };
                self.children.truncate(container.first_child);
                stack.pop();
            }
        }
    }

    /// Starts to read a JSON value. A scalar, `[]` or `{}` is read completely, and any other array or object is only
    /// opened. `depth` is the number of arrays and objects that are open already.
    fn start_value(&mut self, depth: usize) -> Result<ValueStart, JsonError> {
        self.skip_space()?;
        let node = match self.peek() {
            None => return Err(self.error("unexpected end of the text, expected a value")),
            Some(b'{' | b'[') if depth >= MAX_DEPTH => {
                return Err(self.error(&format!("nested more than {MAX_DEPTH} levels deep")));
            }
            Some(b'{') => return self.start_object(),
            Some(b'[') => return self.start_array(),
            Some(b'"') => Node::String(self.string()?),
            Some(b'-' | b'0'..=b'9') => Node::Number(self.number()?),
            Some(_) => self.word()?,
        };
        Ok(ValueStart::Done(self.json.push(node)))
    }

    fn start_array(&mut self) -> Result<ValueStart, JsonError> {
        self.position += 1;
        self.skip_space()?;
        if self.peek() == Some(b']') {
            self.position += 1;
            return Ok(ValueStart::Done(self.json.push_array(&[])));
        }
        Ok(ValueStart::Opened(OpenContainer { first_child: self.children.len(), name: None }))
    }

    fn start_object(&mut self) -> Result<ValueStart, JsonError> {
        self.position += 1;
        self.skip_space()?;
        if self.peek() == Some(b'}') {
            self.position += 1;
            return Ok(ValueStart::Done(self.json.push_object(&[])));
        }
        let name = Some(self.key()?);
        Ok(ValueStart::Opened(OpenContainer { first_child: self.children.len(), name }))
    }

    /// Reads the comma or closing bracket after a value in the array or object `open`. Returns true after a comma. In
    /// an object, it then also reads the next member's name.
    fn read_separator(&mut self, open: &mut OpenContainer) -> Result<bool, JsonError> {
        self.skip_space()?;
        match (self.peek(), &mut open.name) {
            (Some(b','), None) => {
                self.position += 1;
                Ok(true)
            }
            (Some(b','), Some(name)) => {
                self.position += 1;
                self.skip_space()?;
                *name = self.key()?;
                Ok(true)
            }
            (Some(b']'), None) | (Some(b'}'), Some(_)) => {
                self.position += 1;
                Ok(false)
            }
            (_, None) => Err(self.unexpected("expected ',' or ']'")),
            (_, Some(_)) => Err(self.unexpected("expected ',' or '}'")),
        }
    }

    fn key(&mut self) -> Result<Span, JsonError> {
        if self.peek() != Some(b'"') {
            return Err(self.unexpected("expected a member name in double quotes"));
        }
        let key = self.string()?;
        self.skip_space()?;
        if self.peek() != Some(b':') {
            return Err(self.unexpected("expected ':'"));
        }
        self.position += 1;
        Ok(key)
    }

    /// Reads a string from its opening quote on, and decodes its escapes. The plain text between escapes is copied in
    /// whole runs.
    fn string(&mut self) -> Result<Span, JsonError> {
        self.position += 1;
        let mut plain_start = self.position;
        let start = self.json.texts.len();

        loop {
            match self.peek() {
                None => return Err(self.error("unexpected end of the text in a string")),
                Some(b'"') => {
                    self.json.texts.push_str(&self.text[plain_start..self.position]);
                    self.position += 1;
                    return Ok(self.json.texts_from(start));
                }
                Some(b'\\') => {
                    self.json.texts.push_str(&self.text[plain_start..self.position]);
                    self.position += 1;
                    let escaped = self.escape()?;
                    self.json.texts.push(escaped);
                    plain_start = self.position;
                }
                Some(control @ 0..0x20) => {
                    return Err(self.error(&format!("unescaped control character U+{control:04X} in a string")));
                }
                Some(_) => self.position += plain_length(&self.text.as_bytes()[self.position..]),
            }
        }
    }

    fn escape(&mut self) -> Result<char, JsonError> {
        let Some(letter) = self.peek() else {
            return Err(self.error("unexpected end of the text in a string"));
        };
        let decoded = match letter {
            b'"' | b'\\' | b'/' => char::from(letter),
            b'b' => '\u{8}',
            b't' => '\t',
            b'n' => '\n',
            b'f' => '\u{c}',
            b'r' => '\r',
            b'u' => {
                self.position += 1;
                return self.unicode_escape();
            }
            _ => return Err(self.unexpected("unknown escape in a string")),
        };
        self.position += 1;
        Ok(decoded)
    }

    fn unicode_escape(&mut self) -> Result<char, JsonError> {
        let first = self.hex4()?;
        if !(0xD800..0xE000).contains(&first) {
            return char::from_u32(first).ok_or_else(|| self.error("unpaired surrogate in a string"));
        }
        if first >= 0xDC00 || !self.text[self.position..].starts_with("\\u") {
            return Err(self.error("unpaired surrogate in a string"));
        }
        self.position += 2;
        let second = self.hex4()?;
        if !(0xDC00..0xE000).contains(&second) {
            return Err(self.error("unpaired surrogate in a string"));
        }
        let code = 0x1_0000 + ((first - 0xD800) << 10) + (second - 0xDC00);
        char::from_u32(code).ok_or_else(|| self.error("unpaired surrogate in a string"))
    }

    fn hex4(&mut self) -> Result<u32, JsonError> {
        let digits = self.text.as_bytes().get(self.position..self.position + 4);
        let digits = digits.filter(|digits| digits.iter().all(u8::is_ascii_hexdigit));
        let Some(digits) = digits else {
            return Err(self.error("expected four hexadecimal digits after \\u"));
        };
        self.position += 4;
        Ok(digits.iter().fold(0, |code, digit| code * 16 + char::from(*digit).to_digit(16).unwrap_or(0)))
    }

    /// Reads a number, and returns its text as it is written.
    fn number(&mut self) -> Result<Span, JsonError> {
        let begin = self.position;
        if self.peek() == Some(b'-') {
            self.position += 1;
            if self.peek() == Some(b'I') {
                // This fails unless the word is `Infinity` and the syntax allows it.
                self.word()?;
                return Ok(self.json.push_text("-Infinity"));
            }
        }

        let integer_digits = self.digits();
        if integer_digits == 0 {
            return Err(self.unexpected("expected a digit"));
        }
        if integer_digits > 1 && self.text.as_bytes()[self.position - integer_digits] == b'0' {
            return Err(self.error("leading zeros are not allowed in a number"));
        }

        if self.peek() == Some(b'.') {
            self.position += 1;
            if self.digits() == 0 {
                return Err(self.unexpected("expected a digit after the decimal point"));
            }
        }

        if matches!(self.peek(), Some(b'e' | b'E')) {
            self.position += 1;
            if matches!(self.peek(), Some(b'+' | b'-')) {
                self.position += 1;
            }
            if self.digits() == 0 {
                return Err(self.unexpected("expected a digit in the exponent"));
            }
        }

        if self.position - begin > MAX_NUMBER_LENGTH {
            return Err(self.error(&format!("a number of more than {MAX_NUMBER_LENGTH} characters")));
        }
        if self.peek().is_some_and(|byte| byte.is_ascii_alphanumeric() || byte == b'_' || byte == b'.' || byte >= 0x80)
        {
            return Err(self.unexpected("expected white space, ',' or a closing bracket after a number"));
        }
        Ok(self.json.push_text(&self.text[begin..self.position]))
    }

    fn digits(&mut self) -> usize {
        let begin = self.position;
        while self.peek().is_some_and(|byte| byte.is_ascii_digit()) {
            self.position += 1;
        }
        self.position - begin
    }

    /// Reads an unquoted word: `null`, `true`, `false`, or `NaN` and `Infinity` if the syntax allows them.
    fn word(&mut self) -> Result<Node, JsonError> {
        let rest = &self.text[self.position..];
        let length = rest.find(|c: char| !c.is_alphanumeric() && c != '_' && c != '$').unwrap_or(rest.len());
        let word = &rest[..length];
        let node = match word {
            "null" => Node::Null,
            "true" => Node::Bool(true),
            "false" => Node::Bool(false),
            "NaN" | "Infinity" if self.syntax.non_finite => Node::Number(self.json.push_text(word)),
            "" => return Err(self.unexpected("expected a value")),
            _ => {
                let shown: String = word.chars().take(40).collect();
                return Err(self.error(&format!("unrecognized token '{shown}', expected a value")));
            }
        };
        self.position += length;
        Ok(node)
    }

    fn skip_space(&mut self) -> Result<(), JsonError> {
        loop {
            match self.peek() {
                Some(b' ' | b'\t' | b'\n' | b'\r') => self.position += 1,
                Some(b'/') if self.syntax.comments => self.skip_comment()?,
                _ => return Ok(()),
            }
        }
    }

    fn skip_comment(&mut self) -> Result<(), JsonError> {
        let rest = &self.text[self.position..];
        if rest.starts_with("//") {
            let end = rest.find(['\n', '\r']).unwrap_or(rest.len());
            self.position += end;
            return Ok(());
        }
        if !rest.starts_with("/*") {
            return Err(self.unexpected("expected a comment"));
        }
        let Some(end) = rest[2..].find("*/") else {
            return Err(self.error("unexpected end of the text in a comment"));
        };
        self.position += end + 4;
        Ok(())
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.position).copied()
    }

    fn unexpected(&self, wanted: &str) -> JsonError {
        match self.text.get(self.position..).and_then(|rest| rest.chars().next()) {
            Some(found) => self.error(&format!("unexpected character {found:?}, {wanted}")),
            None => self.error(&format!("unexpected end of the text, {wanted}")),
        }
    }

    fn error(&self, what: &str) -> JsonError {
        let before = self.text.get(..self.position).unwrap_or(self.text);
        let line_start = before.rfind('\n').map_or(0, |at| at + 1);
        JsonError {
            what: what.to_owned(),
            line: before.matches('\n').count() + 1,
            column: before[line_start..].chars().count() + 1,
        }
    }
}
