//! URIs as `java.net.URI` reads and resolves them: `..` stays if it has nothing to remove, and a base without a path is
//! only extended.

/// The most bytes that the URI in a `$id` or `$ref` may have, not counting its fragment.
const MAX_LENGTH: usize = 2_000;

/// The five components of an absolute or relative URI, as slices of its text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct UriParts<'a> {
    scheme: Option<&'a str>,
    authority: Option<&'a str>,
    path: &'a str,
    query: Option<&'a str>,
    fragment: Option<&'a str>,
}

/// Checks that `text` is a valid URI reference. The error is a message that says what is wrong.
pub(crate) fn check(text: &str) -> Result<(), String> {
    if is_plain_fragment(text) {
        return Ok(());
    }
    let parts = cut(text);
    check_length(text)?;
    if let Some((index, _)) = text.char_indices().find(|(_, c)| !is_legal(*c)) {
        return Err(format!("Illegal character in a URI at index {index}: {text}"));
    }
    if text.matches('#').count() > 1 {
        return Err(format!("More than one fragment in a URI: {text}"));
    }
    if has_bad_escape(text) {
        return Err(format!("Malformed escape pair in a URI: {text}"));
    }

    let authority = parts.authority.unwrap_or_default();
    let opening_brackets = authority.matches('[').count();
    let closing_brackets = authority.matches(']').count();
    if opening_brackets != closing_brackets || opening_brackets > 1 {
        return Err(format!("Expected a closing bracket for an IPv6 address: {text}"));
    }
    let brackets_elsewhere = [Some(parts.path), parts.scheme].iter().flatten().any(|part| part.contains(['[', ']']));
    if brackets_elsewhere {
        return Err(format!("Illegal character in a URI: {text}"));
    }

    if parts.scheme.is_none() && text.starts_with(':') {
        return Err(format!("Expected a scheme name at index 0: {text}"));
    }
    if parts.scheme.is_some_and(|scheme| text.len() == scheme.len() + 1) {
        return Err(format!("Expected a scheme-specific part: {text}"));
    }
    Ok(())
}

/// Whether `text` is a fragment such as `#/$defs/line-item`. Most references are, and no rule can refuse one.
fn is_plain_fragment(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'/' | b'$' | b'_' | b'-' | b'.');
    text.strip_prefix('#').is_some_and(|fragment| fragment.bytes().all(is_plain))
}

/// Splits a URI at its first `#`, and returns the text before it and the fragment, if there is one.
pub(crate) fn split_fragment(text: &str) -> (&str, Option<&str>) {
    text.split_once('#').map_or((text, None), |(document, fragment)| (document, Some(fragment)))
}

/// Returns the scheme of a URI, such as `https`, or `None` if the URI is relative.
pub(crate) fn scheme(text: &str) -> Option<&str> {
    cut(text).scheme
}

/// Resolves the URI `given` against `base`, as Java's `URI.resolve` does. If `base` is empty, it returns `given`.
pub(crate) fn resolve(base: &str, given: &str) -> String {
    let from = cut(base);
    let to = cut(given);
    let opaque =
        |parts: &UriParts<'_>| parts.scheme.is_some() && parts.authority.is_none() && !parts.path.starts_with('/');
    if base.is_empty() || to.scheme.is_some() || opaque(&from) {
        return given.to_owned();
    }
    if to.authority.is_some() {
        return join(&UriParts { scheme: from.scheme, ..to }, to.path);
    }
    if to.path.is_empty() && to.query.is_none() && to.fragment.is_some() {
        return join(&UriParts { fragment: to.fragment, ..from }, from.path);
    }
    let parts = UriParts { query: to.query, fragment: to.fragment, ..from };
    if to.path.starts_with('/') {
        return join(&parts, to.path);
    }
    let folder = from.path.rfind('/').map_or("", |slash| &from.path[..=slash]);
    join(&parts, &without_dots(&format!("{folder}{}", to.path)))
}

/// Resolves `given` against `base`. Unlike [`resolve`], it fails if `given` is no valid URI or the result is too long.
pub(crate) fn resolve_checked(base: &str, given: &str) -> Result<String, String> {
    check(given)?;
    let full = resolve(base, given);
    check_length(&full).map(|()| full)
}

/// Resolves `given` against `base` for drafts from 2019-09 on. Unlike [`resolve_checked`], it appends `given` to a
/// `base` with the scheme `urn` or `tag`.
pub(crate) fn extend(base: &str, given: &str) -> Result<String, String> {
    if !matches!(scheme(base), Some("urn" | "tag")) {
        return resolve_checked(base, given);
    }
    let full = format!("{base}{given}");
    check(&full).map(|()| full)
}

/// Fails if a URI is too long. Its fragment does not count, since it may be as long as any pointer into the text.
fn check_length(text: &str) -> Result<(), String> {
    let is_short = split_fragment(text).0.len() <= MAX_LENGTH;
    if is_short { Ok(()) } else { Err(format!("a URI of more than {MAX_LENGTH} bytes")) }
}

fn cut(text: &str) -> UriParts<'_> {
    let (rest, fragment) = split_fragment(text);
    let (rest, query) = rest.split_once('?').map_or((rest, None), |(rest, query)| (rest, Some(query)));
    let (scheme, rest) = match rest.split_once(':') {
        Some((scheme, rest)) if is_scheme(scheme) => (Some(scheme), rest),
        _ => (None, rest),
    };
    let Some(rest) = rest.strip_prefix("//") else {
        return UriParts { scheme, authority: None, path: rest, query, fragment };
    };
    let slash = rest.find('/').unwrap_or(rest.len());
    UriParts { scheme, authority: Some(&rest[..slash]), path: &rest[slash..], query, fragment }
}

fn is_scheme(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '+' | '-' | '.'))
}

/// Whether Java allows a character in a URI. It allows those outside ASCII too, except for spaces and controls.
fn is_legal(c: char) -> bool {
    match c {
        '"' | '<' | '>' | '\\' | '^' | '`' | '{' | '|' | '}' => false,
        _ if c.is_ascii() => c.is_ascii_graphic(),
        _ => !c.is_control() && !c.is_whitespace(),
    }
}

fn has_bad_escape(text: &str) -> bool {
    let bytes = text.as_bytes();
    let hex = |index: usize| bytes.get(index).is_some_and(u8::is_ascii_hexdigit);
    (0..bytes.len()).any(|index| bytes[index] == b'%' && !(hex(index + 1) && hex(index + 2)))
}

fn join(parts: &UriParts<'_>, path: &str) -> String {
    let [scheme, authority, query, fragment] = [
        parts.scheme.map(|scheme| [scheme, ":"]),
        parts.authority.map(|authority| ["//", authority]),
        parts.query.map(|query| ["?", query]),
        parts.fragment.map(|fragment| ["#", fragment]),
    ]
    .map(Option::unwrap_or_default);
    [scheme, authority, [path, ""], query, fragment].as_flattened().concat()
}

/// Resolves the segments `.` and `..` of a path, so that `a/./b/../c` becomes `a/c`. A leading `..` stays.
fn without_dots(path: &str) -> String {
    let mut kept: Vec<&str> = Vec::new();
    for segment in path.split('/') {
        match segment {
            "." => {}
            ".." if kept.last().is_some_and(|last| !last.is_empty() && *last != "..") => {
                kept.pop();
            }
            _ => kept.push(segment),
        }
    }
    let ends_in_folder = matches!(path.rsplit('/').next(), Some("." | ".."));
    let joined = kept.join("/");
    if ends_in_folder && !joined.is_empty() && !joined.ends_with('/') { joined + "/" } else { joined }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resolved() {
        for (base, given, expected) in [
            ("", "ref.json", "ref.json"),
            ("", "./ref.json", "./ref.json"),
            ("referrer.json", "ref.json#/a", "ref.json#/a"),
            ("referrer.json", "./ref.json", "ref.json"),
            ("referrer.json", "/ref.json", "/ref.json"),
            ("https://acme.com/referrer.json", "ref.json", "https://acme.com/ref.json"),
            ("https://acme.com/a/b/referrer.json", "../ref.json", "https://acme.com/a/ref.json"),
            ("https://acme.com/a/referrer.json", "/ref.json", "https://acme.com/ref.json"),
            ("https://acme.com/referrer.json", "../../ref.json", "https://acme.com/../../ref.json"),
            ("https://acme.com/a?q#f", "#g", "https://acme.com/a?q#g"),
            ("https://acme.com/a", "http://x.test/b", "http://x.test/b"),
            ("https://acme.com/a", "//x.test/b", "https://x.test/b"),
            ("https://acme.com", "b", "https://acme.comb"),
            ("urn:a:b", "c", "c"),
            ("dir/a.json", "b.json", "dir/b.json"),
            ("dir/a.json", "", "dir/"),
        ] {
            assert_eq!(resolve(base, given), expected, "{base} {given}");
        }
    }

    #[test]
    fn checked() {
        for good in ["", "a.json", "http://x.test/a?b#c", "urn:a:b", "#/a%20b", "http://[::1]/a", "é"] {
            assert_eq!(check(good), Ok(()), "{good}");
        }
        for bad in ["http://[bad", "a b", "a%2", "a|b", "#a#b", "http:", ":a", "a[b"] {
            assert!(check(bad).is_err(), "{bad}");
        }
    }
}
