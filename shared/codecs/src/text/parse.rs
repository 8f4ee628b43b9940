//! A JSON parser that keeps all digits of numbers, and enforces the limits on a message's depth and number of values.

use super::{Json, Member, Number};
use crate::error::{Cause, CodecError, Result};
use crate::limits::ValueCounter;
use std::borrow::Cow;
use std::collections::HashSet;

/// Up to this many members, an object is checked for repeated names by comparing them, which is faster than hashing.
const FEW_NAMES: usize = 16;

/// Parses `text` as exactly one JSON value, which white space may surround. It enforces a message's limits on depth and
/// on the number of values, and refuses an object that repeats a name.
pub(crate) fn parse(text: &[u8]) -> Result<Json<'_>> {
    let text = str::from_utf8(text).map_err(|error| {
        CodecError::new(format_args!("not JSON: not valid UTF-8 after {} bytes", error.valid_up_to()))
            .caused(Cause::Syntax)
    })?;
    let mut parser = Parser { text, at: 0, tally: ValueCounter::default() };
    let value = parser.value(0)?;
    if parser.peek().is_some() { Err(parser.expected("the end")) } else { Ok(value) }
}

/// Returns the offset at which the first JSON value in `text` ends, or `None` if more input is needed to tell. The
/// value is not validated. Where possible, a damaged value is taken to end with its line, so that the next is found.
pub fn json_length(text: &[u8]) -> Option<usize> {
    let mut offset = text.iter().position(|byte| !byte.is_ascii_whitespace())?;
    // A number or a word ends at white space, or where the next value begins.
    if !matches!(text[offset], b'{' | b'[' | b'"') {
        let ends_scalar = |byte: &u8| byte.is_ascii_whitespace() || matches!(byte, b'{' | b'[' | b'"');
        return text[offset..].iter().position(ends_scalar).map(|length| offset + length);
    }

    let mut depth = 0_usize;
    let mut last_non_blank = b'[';
    loop {
        let byte = *text.get(offset)?;
        match byte {
            b'"' => loop {
                offset += 1;
                match *text.get(offset)? {
                    b'"' => break,
                    b'\\' => offset += 1,
                    b'\n' => return Some(offset),
                    _ => {}
                }
            },
            // The next line begins with a brace or a zero byte where no value can follow, so this value was cut off.
            b'\n'
                if !matches!(last_non_blank, b'[' | b',' | b':') && matches!(text.get(offset + 1), Some(b'{' | 0)) =>
            {
                return Some(offset);
            }
            b'{' | b'[' => depth += 1,
            b'}' | b']' => depth -= 1,
            _ => {}
        }

        offset += 1;
        if depth == 0 {
            return Some(offset);
        }
        if byte > b' ' {
            last_non_blank = byte;
        }
    }
}

struct Parser<'a> {
    text: &'a str,
    at: usize,
    tally: ValueCounter,
}

impl<'a> Parser<'a> {
    fn byte(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    /// Skips white space, and returns the next byte without consuming it.
    fn peek(&mut self) -> Option<u8> {
        while matches!(self.byte(), Some(b' ' | b'\n' | b'\r' | b'\t')) {
            self.at += 1;
        }
        self.byte()
    }

    fn takes(&mut self, byte: u8) -> bool {
        let is_there = self.peek() == Some(byte);
        self.at += usize::from(is_there);
        is_there
    }

    #[cold]
    fn expected(&self, what: &str) -> CodecError {
        let before = &self.text.as_bytes()[..self.at.min(self.text.len())];
        let lines = before.split(|byte| *byte == b'\n');
        let line = lines.clone().count();
        let column = lines.rev().map(<[u8]>::len).next().unwrap_or(0) + 1;
        CodecError::new(format_args!("not JSON: expected {what} at line {line} column {column}")).caused(Cause::Syntax)
    }

    fn value(&mut self, depth: usize) -> Result<Json<'a>> {
        self.tally.count(0, depth)?;
        let value = match self.peek() {
            Some(b'{') => Json::Object(self.object(depth + 1)?),
            Some(b'[') => Json::Array(self.list(b']', |parser| parser.value(depth + 1))?),
            Some(b'"') => Json::String(self.string()?),
            Some(b'-' | b'0'..=b'9') => Json::Number(self.number()?),
            Some(b't') => self.word("true", Json::Bool(true))?,
            Some(b'f') => self.word("false", Json::Bool(false))?,
            _ => self.word("null", Json::Null)?,
        };
        self.tally.text(value.own_bytes())?;
        Ok(value)
    }

    fn word(&mut self, word: &str, value: Json<'a>) -> Result<Json<'a>> {
        if !self.text.as_bytes()[self.at..].starts_with(word.as_bytes()) {
            return Err(self.expected("a value"));
        }
        self.at += word.len();
        Ok(value)
    }

    fn list<T>(&mut self, end: u8, item: impl Fn(&mut Self) -> Result<T>) -> Result<Vec<T>> {
        self.at += 1;
        let mut items = Vec::new();
        while !self.takes(end) {
            if !items.is_empty() && !self.takes(b',') {
                return Err(self.expected(&format!("a comma or {}", char::from(end))));
            }
            items.push(item(self)?);
        }
        Ok(items)
    }

    fn object(&mut self, depth: usize) -> Result<Vec<Member<'a>>> {
        let members = self.list(b'}', |parser| {
            if parser.peek() != Some(b'"') {
                return Err(parser.expected("a name in quotation marks"));
            }
            let name = parser.string()?;
            if parser.takes(b':') { Ok((name, parser.value(depth)?)) } else { Err(parser.expected("a colon")) }
        })?;
        match repeated(&members) {
            Some(name) => Err(CodecError::new(format_args!("an object has the member {name:?} twice"))),
            None => Ok(members),
        }
    }

    fn number(&mut self) -> Result<Number<'a>> {
        let start = self.at;
        self.at += usize::from(self.byte() == Some(b'-'));
        if self.byte() == Some(b'0') {
            self.at += 1;
        } else {
            self.digits()?;
        }
        if self.byte() == Some(b'.') {
            self.at += 1;
            self.digits()?;
        }
        if matches!(self.byte(), Some(b'e' | b'E')) {
            self.at += 1;
            self.at += usize::from(matches!(self.byte(), Some(b'+' | b'-')));
            self.digits()?;
        }
        Ok(Number { text: self.text[start..self.at].into(), is_rounded: false })
    }

    fn digits(&mut self) -> Result<()> {
        let count = self.text.as_bytes()[self.at..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        self.at += count;
        if count == 0 { Err(self.expected("a digit")) } else { Ok(()) }
    }

    fn string(&mut self) -> Result<Cow<'a, str>> {
        let start = self.at;
        let mut has_escapes = false;
        loop {
            self.at += 1;
            match self.byte() {
                Some(b'"') => break,
                Some(b'\\') => (self.at, has_escapes) = (self.at + 1, true),
                Some(b' '..) => {}
                _ => return Err(self.expected("the end of a string")),
            }
        }
        self.at += 1;
        if !has_escapes {
            return Ok(self.text[start + 1..self.at - 1].into());
        }
        serde_json::from_str::<String>(&self.text[start..self.at]).map(Cow::Owned).map_err(|_| {
            self.at = start;
            self.expected("valid escapes in the string")
        })
    }
}

fn repeated<'m>(members: &'m [Member<'_>]) -> Option<&'m str> {
    let mut names = members.iter().map(|(name, _)| &**name);
    if members.len() <= FEW_NAMES {
        let is_known = |at: usize, name: &str| members[..at].iter().any(|(other, _)| other == name);
        return names.enumerate().find(|(at, name)| is_known(*at, name)).map(|(_, name)| name);
    }
    let mut seen = HashSet::with_capacity(members.len());
    names.find(|name| !seen.insert(*name))
}
