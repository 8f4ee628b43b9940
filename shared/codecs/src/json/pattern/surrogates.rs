//! Rewrites the escapes of UTF-16 surrogates, such as `\uD800`, in a regular expression. A pair becomes one character,
//! and a single one matches nothing, since no valid text has it.

use std::ops::RangeInclusive;

const SURROGATES: RangeInclusive<u32> = 0xd800..=0xdfff;
const NOTHING: &str = r"\P{Any}";

/// Returns a pattern without escapes of UTF-16 surrogates. A pair becomes its character, a lone surrogate becomes a
/// class that matches nothing, and a range in a class is cut so that neither of its ends is a surrogate.
pub(super) fn rewritten(mut rest: &str) -> String {
    let mut out = String::with_capacity(rest.len());
    let mut is_in_class = false;
    while let Some((code, spelling)) = take_char(&mut rest, true) {
        let is_lone_surrogate = SURROGATES.contains(&code);
        let begins_range = is_in_class && spelling != "]" && rest.starts_with('-') && !rest.starts_with("-]");
        let mut after_dash = rest.get(1..).unwrap_or_default();

        if begins_range
            && let Some((end_code, _)) = take_char(&mut after_dash, !is_lone_surrogate)
            && (is_lone_surrogate || SURROGATES.contains(&end_code))
        {
            rest = after_dash;
            push_cut_range(&mut out, spelling, code, end_code);
        } else if is_lone_surrogate {
            out.push_str(NOTHING);
        } else if code > 0xffff {
            out.extend(char::from_u32(code));
        } else {
            out.push_str(spelling);
            is_in_class = spelling == "[" || (is_in_class && spelling != "]");
        }
    }
    out
}

/// Appends the range from `start` to `end` of a regular expression's character class to `out`. An end that is a UTF-16
/// surrogate moves inwards to the nearest character. If no character is left, the range matches nothing.
fn push_cut_range(out: &mut String, mut start_spelling: &str, mut start: u32, mut end: u32) {
    if SURROGATES.contains(&start) {
        start = SURROGATES.end() + 1;
        start_spelling = r"\uE000";
    }
    if SURROGATES.contains(&end) {
        end = SURROGATES.start() - 1;
    }

    if start > end {
        out.push_str(NOTHING);
    } else {
        out.push_str(start_spelling);
        out.push('-');
        out.push(char::from_u32(end).unwrap_or_default());
    }
}

/// Removes the first character or escape from the pattern `rest`, and returns its code point and its spelling. An
/// escape other than `\u` gets the code 0. With `joins_pairs`, two escapes that form a surrogate pair count as one.
fn take_char<'a>(rest: &mut &'a str, joins_pairs: bool) -> Option<(u32, &'a str)> {
    let unit = |at: usize| u32::from_str_radix(rest.get(at..at + 6)?.strip_prefix(r"\u")?, 16).ok();
    let mut letters = rest.chars();
    let (code, length) = match (letters.next()?, unit(0), unit(6)) {
        (_, Some(high @ 0xd800..0xdc00), Some(low @ 0xdc00..0xe000)) if joins_pairs => {
            (0x10000 + ((high - 0xd800) << 10) + low - 0xdc00, 12)
        }
        (_, Some(code), _) => (code, 6),
        ('\\', ..) => (0, 1 + letters.next().map_or(0, char::len_utf8)),
        (letter, ..) => (letter.into(), letter.len_utf8()),
    };
    let (written, after) = rest.split_at(length);
    *rest = after;
    Some((code, written))
}
