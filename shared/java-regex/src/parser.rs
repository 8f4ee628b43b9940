//! Parses a regular expression into a syntax tree, by the grammar of `java.util.regex.Pattern`.

use crate::ast::{Assert, Look, Node, Repeat};
use crate::class_parser;
use crate::cursor::{Cursor, Flags};
use crate::error::SyntaxError;
use crate::escape::{self, Escaped};
use crate::fold::CaseFolding;
use crate::set::{NamedClass, Set};

/// Parses a regular expression in Java's syntax into a syntax tree.
///
/// # Errors
/// [`SyntaxError`] if Java refuses it, or if it nests more than `MAX_NESTING` levels deep.
pub(crate) fn parse(text: &str) -> Result<Node, SyntaxError> {
    let mut parser = Parser { cursor: Cursor::new(text) };
    let node = parser.either()?;
    match parser.cursor.peek() {
        None => Ok(node),
        Some(')') => Err(parser.cursor.error("Unmatched closing ')'")),
        Some(_) => Err(parser.cursor.error("Unexpected internal error")),
    }
}

struct Parser {
    cursor: Cursor,
}

impl Parser {
    fn set(&self, set: Set) -> Node {
        match self.cursor.fold() {
            CaseFolding::None => Node::Set(set),
            fold => Node::Set(Set::Folded(Box::new(set), fold)),
        }
    }

    fn either(&mut self) -> Result<Node, SyntaxError> {
        let mut branches = vec![self.sequence()?];
        while self.cursor.skip('|') {
            branches.push(self.sequence()?);
        }
        Ok(if branches.len() == 1 { branches.remove(0) } else { Node::Either(branches) })
    }

    fn sequence(&mut self) -> Result<Node, SyntaxError> {
        let mut parts = Vec::new();
        loop {
            let next = self.cursor.peek();
            if self.cursor.letter().is_none() || matches!(next, Some('|' | ')')) {
                return Ok(Node::Sequence(parts));
            }
            let part = match next {
                Some(c @ ('*' | '+' | '?')) => {
                    self.cursor.advance();
                    return Err(self.cursor.error(&format!("Dangling meta character '{c}'")));
                }
                // A count at the beginning repeats an empty part.
                Some('{') => Node::Nothing,
                _ => self.atom(next)?,
            };
            parts.push(self.repeated(part)?);
        }
    }

    /// Reads one element without its quantifier: a group, a class, an escape, an anchor or a character. `next` is the
    /// character at the cursor, or `None` if that is quoted by `\Q…\E` and so means only itself.
    fn atom(&mut self, next: Option<char>) -> Result<Node, SyntaxError> {
        let Some(c) = next else {
            let c = self.cursor.take().unwrap_or_default();
            return Ok(self.cursor.literal(c));
        };

        self.cursor.advance();
        match c {
            '(' => self.group(),
            '[' => {
                let set = class_parser::class(&mut self.cursor)?;
                Ok(self.set(set))
            }
            '\\' => Ok(match escape::read(&mut self.cursor, false)? {
                Escaped::Char(c) => self.cursor.literal(c),
                Escaped::Set(set) => self.set(set),
                Escaped::Surrogate(_) => self.set(Set::Nothing),
                Escaped::Node(node) => node,
            }),
            '^' if self.cursor.flags.has(Flags::MANY_LINES) => Ok(Node::Assert(Assert::LineStart)),
            '^' => Ok(Node::Assert(Assert::Start)),
            '$' if self.cursor.flags.has(Flags::MANY_LINES) => Ok(Node::Assert(Assert::LineEnd)),
            '$' => Ok(Node::Assert(Assert::LastLineEnd)),
            '.' if self.cursor.flags.has(Flags::DOT_ALL) => Ok(Node::Set(Set::Named(NamedClass::Everything))),
            '.' if self.cursor.flags.has(Flags::UNIX_LINES) => Ok(Node::Set(Set::Range('\n', '\n').not())),
            '.' => Ok(Node::Set(Set::Named(NamedClass::Terminator).not())),
            _ => Ok(self.cursor.literal(c)),
        }
    }

    /// Wraps `node` in a repetition if a quantifier such as `*` or `{2,5}` follows, and otherwise returns it as it is.
    fn repeated(&mut self, node: Node) -> Result<Node, SyntaxError> {
        let (min, max) = match self.cursor.peek() {
            Some('?') => (0, Some(1)),
            Some('*') => (0, None),
            Some('+') => (1, None),
            Some('{') => return self.counted(node),
            _ => return Ok(node),
        };
        self.cursor.advance();
        Ok(self.with_manner(node, min, max))
    }

    fn counted(&mut self, node: Node) -> Result<Node, SyntaxError> {
        self.cursor.advance();
        if !self.cursor.peek_plain().is_some_and(|c| c.is_ascii_digit()) {
            return Err(self.cursor.error("Illegal repetition"));
        }
        let min = self.count()?;
        let mut max = Some(min);
        if self.cursor.skip(',') {
            let digit = self.cursor.peek_plain().is_some_and(|c| c.is_ascii_digit());
            max = if digit { Some(self.count()?) } else { None };
        }
        if !self.cursor.skip('}') {
            return Err(self.cursor.error("Unclosed counted closure"));
        }
        if max.is_some_and(|max| max < min) {
            return Err(self.cursor.error("Illegal repetition range"));
        }
        Ok(self.with_manner(node, min, max))
    }

    fn count(&mut self) -> Result<u32, SyntaxError> {
        let mut count: u32 = 0;
        while let Some(digit) = self.cursor.peek_plain().and_then(|c| c.to_digit(10)) {
            let next = count.checked_mul(10).and_then(|count| count.checked_add(digit));
            let next = next.filter(|count| i32::try_from(*count).is_ok());
            count = next.ok_or_else(|| self.cursor.error("Illegal repetition range"))?;
            self.cursor.advance();
        }
        Ok(count)
    }

    /// Builds the repetition of `node`, after reading the `?` (lazy) or `+` (possessive) that may follow a quantifier.
    fn with_manner(&mut self, node: Node, min: u32, max: Option<u32>) -> Node {
        let lazy = self.cursor.skip('?');
        let repeat = Node::Repeat(Box::new(Repeat { node, min, max, greedy: !lazy }));
        if !lazy && self.cursor.skip('+') { Node::Atomic(Box::new(repeat)) } else { repeat }
    }

    /// Reads a group after its opening parenthesis: a capturing group, or one of the forms that begin with `(?`.
    fn group(&mut self) -> Result<Node, SyntaxError> {
        // Flags that are set within a group end with it.
        let outer_flags = self.cursor.flags;
        if !self.cursor.skip_text("?") {
            self.cursor.groups += 1;
            let number = self.cursor.groups;
            let node = self.rest_of_group(outer_flags)?;
            return Ok(Node::Group(Box::new(node), number));
        }

        if self.cursor.skip_text("<=") || self.cursor.skip_text("<!") {
            let negative = self.cursor.previous() == Some('!');
            let node = self.rest_of_group(outer_flags)?;
            let behind = node.lengths();
            if behind.is_none() {
                return Err(self.cursor.error("Look-behind group does not have an obvious maximum length"));
            }
            return Ok(Node::Look(Box::new(Look { node, negative, behind })));
        }

        match self.cursor.take() {
            Some(':') => self.rest_of_group(outer_flags),
            Some(c @ ('=' | '!')) => {
                let node = self.rest_of_group(outer_flags)?;
                Ok(Node::Look(Box::new(Look { node, negative: c == '!', behind: None })))
            }
            Some('>') => Ok(Node::Atomic(Box::new(self.rest_of_group(outer_flags)?))),
            Some('<') => self.named_group(outer_flags),
            Some(_) => {
                // The character is the first of the flags, as in `(?i)`, so it must be read again.
                self.cursor.position -= 1;
                self.flag_group(outer_flags)
            }
            None => Err(self.cursor.error("Unknown inline modifier")),
        }
    }

    fn named_group(&mut self, flags: Flags) -> Result<Node, SyntaxError> {
        let name = self.cursor.group_name()?;
        self.cursor.groups += 1;
        let number = self.cursor.groups;
        if self.cursor.names.insert(name.clone(), number).is_some() {
            return Err(self.cursor.error(&format!("Named capturing group <{name}> is already defined")));
        }
        let node = self.rest_of_group(flags)?;
        Ok(Node::Group(Box::new(node), number))
    }

    fn rest_of_group(&mut self, flags: Flags) -> Result<Node, SyntaxError> {
        self.cursor.enter()?;
        let node = self.either()?;
        self.cursor.leave();
        if !self.cursor.skip(')') {
            return Err(self.cursor.error("Unclosed group"));
        }
        self.cursor.flags = flags;
        Ok(node)
    }

    /// Parses inline flags: `(?i)`, which applies to the end of the enclosing group, or `(?i:…)`, for its content only.
    fn flag_group(&mut self, before: Flags) -> Result<Node, SyntaxError> {
        let mut on = true;
        while let Some(c) = self.cursor.take() {
            let flag = match c {
                'i' => Flags::ANY_CASE,
                'd' => Flags::UNIX_LINES,
                'm' => Flags::MANY_LINES,
                's' => Flags::DOT_ALL,
                'u' | 'U' => Flags::UNICODE_CASE,
                'x' => Flags::COMMENTS,
                // The flag for canonical equivalence has no effect here.
                'c' => continue,
                '-' if on => {
                    on = false;
                    continue;
                }
                ')' => return Ok(Node::Nothing),
                ':' => return self.rest_of_group(before),
                _ => break,
            };
            self.cursor.flags.set(flag, on);
        }
        Err(self.cursor.error("Unknown inline modifier"))
    }
}
