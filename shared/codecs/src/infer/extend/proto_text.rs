//! Finds where each message of a `.proto` text ends, and which field numbers and names it uses. New fields can then be
//! inserted into the text, and all else stays as it is written.

use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;

/// Where the body of a Protobuf message ends in the text, and which numbers and names a new field cannot have.
#[derive(Default)]
pub(super) struct Body<'a> {
    /// The byte offset of the message's closing brace in the `.proto` text.
    pub(super) end: usize,
    /// How many messages enclose this one. It is 0 for a top-level message.
    pub(super) depth: usize,
    /// The highest field number that the message uses, in this version of the schema or in an earlier one.
    pub(super) highest: u64,
    /// The field numbers that the message reserves, or leaves to extensions.
    pub(super) reserved_numbers: Vec<RangeInclusive<u64>>,
    /// The names that a new field cannot have: those that the message reserves, and those of its oneofs and nested
    /// types.
    pub(super) reserved_names: HashSet<&'a str>,
}

#[derive(Default)]
pub(super) struct ProtoText<'a> {
    /// The body of each message in the text, by the message's full name.
    pub(super) bodies: HashMap<String, Body<'a>>,
    pub(super) words: HashSet<&'a str>,
    pub(super) is_edition: bool,
}

impl<'a> ProtoText<'a> {
    /// Finds the messages of a text that the parser has accepted, with their ends and the numbers and names in use.
    pub(super) fn read(text: &'a str) -> Self {
        let mut proto = Self::default();
        let mut package_prefix = String::new();
        let mut braces = BraceStack::default();
        // The tokens since the last brace, semicolon or opening bracket.
        let mut statement = Vec::new();

        for (offset, token) in tokens(text) {
            if !matches!(token, "{" | "}" | ";" | "[") {
                proto.words.insert(token);
                statement.push(token);
                continue;
            }

            // Edition 2024 can put a visibility before a type.
            if matches!(statement[..], ["export" | "local", "message" | "enum", _]) {
                statement.remove(0);
            }

            match (braces.open.last_mut(), &statement[..]) {
                (None, ["package", name @ ..]) => package_prefix = name.concat() + ".",
                (None, ["edition", ..]) => proto.is_edition = true,
                (Some(Some((_, message_body))), words) => message_body.note_reservations(words),
                _ => {}
            }
            braces.note_field_number(&statement);

            match token {
                "{" => braces.enter(&statement),
                "}" => braces.leave(offset),
                _ => {}
            }
            statement.clear();
        }

        for (name, body) in braces.finished_messages {
            proto.bodies.insert(format!("{package_prefix}{name}"), body);
        }
        proto
    }

    /// Marks the field numbers and type names of an `earlier` version of the schema as taken, so that new fields and
    /// messages do not reuse them. Records of that version may still be read.
    pub(super) fn reserve_from_earlier_version(&mut self, earlier: &'a str) {
        let Self { bodies, words, .. } = Self::read(earlier);
        self.words.extend(words);
        for (name, before) in bodies {
            if let Some(body) = self.bodies.get_mut(&name) {
                body.highest = body.highest.max(before.highest);
            }
        }
    }
}

/// Tracks the braces that are open while a `.proto` text is read, and collects the messages that they enclose, by their
/// names without the package.
#[derive(Default)]
struct BraceStack<'a> {
    /// One entry for each open brace, which is `None` unless the brace begins a message.
    open: Vec<Option<(String, Body<'a>)>>,
    /// While a `oneof` is open, the number of open braces including its own.
    oneof_depth: Option<usize>,
    finished_messages: Vec<(String, Body<'a>)>,
}

impl BraceStack<'_> {
    /// Records that a brace opens after the tokens `statement`. If they are `message Name`, a new message begins.
    fn enter(&mut self, statement: &[&str]) {
        let depth = self.open.len();
        if matches!(statement, ["oneof", _]) {
            self.oneof_depth = Some(depth + 1);
        }

        let message_name = match (self.open.last(), statement) {
            (None, ["message", name]) => Some((*name).to_owned()),
            (Some(Some((outer, _))), ["message", name]) => Some(format!("{outer}.{name}")),
            _ => None,
        };
        self.open.push(message_name.map(|name| (name, Body { depth, ..Body::default() })));
    }

    /// Records that the innermost open brace closes at `offset`. If it began a message, that message is finished.
    fn leave(&mut self, offset: usize) {
        if self.oneof_depth.is_some_and(|depth| depth >= self.open.len()) {
            self.oneof_depth = None;
        }
        if let Some(Some((name, body))) = self.open.pop() {
            self.finished_messages.push((name, Body { end: offset, ..body }));
        }
    }

    /// Raises the innermost message's highest field number, if the field is directly in it or in one of its oneofs.
    fn note_field_number(&mut self, statement: &[&str]) {
        let [first_word, .., "=", number_text] = statement else { return };
        let open_count = self.open.len();
        let Some((_, body)) = self.open.iter_mut().rev().find_map(Option::as_mut) else { return };

        let is_directly_in_message = body.depth + 1 == open_count;
        let is_in_oneof = self.oneof_depth == Some(open_count);
        if *first_word != "option" && (is_directly_in_message || is_in_oneof) {
            body.highest = body.highest.max(number(number_text).unwrap_or(0));
        }
    }
}

impl<'a> Body<'a> {
    fn note_reservations(&mut self, statement: &[&'a str]) {
        match *statement {
            ["message" | "enum" | "oneof", name] => _ = self.reserved_names.insert(name),
            ["reserved" | "extensions", ref list @ ..] => {
                for item in list.split(|word| *word == ",") {
                    let (Some(&first), Some(&last)) = (item.first(), item.last()) else { continue };
                    match number(first).zip(number(last).or((last == "max").then_some(u64::MAX))) {
                        Some((first, last)) => self.reserved_numbers.push(first..=last),
                        None => _ = self.reserved_names.insert(first.trim_matches(['"', '\''])),
                    }
                }
            }
            _ => {}
        }
    }

    /// Inserts `lines` into `text` before this message's closing brace. The recorded offsets of that brace and all
    /// later ones are then out of date.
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

/// Splits a `.proto` text into words, strings and punctuation marks, each with its byte offset. Comments are left out.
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
