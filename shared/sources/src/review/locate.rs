//! The line of a finding. The parsed models have no positions, so its path is followed in the text of the file, as far as it leads:
//! what was removed is reported at the type that had it.

use super::report::Finding;
use crate::text::SchemaText;
use registrar_model::SchemaType;

pub(super) struct Source<'a> {
    schema: &'a SchemaText,
    is_json: bool,
    tokens: Vec<Token<'a>>,
}

/// A word, a sign, or a string without its quotes.
struct Token<'a> {
    text: &'a str,
    is_sign: bool,
    line: usize,
    /// The brackets that are open around it. A bracket itself is outside.
    depth: usize,
}

fn tokens(text: &str) -> Vec<Token<'_>> {
    let (mut rest, mut line, mut depth, mut all) = (text, 1, 0_usize, Vec::new());
    let is_word = |one: char| one.is_alphanumeric() || "_$-".contains(one);
    while let Some(first) = rest.chars().next() {
        let (length, word) = if rest.starts_with("//") {
            (rest.find('\n').unwrap_or(rest.len()), None)
        } else if rest.starts_with("/*") {
            (rest.find("*/").map_or(rest.len(), |end| end + 2), None)
        } else if first == '"' {
            let mut is_escaped = false;
            let is_end = |one: char| {
                !std::mem::replace(&mut is_escaped, false) && {
                    is_escaped = one == '\\';
                    one == '"' || one == '\n'
                }
            };
            let end = rest[1..].find(is_end).map_or(rest.len(), |end| end + 1);
            (rest.len().min(end + 1), Some(&rest[1..end]))
        } else if is_word(first) {
            let end = rest.find(|one| !is_word(one)).unwrap_or(rest.len());
            (end, Some(&rest[..end]))
        } else {
            depth = depth.saturating_sub("}]".contains(first).into());
            all.extend((!first.is_whitespace()).then(|| Token {
                text: &rest[..first.len_utf8()],
                is_sign: true,
                line,
                depth,
            }));
            depth += usize::from("{[".contains(first));
            (first.len_utf8(), None)
        };
        all.extend(word.map(|text| Token { text, is_sign: false, line, depth }));
        line += rest[..length].matches('\n').count();
        rest = &rest[length..];
    }
    all
}

/// Returns the line that a parser names.
fn named_line(message: &str) -> Option<usize> {
    let after = message.rsplit_once("at line ").or_else(|| message.split_once("error in :"))?.1;
    after.split(|one: char| !one.is_ascii_digit()).next()?.parse().ok().filter(|&line| line > 0)
}

impl<'a> Source<'a> {
    pub(super) fn new(schema: &'a SchemaText, text: &'a str) -> Self {
        Self {
            schema,
            is_json: schema.schema_type != SchemaType::Protobuf && !schema.is_converted(),
            tokens: tokens(text),
        }
    }

    pub(super) fn line_of(&self, finding: &Finding) -> usize {
        let start = self.schema.member.iter().filter_map(|name| name.rsplit('.').next());
        let start = self.by_names(0, start);
        let found = match finding.path.as_deref() {
            None => match named_line(&finding.message).filter(|_| !self.schema.is_converted()) {
                Some(line) => return line,
                None => self.by_message(&finding.message).unwrap_or(start),
            },
            Some(path) if !path.starts_with(['#', '/']) => self.by_names(start, path.split('.')),
            Some(path) => self.by_path(start, path, finding),
        };
        self.tokens.get(found).map_or(1, |token| token.line)
    }

    fn by_path(&self, start: usize, path: &str, finding: &Finding) -> usize {
        let steps: Vec<_> = path.split('/').skip(1).map(|step| step.replace("~1", "/").replace("~0", "~")).collect();
        let steps = steps.iter().map(String::as_str).filter(|step| !step.is_empty());
        match self.schema.schema_type {
            // The positions of a forward difference are those of the old version.
            SchemaType::Avro if !self.is_json || finding.direction == Some("forward") => {
                self.by_names(start, finding.field.iter().flat_map(|field| field.split('.')))
            }
            _ if self.is_json => self.by_pointer(steps),
            _ => self.by_names(start, steps),
        }
    }

    /// Finds the name that a message ends with or quotes, such as that of an unknown type.
    fn by_message(&self, message: &str) -> Option<usize> {
        let words = message.split([' ', '\'', '"', '`', ',']).map(|word| word.trim_end_matches([':', '.']));
        words.rev().filter(|word| word.len() > 1).take(6).find_map(|word| {
            let short = word.rsplit('.').next().unwrap_or(word);
            self.tokens
                .iter()
                .position(|token| token.text == word)
                .or_else(|| self.tokens.iter().position(|token| token.text == short))
        })
    }

    /// Finds each name after the one before it, and prefers the least nested place where it is declared.
    fn by_names<'n>(&self, start: usize, names: impl Iterator<Item = &'n str>) -> usize {
        const DECLARING: [&str; 7] = ["message", "enum", "record", "error", "fixed", "oneof", "="];
        let mut at = start;
        for name in names {
            let depth = self.tokens.get(at).map_or(0, |token| token.depth);
            let is_inside = |&place: &usize| {
                at == 0
                    || !(self.tokens[place].is_sign
                        && self.tokens[place].text == "}"
                        && self.tokens[place].depth <= depth.saturating_sub(self.is_json.into()))
            };
            let is_named = |&place: &usize| {
                self.tokens[place].text.rsplit('.').next() == Some(name) || self.tokens[place].text == name
            };
            let places = (at + 1..self.tokens.len()).take_while(is_inside).filter(is_named);
            let is_declared = |place: usize| {
                let before = |steps| place.checked_sub(steps).map_or("", |before| self.tokens[before].text);
                DECLARING.contains(&before(1)) || before(2) == "name"
            };
            at = places.min_by_key(|&place| (!is_declared(place), self.tokens[place].depth)).unwrap_or(at);
        }
        at
    }

    fn by_pointer<'n>(&self, steps: impl Iterator<Item = &'n str>) -> usize {
        let (mut value, mut shown) = (0, 0);
        for step in steps {
            let Some(open) = self.tokens.get(value).filter(|token| token.is_sign) else { break };
            let inside = (value + 1..self.tokens.len()).take_while(|&place| self.tokens[place].depth > open.depth);
            let follows_a_separator = |&place: &usize| {
                let before = &self.tokens[place - 1];
                place == value + 1 || (before.is_sign && before.text == "," && before.depth == open.depth + 1)
            };
            let mut starts = inside.filter(follows_a_separator);
            let found = if open.text == "[" {
                step.parse().ok().and_then(|index| starts.nth(index)).map(|item| (item, item))
            } else {
                starts.find(|&key| self.tokens[key].text == step).map(|key| (key + 2, key))
            };
            let Some(found) = found else { break };
            (value, shown) = found;
        }
        shown
    }
}
