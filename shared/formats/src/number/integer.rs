//! Recognizes and parses integers in the text of JSON numbers.

/// Whether the text of a JSON number has neither a fraction nor an exponent.
pub(crate) fn is_integer(text: &str) -> bool {
    !text.is_empty() && text.trim_start_matches('-').bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses the text of a JSON number as an `i32`. Returns `None` if it has a fraction or an exponent, or does not fit.
pub(crate) fn as_int(text: &str) -> Option<i32> {
    is_integer(text).then(|| text.parse().ok()).flatten()
}

/// Parses the text of a JSON number as an `i64`. Returns `None` if it has a fraction or an exponent, or does not fit.
pub(crate) fn as_long(text: &str) -> Option<i64> {
    is_integer(text).then(|| text.parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers() {
        assert_eq!([as_int("2147483647"), as_int("-2147483648")], [Some(i32::MAX), Some(i32::MIN)]);
        assert_eq!([as_int("2147483648"), as_int("1.0"), as_int(""), as_int("-")], [None; 4]);
        assert_eq!([as_long("9223372036854775807"), as_long("9223372036854775808")], [Some(i64::MAX), None]);
    }
}
