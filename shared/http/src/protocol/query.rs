//! Query parameters (rest-api.md §1.6): the first of several values counts, unknown parameters are ignored, booleans
//! never fail.

use super::parameters::Parameter;
use super::path::decode;
use super::request_error::RequestError;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// The percent-decoded query parameters of a request, as pairs of name and value in the order of the query.
#[derive(Debug, Default)]
pub(crate) struct Query(Vec<(String, String)>);

impl Query {
    /// Reads a raw query string. The error is the parameter that does not decode.
    pub(crate) fn parse(raw: &str) -> Result<Self, String> {
        raw.split('&').filter(|pair| !pair.is_empty()).map(parameter).collect::<Result<_, _>>().map(Self)
    }

    /// Keeps only the parameters whose names `is_taken` accepts.
    pub(crate) fn only(mut self, is_taken: impl Fn(&str) -> bool) -> Self {
        self.0.retain(|(name, _)| is_taken(name));
        self
    }

    /// Encodes the parameters as a query string. It is sorted by name, since a gateway does not keep the order.
    pub(crate) fn encoded(mut self) -> String {
        self.0.sort_by(|a, b| a.0.cmp(&b.0));
        let encode = |text| utf8_percent_encode(text, ESCAPED);
        self.0.iter().map(|(name, value)| format!("{}={}", encode(name), encode(value))).collect::<Vec<_>>().join("&")
    }

    /// Returns the first value of a query parameter, or `None` if the request lacks the parameter.
    pub(crate) fn first(&self, parameter: &Parameter) -> Option<&str> {
        self.0.iter().find(|(name, _)| name == parameter.name).map(|(_, value)| value.as_str())
    }

    /// Returns all values of a query parameter, in the order of the query.
    pub(crate) fn all(&self, parameter: &'static Parameter) -> impl Iterator<Item = &str> {
        self.0.iter().filter(|(name, _)| name == parameter.name).map(|(_, value)| value.as_str())
    }

    /// Sets a query parameter to this one value, and removes any values that it had.
    pub(crate) fn set(&mut self, parameter: &Parameter, value: String) {
        self.0.retain(|(name, _)| name != parameter.name);
        self.0.push((parameter.name.to_owned(), value));
    }

    /// Calls `change` on each value of a query parameter, to edit it in place.
    pub(crate) fn change(&mut self, parameter: &Parameter, change: impl Fn(&mut String)) {
        self.0.iter_mut().filter(|(name, _)| name == parameter.name).for_each(|(_, value)| change(value));
    }

    /// Returns the first value of a query parameter, or an empty string if the request lacks the parameter.
    pub(crate) fn text(&self, parameter: &Parameter) -> String {
        self.first(parameter).unwrap_or_default().to_owned()
    }

    /// Whether the first value of a query parameter is `true`, in upper or lower case.
    pub(crate) fn flag(&self, parameter: &Parameter) -> bool {
        self.first(parameter).is_some_and(|value| value.eq_ignore_ascii_case("true"))
    }

    /// Parses the first value of a query parameter as a 32-bit integer. An absent or blank value means `default`. A
    /// value that is no such integer fails with a plain 404.
    pub(crate) fn integer(&self, parameter: &Parameter, default: i32) -> Result<i32, RequestError> {
        match self.first(parameter) {
            None => Ok(default),
            Some(text) if text.trim().is_empty() => Ok(default),
            Some(text) => text.parse().map_err(|_| RequestError::NotFound),
        }
    }
}

fn parameter(pair: &str) -> Result<(String, String), String> {
    let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
    let decoded = |text: &str| decode(text, true).ok_or_else(|| pair.to_owned());
    Ok((decoded(name)?, decoded(value)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::parameters::{DELETED, KEY, LIMIT};
    use crate::protocol::shape::Shape;

    fn text(name: &'static str) -> Parameter {
        Parameter { name, shape: Shape::Text, meaning: "" }
    }

    #[test]
    fn parameters() {
        let query = Query::parse("a=1&&key=x%20y+z&key=%2B&empty=&bare&subject=%3A.c%3Aé&a=2").unwrap();
        assert_eq!(query.first(&text("a")), Some("1"));
        assert_eq!(query.all(&KEY).collect::<Vec<_>>(), ["x y z", "+"]);
        assert_eq!(query.first(&text("empty")), Some(""));
        assert_eq!(query.first(&text("bare")), Some(""));
        assert_eq!(query.first(&text("subject")), Some(":.c:é"));
        assert_eq!(query.first(&text("none")), None);
        for bad in ["a=%", "%zz=1", "ok=1&b=%C3"] {
            assert!(Query::parse(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn flags_never_fail() {
        for (raw, expected) in [
            ("deleted=true", true),
            ("deleted=True", true),
            ("deleted=TRUE", true),
            ("deleted=false", false),
            ("deleted=1", false),
            ("deleted=yes", false),
            ("deleted=", false),
            ("deleted", false),
            ("", false),
            ("Deleted=true", false),
        ] {
            assert_eq!(Query::parse(raw).unwrap().flag(&DELETED), expected, "{raw}");
        }
    }

    #[test]
    fn integers() {
        for (raw, expected) in [
            ("limit=5", Some(5)),
            ("limit=-1", Some(-1)),
            ("limit=%2B5", Some(5)),
            ("limit=", Some(7)),
            ("", Some(7)),
            ("limit=x", None),
            ("limit=1.0", None),
            ("limit=2147483648", None),
            ("limit=x&limit=1", None),
        ] {
            assert_eq!(Query::parse(raw).unwrap().integer(&LIMIT, 7).ok(), expected, "{raw}");
        }
    }
}
