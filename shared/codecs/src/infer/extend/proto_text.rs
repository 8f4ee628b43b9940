//! Where the messages of a `.proto` text end. New fields are put into the text, so that all else stays as it is
//! written.

use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;

/// What the braces of a message have beside its fields.
#[derive(Default)]
pub(super) struct Body<'a> {
    /// The offset of the closing brace.
    pub(super) end: usize,
    /// How many messages are around it.
    pub(super) depth: usize,
    /// The highest number of a field, also in earlier versions.
    pub(super) highest: u64,
    /// The numbers that are reserved, or left to extensions.
    pub(super) kept_numbers: Vec<RangeInclusive<u64>>,
    /// The names that are reserved, or are those of a `oneof` or a type.
    pub(super) kept_names: HashSet<&'a str>,
}

#[derive(Default)]
pub(super) struct ProtoText<'a> {
    /// By the full name of the message.
    pub(super) bodies: HashMap<String, Body<'a>>,
    pub(super) words: HashSet<&'a str>,
    pub(super) is_edition: bool,
}

impl<'a> ProtoText<'a> {
    /// Reads a text that the parser has accepted.
    pub(super) fn read(text: &'a str) -> Self {
        let mut found = Self::default();
        let mut package = String::new();
        let mut closed = Vec::new();
        // One entry for each open brace, which is `None` unless the brace begins a message.
        let mut open: Vec<Option<(String, Body<'a>)>> = Vec::new();
        let mut statement = Vec::new();
        // While a `oneof` is open, the number of open braces including its own.
        let mut oneof_depth = None;

        for (at, token) in tokens(text) {
            if !matches!(token, "{" | "}" | ";" | "[") {
                found.words.insert(token);
                statement.push(token);
                continue;
            }

            match (open.last_mut(), &statement[..]) {
                (None, ["package", name @ ..]) => package = name.concat() + ".",
                (None, ["edition", ..]) => found.is_edition = true,
                (Some(Some((_, body))), words) => body.note(words),
                _ => {}
            }

            // A field's number counts for the nearest message, if the field is directly in it or in one of its oneofs.
            let owner =
                open.iter_mut().rev().enumerate().find_map(|(levels_up, one)| Some((levels_up, &mut one.as_mut()?.1)));
            if let (Some((levels_up, body)), [first, .., "=", last]) = (owner, &statement[..])
                && *first != "option"
                && (levels_up == 0 || oneof_depth == Some(body.depth + levels_up + 1))
            {
                body.highest = body.highest.max(number(last).unwrap_or(0));
            }

            if token == "{" {
                if matches!(statement[..], ["oneof", _]) {
                    oneof_depth = Some(open.len() + 1);
                }
                let name = match (open.last(), &statement[..]) {
                    (None, ["message", name]) => Some((*name).to_owned()),
                    (Some(Some((outer, _))), ["message", name]) => Some(format!("{outer}.{name}")),
                    _ => None,
                };
                open.push(name.map(|name| (name, Body { depth: open.len(), ..Body::default() })));
            } else if token == "}" {
                oneof_depth = oneof_depth.filter(|&braces| braces < open.len());
                closed.extend(open.pop().flatten().map(|(name, body)| (name, Body { end: at, ..body })));
            }
            statement.clear();
        }

        found.bodies = closed.into_iter().map(|(name, body)| (format!("{package}{name}"), body)).collect();
        found
    }

    /// Keeps new fields and messages from the numbers and type names of an earlier version, whose records may still be
    /// read.
    pub(super) fn remember(&mut self, earlier: &'a str) {
        let Self { bodies, words, .. } = Self::read(earlier);
        self.words.extend(words);
        for (name, before) in bodies {
            if let Some(body) = self.bodies.get_mut(&name) {
                body.highest = body.highest.max(before.highest);
            }
        }
    }
}

impl<'a> Body<'a> {
    fn note(&mut self, statement: &[&'a str]) {
        match *statement {
            ["message" | "enum" | "oneof", name] => _ = self.kept_names.insert(name),
            ["reserved" | "extensions", ref list @ ..] => {
                for item in list.split(|word| *word == ",") {
                    let (Some(&first), Some(&last)) = (item.first(), item.last()) else { continue };
                    match number(first).zip(number(last).or((last == "max").then_some(u64::MAX))) {
                        Some((first, last)) => self.kept_numbers.push(first..=last),
                        None => _ = self.kept_names.insert(first.trim_matches(['"', '\''])),
                    }
                }
            }
            _ => {}
        }
    }

    /// Puts lines in front of the closing brace. The offsets of later braces are then wrong.
    pub(super) fn append(&self, text: &mut String, lines: &[String]) {
        let before = text[..self.end].trim_end_matches([' ', '\t']);
        let indent = "  ".repeat(self.depth);
        let mut new = if before.ends_with('\n') { String::new() } else { "\n".to_owned() };
        for line in lines {
            new.extend([indent.as_str(), "  ", line, "\n"]);
        }
        text.replace_range(before.len()..self.end, &(new + &indent));
    }
}

fn number(word: &str) -> Option<u64> {
    match word.strip_prefix("0x").or(word.strip_prefix("0X")) {
        Some(digits) => u64::from_str_radix(digits, 16).ok(),
        None => u64::from_str_radix(word, if word.starts_with('0') { 8 } else { 10 }).ok(),
    }
}

/// Returns the words, strings and signs with their offsets, without comments.
fn tokens(text: &str) -> Vec<(usize, &str)> {
    let is_of_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut all = Vec::new();
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        let (length, counts) = if rest.starts_with("//") {
            (rest.find('\n'), false)
        } else if let Some(comment) = rest.strip_prefix("/*") {
            (comment.find("*/").map(|end| end + "/**/".len()), false)
        } else if matches!(first, '"' | '\'') {
            (string_length(rest, first), true)
        } else if is_of_word(first) {
            (rest.find(|letter| !is_of_word(letter)), true)
        } else {
            (Some(first.len_utf8()), !first.is_whitespace())
        };
        let length = length.unwrap_or(rest.len());
        all.extend(counts.then_some((at, &rest[..length])));
        at += length;
    }
    all
}

fn string_length(text: &str, quote: char) -> Option<usize> {
    let mut letters = text.char_indices().skip(1);
    loop {
        match letters.next()? {
            (_, '\\') => _ = letters.next(),
            (at, letter) if letter == quote => return Some(at + 1),
            _ => {}
        }
    }
}
