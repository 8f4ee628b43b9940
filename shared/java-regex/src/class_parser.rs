//! Parses the character classes of a regular expression, such as `[a-z&&[^aeiou]]`.

use crate::cursor::Cursor;
use crate::error::SyntaxError;
use crate::escape::{self, Escaped};
use crate::set::Set;

/// Parses a character class such as `[a-z]`, whose opening bracket has been consumed.
pub(crate) fn class(cursor: &mut Cursor) -> Result<Set, SyntaxError> {
    cursor.enter()?;
    let set = members(cursor)?;
    cursor.leave();
    Ok(set)
}

/// Reads a character class such as `[a-z&&[^aeiou]]`, from after its opening bracket through the closing one. Members
/// form a union, and `&&` intersects those before it with those after it.
fn members(cursor: &mut Cursor) -> Result<Set, SyntaxError> {
    let is_negated = cursor.skip('^');
    let mut left_operand: Option<Set> = None;
    let mut parts: Vec<Set> = Vec::new();

    loop {
        let has_members = left_operand.is_some() || !parts.is_empty();
        match cursor.peek() {
            // As the first member, `]` is an ordinary character.
            Some(']') if has_members => {
                cursor.advance();
                let set = intersection(left_operand, parts);
                return Ok(if is_negated { set.not() } else { set });
            }
            Some('[') => {
                cursor.advance();
                parts.push(class(cursor)?);
            }
            Some('&') if cursor.skip_text("&&") => {
                while cursor.skip('&') {}
                if matches!(cursor.peek(), Some(']')) {
                    // An empty right side changes nothing, but two empty sides are an error.
                    if !has_members {
                        return Err(cursor.error("Bad class syntax"));
                    }
                    continue;
                }
                if has_members {
                    left_operand = Some(intersection(left_operand, std::mem::take(&mut parts)));
                }
            }
            _ if cursor.letter().is_none() => return Err(cursor.error("Unclosed character class")),
            _ => parts.push(range(cursor)?),
        }
    }
}

/// Parses one member of a character class: a character, a range such as `a-z`, or an escape such as `\d`.
fn range(cursor: &mut Cursor) -> Result<Set, SyntaxError> {
    let first = match class_letter(cursor)? {
        Escaped::Char(c) => c.into(),
        Escaped::Surrogate(code) => code,
        Escaped::Set(set) => return Ok(set),
        Escaped::Node(_) => return Err(cursor.error("Illegal/unsupported escape sequence")),
    };
    if cursor.peek() != Some('-') {
        return Ok(between(first, first));
    }
    let after = cursor.second();
    if after.is_none_or(|letter| !letter.quoted && matches!(letter.c, '[' | ']')) {
        return Ok(between(first, first));
    }
    cursor.advance();
    match class_letter(cursor)? {
        Escaped::Char(last) if u32::from(last) >= first => Ok(between(first, last.into())),
        Escaped::Surrogate(last) if last >= first => Ok(between(first, last)),
        // Stored schemas may have a faulty range that begins with a surrogate.
        _ if char::from_u32(first).is_none() => Ok(Set::Nothing),
        _ => Err(cursor.error("Illegal character range")),
    }
}

fn between(first: u32, last: u32) -> Set {
    let first = char::from_u32(first).unwrap_or('\u{e000}');
    let last = char::from_u32(last).unwrap_or('\u{d7ff}');
    if first <= last { Set::Range(first, last) } else { Set::Nothing }
}

fn class_letter(cursor: &mut Cursor) -> Result<Escaped, SyntaxError> {
    if cursor.peek() == Some('\\') {
        cursor.advance();
        return escape::read(cursor, true);
    }
    match cursor.take() {
        Some(c) => Ok(Escaped::Char(c)),
        None => Err(cursor.error("Unclosed character class")),
    }
}

/// Returns the union of `parts`, intersected with `left`, the operand before `&&`, if there is one. If `parts` is
/// empty, `left` is returned unchanged.
fn intersection(left: Option<Set>, parts: Vec<Set>) -> Set {
    match left {
        None => Set::Any(parts),
        Some(left) if parts.is_empty() => left,
        Some(Set::All(mut operands)) => {
            operands.push(Set::Any(parts));
            Set::All(operands)
        }
        Some(left) => Set::All(vec![left, Set::Any(parts)]),
    }
}
