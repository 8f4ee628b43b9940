//! Helpers for editing the text of a schema file, such as adding or removing a JSON member, which the fixes for Avro,
//! Protobuf and JSON Schema share. Positions are indexes into the file's list of tokens.

use crate::declarations::Declarations;
use registrar_formats::SchemaType;
use serde_json::Value;
use std::fmt::Display;
use std::ops::Range;

/// A replacement in a text: a range of bytes, and the string that takes their place.
pub(super) type Splice = (Range<usize>, String);

pub(super) struct File<'a> {
    pub(super) text: &'a str,
    pub(super) parts: Declarations<'a>,
}

impl<'a> File<'a> {
    pub(super) fn new(schema_type: SchemaType, text: &'a str) -> Self {
        Self { text, parts: Declarations::new(schema_type, text) }
    }

    /// Returns the byte range of the value that begins at the token index `at`. An array or object reaches to its
    /// closing bracket.
    fn span(&self, at: usize) -> Range<usize> {
        self.bytes(at).start..self.bytes(self.parts.ends[at]).end
    }

    pub(super) fn value(&self, at: usize) -> &'a str {
        &self.text[self.span(at)]
    }

    pub(super) fn replaced(&self, at: usize, text: impl Into<String>) -> Splice {
        (self.span(at), text.into())
    }

    /// Returns the index of the first token of each item of the JSON array at the token `at`. For any other value, it
    /// returns only `at`.
    pub(super) fn branches(&self, at: usize) -> Vec<usize> {
        if self.parts.tokens[at].is("[") { self.parts.items(at).collect() } else { vec![at] }
    }

    /// Returns the edit that appends `more` to the JSON array at the token `at`, or `None` if `more` is empty. A single
    /// value becomes an array first, so `"int"` may turn into `["int", "null"]`.
    pub(super) fn with_branches(&self, at: usize, more: &[&str]) -> Option<Vec<Splice>> {
        if more.is_empty() {
            return None;
        }
        let more = more.join(", ");
        Some(vec![if self.parts.tokens[at].is("[") {
            self.appended(at, &more)
        } else {
            self.replaced(at, format!("[{}, {more}]", self.value(at)))
        }])
    }

    /// Returns the text replacement that adds `text` as the last item of the JSON array, or as the last member of the
    /// object, that opens at the token index `open`.
    pub(super) fn appended(&self, open: usize, text: &str) -> Splice {
        let close = self.parts.ends[open];
        match self.parts.items(open).last() {
            Some(last) => self.after(close - 1, format!(",{}{text}", self.lead(last))),
            // As a replacement, it makes a second item wait for the next pass, where that gets its comma.
            None => self.replaced(close, format!("{text}{}", self.value(close))),
        }
    }

    pub(super) fn bytes(&self, at: usize) -> Range<usize> {
        self.parts.tokens[at].bytes.clone()
    }

    pub(super) fn before(&self, at: usize, text: impl Into<String>) -> Splice {
        (self.bytes(at).start..self.bytes(at).start, text.into())
    }

    pub(super) fn after(&self, at: usize, text: impl Into<String>) -> Splice {
        (self.bytes(at).end..self.bytes(at).end, text.into())
    }

    /// Returns the line break and the indentation in front of the token at index `at`, or one space if that token does
    /// not begin a line.
    pub(super) fn lead(&self, at: usize) -> &str {
        let before = &self.text[..self.bytes(at).start];
        match before.trim_end_matches([' ', '\t']).strip_suffix('\n') {
            Some(line) => &before[line.trim_end_matches('\r').len()..],
            None => " ",
        }
    }

    pub(super) fn new_member(&self, object: usize, key: &str, value: impl Display) -> Splice {
        self.appended(object, &format!("{}: {value}", Value::from(key)))
    }

    /// Returns the text replacements that remove the JSON item or member from the token `first` to the token `last`,
    /// and one of the commas beside it.
    pub(super) fn without(&self, first: usize, last: usize) -> Vec<Splice> {
        let blanks = |text: &str| text.len() - text.trim_start().len();
        let own = (self.bytes(first).start..self.bytes(last).end, String::new());
        let comma =
            [last + 1, first - 1].into_iter().find(|&at| self.parts.tokens[at].is(",")).map(|at| self.bytes(at));
        comma
            .map(|comma| (comma.start..comma.end + blanks(&self.text[comma.end..]), String::new()))
            .into_iter()
            .chain([own])
            .collect()
    }
}
