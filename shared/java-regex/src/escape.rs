//! Parses the backslash escapes of a regular expression, such as `\d` and `\p{L}`.

use crate::ast::{Assert, Node};
use crate::cursor::Cursor;
use crate::error::SyntaxError;
use crate::property;
use crate::set::{NamedClass, Set};

/// What a backslash escape in a regular expression stands for, such as a character for `\n` or a set for `\d`.
pub(crate) enum Escaped {
    /// An unpaired UTF-16 surrogate such as `\uD800`. No Rust string contains one, but it can bound a character range.
    Surrogate(u32),
    Char(char),
    Set(Set),
    /// An escape that is allowed only outside character classes, such as an anchor or a back reference.
    Node(Node),
}

/// Reads an escape after its backslash. `in_class` is true within `[…]`, which allows no anchors or back references.
pub(crate) fn read(cursor: &mut Cursor, in_class: bool) -> Result<Escaped, SyntaxError> {
    let Some(c) = cursor.take() else {
        return Err(cursor.error("Unexpected internal error"));
    };

    let set = |named| Ok(Escaped::Set(Set::Named(named)));
    let negated_set = |named| Ok(Escaped::Set(Set::Named(named).not()));
    match c {
        'd' => set(NamedClass::Digit),
        'D' => negated_set(NamedClass::Digit),
        's' => set(NamedClass::Space),
        'S' => negated_set(NamedClass::Space),
        'w' => set(NamedClass::Word),
        'W' => negated_set(NamedClass::Word),
        'h' => set(NamedClass::HorizontalSpace),
        'H' => negated_set(NamedClass::HorizontalSpace),
        'v' => set(NamedClass::VerticalSpace),
        'V' => negated_set(NamedClass::VerticalSpace),
        'p' => property(cursor).map(Escaped::Set),
        'P' => property(cursor).map(|set| Escaped::Set(set.not())),
        'a' => Ok(Escaped::Char('\u{7}')),
        'e' => Ok(Escaped::Char('\u{1b}')),
        'f' => Ok(Escaped::Char('\u{c}')),
        'n' => Ok(Escaped::Char('\n')),
        'r' => Ok(Escaped::Char('\r')),
        't' => Ok(Escaped::Char('\t')),
        'c' => control(cursor),
        '0' => octal(cursor),
        'x' => hexadecimal(cursor),
        'u' => unicode(cursor),
        'N' => name(cursor),
        _ if c.is_ascii_alphanumeric() && in_class => Err(unsupported(cursor)),
        '1'..='9' => Ok(Escaped::Node(back_reference(cursor, c))),
        _ if c.is_ascii_alphabetic() => outside_of_classes(cursor, c).map(Escaped::Node),
        _ => Ok(Escaped::Char(c)),
    }
}

fn outside_of_classes(cursor: &mut Cursor, c: char) -> Result<Node, SyntaxError> {
    match c {
        'A' | 'G' => Ok(Node::Assert(Assert::Start)),
        'Z' => Ok(Node::Assert(Assert::LastLineEnd)),
        'z' => Ok(Node::Assert(Assert::End)),
        'b' => {
            if cursor.peek() == Some('{') && !cursor.skip_text("{g}") {
                return Err(unsupported(cursor));
            }
            Ok(Node::Assert(Assert::WordBoundary))
        }
        'B' => Ok(Node::Assert(Assert::NoWordBoundary)),
        'R' => {
            let pair = Node::Sequence(vec![cursor.literal('\r'), cursor.literal('\n')]);
            Ok(Node::Either(vec![pair, Node::Set(Set::Named(NamedClass::VerticalSpace))]))
        }
        'X' => Ok(Node::Set(Set::Named(NamedClass::Everything))),
        'k' => named_reference(cursor),
        _ => Err(unsupported(cursor)),
    }
}

fn unsupported(cursor: &Cursor) -> SyntaxError {
    cursor.error("Illegal/unsupported escape sequence")
}

fn property(cursor: &mut Cursor) -> Result<Set, SyntaxError> {
    let first = cursor.take().ok_or_else(|| cursor.error("Illegal/unsupported escape sequence"))?;
    if first != '{' {
        return property::find(&first.to_string()).map_err(|what| cursor.error(&what));
    }
    let name = cursor.until('}').ok_or_else(|| cursor.error("Unclosed character family"))?;
    if name.is_empty() {
        return Err(cursor.error("Empty character family"));
    }
    property::find(&name).map_err(|what| cursor.error(&what))
}

fn control(cursor: &mut Cursor) -> Result<Escaped, SyntaxError> {
    let c = cursor.take().ok_or_else(|| cursor.error("Illegal control escape sequence"))?;
    Ok(Escaped::Char(char::from_u32(u32::from(c) ^ 64).unwrap_or(c)))
}

fn octal(cursor: &mut Cursor) -> Result<Escaped, SyntaxError> {
    let mut value = 0;
    let mut count = 0;
    while let Some(digit) = cursor.peek_plain().and_then(|c| c.to_digit(8)) {
        // Three digits only if the first is at most 3.
        if count == 3 || (count == 2 && value > 0o37) {
            break;
        }
        value = value * 8 + digit;
        count += 1;
        cursor.advance();
    }
    match char::from_u32(value) {
        Some(c) if count > 0 => Ok(Escaped::Char(c)),
        _ => Err(cursor.error("Illegal octal escape sequence")),
    }
}

fn hexadecimal(cursor: &mut Cursor) -> Result<Escaped, SyntaxError> {
    if cursor.peek_plain() != Some('{') {
        let code = cursor.hex_digits(2).ok_or_else(|| cursor.error("Illegal hexadecimal escape sequence"))?;
        return Ok(Escaped::Char(char::from_u32(code).unwrap_or('\0')));
    }
    cursor.advance();
    let digits = cursor.until('}').ok_or_else(|| cursor.error("Unclosed hexadecimal escape sequence"))?;
    let code = u32::from_str_radix(&digits, 16).ok().filter(|code| *code <= 0x10_FFFF);
    let code = code.ok_or_else(|| cursor.error("Illegal hexadecimal escape sequence"))?;
    Ok(char::from_u32(code).map_or(Escaped::Surrogate(code), Escaped::Char))
}

fn unicode(cursor: &mut Cursor) -> Result<Escaped, SyntaxError> {
    let illegal = "Illegal Unicode escape sequence";
    let code = cursor.hex_digits(4).ok_or_else(|| cursor.error(illegal))?;
    let mark = cursor.position;
    if (0xD800..0xDC00).contains(&code) && cursor.skip_text("\\u") {
        match cursor.hex_digits(4) {
            Some(low) if (0xDC00..0xE000).contains(&low) => {
                let full = 0x1_0000 + ((code - 0xD800) << 10) + (low - 0xDC00);
                return Ok(char::from_u32(full).map_or(Escaped::Set(Set::Nothing), Escaped::Char));
            }
            _ => cursor.position = mark,
        }
    }

    Ok(char::from_u32(code).map_or(Escaped::Surrogate(code), Escaped::Char))
}

/// Parses the escape `\N{name}`. This crate has no table of Unicode character names, so the escape matches nothing.
fn name(cursor: &mut Cursor) -> Result<Escaped, SyntaxError> {
    if cursor.peek_plain() != Some('{') {
        return Err(cursor.error("Illegal character name escape sequence"));
    }
    cursor.advance();
    match cursor.until('}') {
        Some(name) if !name.is_empty() => Ok(Escaped::Set(Set::Nothing)),
        _ => Err(cursor.error("Unclosed character name escape sequence")),
    }
}

fn back_reference(cursor: &mut Cursor, first: char) -> Node {
    let mut number = first.to_digit(10).unwrap_or(0) as usize;
    // Another digit belongs to the number if there is a group of that number.
    while let Some(digit) = cursor.peek_plain().and_then(|c| c.to_digit(10)) {
        let longer = number * 10 + digit as usize;
        if longer > cursor.groups {
            break;
        }
        number = longer;
        cursor.advance();
    }
    Node::Back(number, cursor.fold())
}

fn named_reference(cursor: &mut Cursor) -> Result<Node, SyntaxError> {
    if cursor.take() != Some('<') {
        return Err(cursor.error("\\k is not followed by '<' for named capturing group"));
    }
    let name = cursor.group_name()?;
    match cursor.names.get(&name) {
        Some(number) => Ok(Node::Back(*number, cursor.fold())),
        None => Err(cursor.error(&format!("named capturing group <{name}> does not exist"))),
    }
}
