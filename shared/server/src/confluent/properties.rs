//! Java's format of `.properties` files.

use std::str::Chars;

/// Parses the text of a Java properties file into names and values, in their order. The error names the line, but not
/// its text, which may be secret.
pub(super) fn parse(text: &str) -> Result<Vec<(String, String)>, String> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let mut lines = text.split(['\n', '\r']).map(str::trim_start).zip(1..);
    let mut pairs = Vec::new();
    while let Some((first, number)) = lines.next() {
        if first.is_empty() || first.starts_with(['#', '!']) {
            continue;
        }
        let mut line = first.to_owned();
        while ends_in_escape(&line) {
            line.pop();
            line.extend(lines.next().map(|(next, _)| next));
        }
        pairs.push(pair(&line).ok_or_else(|| format!("line {number}: \\u needs a character in 4 hexadecimal digits"))?);
    }
    Ok(pairs)
}

fn ends_in_escape(text: &str) -> bool {
    (text.len() - text.trim_end_matches('\\').len()) % 2 == 1
}

fn pair(line: &str) -> Option<(String, String)> {
    let mut separators = line.match_indices(['=', ':', ' ', '\t', '\u{c}']).map(|(at, _)| at);
    let (name, rest) = line.split_at(separators.find(|&at| !ends_in_escape(&line[..at])).unwrap_or(line.len()));
    let rest = rest.trim_start();
    Some((unescaped(name)?, unescaped(rest.strip_prefix(['=', ':']).unwrap_or(rest).trim_start())?))
}

fn unescaped(text: &str) -> Option<String> {
    // Two escapes may make one character.
    let mut units = Vec::new();
    let mut rest = text.chars();
    while let Some(next) = rest.next() {
        let plain = match (next == '\\').then(|| rest.next()).flatten() {
            Some('u') => {
                units.push(code_unit(&mut rest)?);
                continue;
            }
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some('f') => '\u{c}',
            escaped => escaped.unwrap_or(next),
        };
        units.extend_from_slice(plain.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16(&units).ok()
}

fn code_unit(rest: &mut Chars<'_>) -> Option<u16> {
    (0..4).try_fold(0, |unit, _| Some(unit * 16 + rest.next()?.to_digit(16)?))?.try_into().ok()
}
