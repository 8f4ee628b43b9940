//! Edits of Protobuf.

use super::file::{File, Splice};
use crate::tokens::Token;
use registrar_formats::review::{Edit, Site};
use std::ops::Range;

impl File<'_> {
    /// `renumbered` counts the new numbers that the message has got.
    pub(super) fn protobuf(&self, site: &Site, edit: &Edit, renumbered: &mut i32) -> Option<Vec<Splice>> {
        let owner = *self.parts.types.get(&site.owner)?;
        let name = site.member.as_ref()?;
        let field = || self.parts.field(owner, name);
        match edit {
            Edit::Optional => {
                let mut statement =
                    (0..field()?).rev().take_while(|&at| !matches!(self.parts.tokens[at].text, ";" | "{" | "}"));
                Some(vec![(
                    self.bytes(statement.find(|&at| self.parts.tokens[at].text == "required")?),
                    "optional".to_owned(),
                )])
            }
            Edit::Reserve(number) if self.is_for_extensions(owner, *number) => None,
            Edit::Reserve(number) => {
                let quote = if self.parts.tokens[0].text == "edition" { "" } else { "\"" };
                let is_taken = self.parts.inside(owner).any(|at| self.parts.tokens[at].text == name);
                let by_name = (!is_taken).then(|| self.reserved(owner, &format!("{quote}{name}{quote}")));
                Some([self.reserved(owner, &number.to_string())].into_iter().chain(by_name).collect())
            }
            Edit::Renumber(old, free) => {
                let number = free.checked_add(*renumbered).filter(|&number| !self.is_for_extensions(owner, number))?;
                *renumbered += 1;
                Some(vec![(self.bytes(field()? + 2), number.to_string()), self.reserved(owner, &old.to_string())])
            }
            Edit::Alias(_) | Edit::EnumDefault(_) => None,
        }
    }

    /// A registry lets a reservation overlap `extensions`, but `protoc` does not. A bound that is not decimal counts as
    /// open.
    fn is_for_extensions(&self, owner: usize, number: i32) -> bool {
        let tokens = &self.parts.tokens;
        let bound = |token: &Token<'_>| if token.text.starts_with('0') { None } else { token.text.parse::<i32>().ok() };
        let covers = |range: &[Token<'_>]| {
            range.first().and_then(bound).is_none_or(|first| first <= number)
                && range.last().and_then(bound).is_none_or(|last| number <= last)
        };
        let begins = |&at: &usize| {
            tokens[at].text == "extensions" && tokens[at + 1].text.starts_with(|one: char| one.is_ascii_digit())
        };
        self.parts.inside(owner).filter(begins).any(|at| {
            let ranges = tokens[at + 1..].split(|one| one.is(";") || one.is("[")).next().unwrap_or_default();
            ranges.split(|one| one.is(",")).any(covers)
        })
    }

    /// Returns the bytes of the statement or block that has a token.
    fn statement(&self, at: usize) -> Option<Range<usize>> {
        let tokens = &self.parts.tokens;
        let first =
            tokens[..at].iter().rposition(|one| one.is(";") || one.is("{") || one.is("}")).map_or(0, |end| end + 1);
        let last =
            at + tokens[at..].iter().position(|one| one.depth == tokens[at].depth && (one.is(";") || one.is("}")))?;
        Some(self.bytes(first).start..self.bytes(last).end)
    }

    /// Gives a field or constant another number. With `is_moved_last`, its statement also goes to the end of its type.
    pub(super) fn set_number(&self, site: &Site, number: i32, is_moved_last: bool) -> Option<Vec<Splice>> {
        let owner = *self.parts.types.get(&site.owner)?;
        let field = self.parts.field(owner, site.member.as_ref()?)?;
        if self.is_for_extensions(owner, number) {
            return None;
        }
        let digits = self.bytes(field + 2);
        if !is_moved_last {
            return Some(vec![(digits, number.to_string())]);
        }
        let statement = self.statement(field)?;
        let head = &self.text[statement.start..digits.start];
        let tail = &self.text[digits.end..statement.end];
        let next_text = self.text.len() - self.text[statement.end..].trim_start().len();
        let removal = (statement.start..next_text, String::new());
        Some(vec![removal, self.with_statement(owner, &format!("{head}{number}{tail}"))])
    }

    fn reserved(&self, owner: usize, what: &str) -> Splice {
        self.with_statement(owner, &format!("reserved {what};"))
    }

    /// Adds a statement at the end of a type, below any comment there.
    fn with_statement(&self, owner: usize, statement: &str) -> Splice {
        let close = self.parts.ends[owner];
        let outer = self.lead(close);
        let inner = self.lead(owner + 1);
        if outer == " " {
            return self.before(close, format!("{statement} "));
        }
        let lead = if inner == " " || owner + 1 == close { format!("{outer}  ") } else { inner.to_owned() };
        let at = self.bytes(close).start - outer.len();
        (at..at, format!("{lead}{statement}"))
    }
}
