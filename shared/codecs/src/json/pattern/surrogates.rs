//! Escapes such as `\uD800`. A pair is one character, and a single one matches nothing, since no valid text has it.

use std::fmt::Write;
use std::ops::RangeInclusive;

const SURROGATES: RangeInclusive<u32> = 0xd800..=0xdfff;
const NOTHING: &str = r"\P{Any}";

pub(super) fn rewritten(mut rest: &str) -> String {
    let mut out = String::with_capacity(rest.len());
    let mut is_in_class = false;
    while let Some((mut low, written)) = next(&mut rest, true) {
        let is_lone = SURROGATES.contains(&low);
        let is_range = is_in_class && written != "]" && rest.starts_with('-') && !rest.starts_with("-]");
        let mut after = rest.get(1..).unwrap_or_default();

        if is_range
            && let Some((mut high, _)) = next(&mut after, !is_lone)
            && (is_lone || SURROGATES.contains(&high))
        {
            rest = after;
            if is_lone {
                low = SURROGATES.end() + 1;
            }
            if SURROGATES.contains(&high) {
                high = SURROGATES.start() - 1;
            }

            let start = if is_lone { r"\uE000" } else { written };
            // Writing to a text cannot fail.
            let _ = if low > high {
                out.write_str(NOTHING)
            } else {
                write!(out, "{start}-{}", char::from_u32(high).unwrap_or_default())
            };
        } else if is_lone {
            out.push_str(NOTHING);
        } else if low > 0xffff {
            out.extend(char::from_u32(low));
        } else {
            out.push_str(written);
            is_in_class = written == "[" || (is_in_class && written != "]");
        }
    }
    out
}

/// Takes a character or an escape off a pattern, and returns its code and its text. Other escapes than `\u` have the
/// code 0.
fn next<'a>(rest: &mut &'a str, joins_pairs: bool) -> Option<(u32, &'a str)> {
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
