//! Splits a request's path into segments before percent-decoding it, so that each segment is decoded exactly once.

use http::request::Parts;
use percent_encoding::percent_decode_str;
use registrar_store::KeyId;
use std::borrow::Cow;

/// Decodes the percent escapes of a text once. With `plus_is_space`, as for a query, `+` becomes a space. Returns
/// `None` if an escape is broken or the bytes are not UTF-8.
pub(crate) fn decode(text: &str, plus_is_space: bool) -> Option<String> {
    if !text.bytes().any(|byte| matches!(byte, b'%' | b'+')) {
        return Some(text.to_owned());
    }
    if has_broken_escape(text) {
        return None;
    }
    let text = if plus_is_space { Cow::Owned(text.replace('+', " ")) } else { Cow::Borrowed(text) };
    percent_decode_str(&text).decode_utf8().ok().map(Cow::into_owned)
}

/// Whether a `%` in the text lacks its two hexadecimal digits. The crate `percent_encoding` does not check this, and
/// leaves such a `%` as it is.
fn has_broken_escape(text: &str) -> bool {
    let digits = |escape: &str| escape.bytes().take(2).filter(u8::is_ascii_hexdigit).count();
    text.split('%').skip(1).any(|escape| digits(escape) < 2)
}

/// Splits a raw path into its percent-decoded segments. Several slashes in front count as one, and one at the end is
/// ignored (rest-api.md §1.6); `..` and empty segments between others are kept. The error is the segment that does not
/// decode.
pub(crate) fn segments(path: &str) -> Result<Vec<String>, String> {
    let path = path.trim_start_matches('/');
    let path = path.strip_suffix('/').unwrap_or(path);
    if path.is_empty() {
        return Ok(Vec::new());
    }
    path.split('/').map(|segment| decode(segment, false).ok_or_else(|| segment.to_owned())).collect()
}

/// Removes the base path from a request's path, or returns `None` if the path is not below it. `base` is empty, or has
/// a slash in front and none at the end. Both are compared without decoding percent escapes.
pub fn strip_base<'a>(path: &'a str, base: &str) -> Option<&'a str> {
    path.strip_prefix(base).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The percent-decoded parameters of a request's path, each with its name in the route's pattern, such as `subject`.
pub(crate) type Params = Vec<(&'static str, String)>;

/// Returns the path parameter `subject`, or `None` if the route has no such parameter.
pub(crate) fn subject_of(params: &Params) -> Option<&str> {
    params.iter().find(|(name, _)| *name == "subject").map(|(_, subject)| subject.as_str())
}

/// Returns the path of a request for the log. It is cut after `/x/keys/` unless a valid key id follows, because any
/// other text there may be a secret.
pub(crate) fn for_log(parts: &Parts) -> &str {
    let path = parts.uri.path();
    match path.split_once("/x/keys/") {
        Some((_, rest)) if KeyId::parse(rest.trim_end_matches("/rotate")).is_none() => &path[..path.len() - rest.len()],
        _ => path,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn segments_are_decoded_once() {
        for (path, expected) in [
            ("/", vec![]),
            ("", vec![]),
            ("/subjects", vec!["subjects"]),
            ("/subjects/", vec!["subjects"]),
            ("//subjects", vec!["subjects"]),
            ("/subjects/a%2Fb%3Av%20x%2B/versions", vec!["subjects", "a/b:v x+", "versions"]),
            ("/subjects/a+b", vec!["subjects", "a+b"]),
            ("/subjects/a%252Fb", vec!["subjects", "a%2Fb"]),
            ("/subjects/100%25", vec!["subjects", "100%"]),
            ("/subjects/%C3%A9/é", vec!["subjects", "é", "é"]),
            ("/subjects/../x/%2E%2E", vec!["subjects", "..", "x", ".."]),
            ("/subjects//versions", vec!["subjects", "", "versions"]),
            ("/subjects/a%3Fb%23c", vec!["subjects", "a?b#c"]),
            ("/%73ubjects", vec!["subjects"]),
        ] {
            assert_eq!(segments(path).unwrap(), expected, "{path}");
        }
    }

    #[test]
    fn broken_escapes_are_named() {
        for (path, bad) in [
            ("/a/100%/b", "100%"),
            ("/%zz", "%zz"),
            ("/%C3", "%C3"),
            ("/a%F", "a%F"),
            ("/%ff", "%ff"),
            ("/%%41", "%%41"),
            ("/%é", "%é"),
            ("/%+1", "%+1"),
        ] {
            assert_eq!(segments(path), Err(bad.to_owned()), "{path}");
        }
    }

    #[test]
    fn an_escape_is_two_hexadecimal_digits() {
        let ascii = || (0..0x80_u8).map(char::from);
        for (first, second) in ascii().flat_map(|first| ascii().map(move |second| (first, second))) {
            let value = u8::from_str_radix(&format!("{first}{second}"), 16).ok();
            let value = value.filter(|value| first.is_ascii_hexdigit() && value.is_ascii());
            let expected = value.map(|value| char::from(value).to_string());
            assert_eq!(decode(&format!("%{first}{second}"), false), expected, "%{first}{second}");
        }
    }

    #[test]
    fn base_paths() {
        for (path, base, expected) in [
            ("/registry/subjects", "/registry", Some("/subjects")),
            ("/registry", "/registry", Some("")),
            ("/registryx/subjects", "/registry", None),
            ("/subjects", "/registry", None),
            ("/a/b/subjects/a%2Fb", "/a/b", Some("/subjects/a%2Fb")),
            ("/subjects", "", Some("/subjects")),
        ] {
            assert_eq!(strip_base(path, base), expected, "{path} under {base}");
        }
    }
}
