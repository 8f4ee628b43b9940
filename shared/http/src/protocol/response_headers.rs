//! Headers that the operator gives to every response (`REGISTRAR_RESPONSE_HEADERS`), in the form of Confluent's
//! `response.http.headers.config`.

use http::header::{CONNECTION, CONTENT_ENCODING, CONTENT_LENGTH, TRAILER, TRANSFER_ENCODING, UPGRADE};
use http::{HeaderMap, HeaderName, HeaderValue};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The headers that the operator may not set. They describe how a response is sent, so another value would make it
/// unreadable.
const OF_TRANSPORT: [HeaderName; 6] =
    [CONNECTION, CONTENT_ENCODING, CONTENT_LENGTH, TRAILER, TRANSFER_ENCODING, UPGRADE];

/// 9999-12-31T23:59:59Z, the last date that a header can have, in milliseconds since 1970.
const LAST_DATE: u64 = 253_402_300_799_000;

/// The extra headers that the operator has configured for every response, in the configured order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ResponseHeaders(Vec<ConfiguredHeader>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct ConfiguredHeader {
    name: HeaderName,
    value: ConfiguredValue,
    /// Whether the value is appended to an earlier value of the same header, instead of replacing it.
    adds: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum ConfiguredValue {
    Text(HeaderValue),
    /// A date: the time of the response plus this many milliseconds.
    Date(i64),
}

impl ResponseHeaders {
    /// Parses a comma-separated list of `ACTION NAME: VALUE`, such as `set X-Frame-Options: DENY`. The error says what
    /// is invalid.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let items = items(text)?;
        let header = |(at, item): (usize, &String)| {
            ConfiguredHeader::parse(item).map_err(|why| format!("item {}, {item:?}: {why}", at + 1))
        };
        items.iter().enumerate().map(header).collect::<Result<_, _>>().map(Self)
    }

    /// Writes the operator's configured headers into `headers`. Those with a date are computed from `now`.
    pub(crate) fn write(&self, headers: &mut HeaderMap, now: SystemTime) {
        for header in &self.0 {
            let value = match &header.value {
                ConfiguredValue::Text(value) => value.clone(),
                ConfiguredValue::Date(offset) => date(now, *offset),
            };
            if header.adds {
                add(headers, header.name.clone(), value);
            } else {
                headers.insert(header.name.clone(), value);
            }
        }
    }
}

/// Appends a value to a header, after a comma, because a Lambda function URL carries only one line for each name.
pub(crate) fn add(headers: &mut HeaderMap, name: HeaderName, value: HeaderValue) {
    let joined = headers.get(&name).and_then(|earlier| {
        let line = [earlier.as_bytes(), b", ", value.as_bytes()].concat();
        HeaderValue::from_bytes(&line).ok()
    });
    headers.insert(name, joined.unwrap_or(value));
}

fn date(now: SystemTime, offset: i64) -> HeaderValue {
    let now = u64::try_from(now.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis()).unwrap_or(LAST_DATE);
    let time = UNIX_EPOCH + Duration::from_millis(now.saturating_add_signed(offset).min(LAST_DATE));
    // A date is ASCII, so it is always a value.
    HeaderValue::try_from(httpdate::fmt_http_date(time)).unwrap_or(HeaderValue::from_static("0"))
}

impl ConfiguredHeader {
    fn parse(item: &str) -> Result<Self, String> {
        let (action, header) = item.split_once(char::is_whitespace).ok_or("not ACTION NAME: VALUE")?;
        let (adds, is_date) = match action.to_ascii_lowercase().as_str() {
            "set" => (false, false),
            "add" => (true, false),
            "setdate" => (false, true),
            "adddate" => (true, true),
            _ => return Err(format!("the action {action:?} is none of set, add, setDate and addDate")),
        };
        let (name, value) = header.split_once(':').ok_or("there is no colon after the name of the header")?;
        let name = name.trim();
        let value = value.trim();
        let header = HeaderName::try_from(name).map_err(|_| format!("{name:?} is not a header name"))?;
        if OF_TRANSPORT.contains(&header) {
            return Err(format!("only the server itself can set {name}"));
        }
        let value = if is_date {
            let offset = value.parse().map_err(|_| format!("{value:?} is not a number of milliseconds"))?;
            ConfiguredValue::Date(offset)
        } else {
            let text = HeaderValue::from_str(value).ok().filter(|text| !text.is_empty() && text.to_str().is_ok());
            ConfiguredValue::Text(text.ok_or("the value is empty, or has characters other than those of ASCII")?)
        };
        Ok(Self { name: header, value, adds })
    }
}

/// Splits the operator's list of headers at its commas. An item in double quotes may contain commas, and quotes that
/// are escaped with a backslash.
fn items(text: &str) -> Result<Vec<String>, String> {
    let mut items = Vec::new();
    let mut rest = text.trim();
    while !rest.is_empty() {
        let (item, after) = if let Some(quoted) = rest.strip_prefix('"') {
            unquote(quoted)?
        } else {
            let (item, after) = rest.split_at(rest.find(',').unwrap_or(rest.len()));
            (item.trim().to_owned(), after)
        };
        items.push(item);
        let after = after.trim_start();
        rest = match after.strip_prefix(',') {
            Some(next) => next.trim_start(),
            None if after.is_empty() => after,
            None => return Err(format!("there is no comma before {after:?}")),
        };
    }
    Ok(items)
}

/// Reads a quoted item from the text after its opening quote. Returns the item with its backslash escapes resolved, and
/// the text after the closing quote.
fn unquote(text: &str) -> Result<(String, &str), String> {
    let mut item = String::new();
    let mut letters = text.char_indices();
    while let Some((at, letter)) = letters.next() {
        match letter {
            '"' => return Ok((item, &text[at + 1..])),
            '\\' => item.extend(letters.next().map(|(_, escaped)| escaped)),
            _ => item.push(letter),
        }
    }
    Err(format!("the quote before {text:?} is not closed"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(text: &str) -> Vec<(String, String)> {
        let mut headers = HeaderMap::new();
        ResponseHeaders::parse(text).unwrap().write(&mut headers, UNIX_EPOCH + Duration::from_secs(784_111_777));
        let text = |value: &HeaderValue| value.to_str().unwrap().to_owned();
        headers.iter().map(|(name, value)| (name.to_string(), text(value))).collect()
    }

    #[test]
    fn each_action_has_its_effect() {
        for (text, expected) in [
            ("set X-Frame-Options: DENY", vec![("x-frame-options", "DENY")]),
            ("SET  A :  b:c d ,", vec![("a", "b:c d")]),
            ("add A: 1, add A: 2", vec![("a", "1, 2")]),
            ("add A: 1, set A: 2", vec![("a", "2")]),
            (
                "\"add Cache-Control: no-cache, no-store\" , set B: \"x\"",
                vec![("cache-control", "no-cache, no-store"), ("b", "\"x\"")],
            ),
            (r#""set A: \"x, y\"""#, vec![("a", "\"x, y\"")]),
            ("setDate Expires: 0", vec![("expires", "Sun, 06 Nov 1994 08:49:37 GMT")]),
            ("addDate Expires: 1000", vec![("expires", "Sun, 06 Nov 1994 08:49:38 GMT")]),
            ("setDate Expires: -9223372036854775808", vec![("expires", "Thu, 01 Jan 1970 00:00:00 GMT")]),
            ("setDate Expires: 9223372036854775807", vec![("expires", "Fri, 31 Dec 9999 23:59:59 GMT")]),
        ] {
            let expected: Vec<_> = expected.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
            assert_eq!(written(text), expected, "{text}");
        }
    }

    #[test]
    fn invalid_items_are_named() {
        for (text, message) in [
            ("set A: 1, B: 2", "item 2, \"B: 2\": the action \"B:\" is none of set, add, setDate and addDate"),
            ("set A: 1,, set B: 2", "item 2, \"\": not ACTION NAME: VALUE"),
            ("set", "item 1, \"set\": not ACTION NAME: VALUE"),
            ("set A", "item 1, \"set A\": there is no colon after the name of the header"),
            ("set A B: 1", "item 1, \"set A B: 1\": \"A B\" is not a header name"),
            ("set A:", "item 1, \"set A:\": the value is empty, or has characters other than those of ASCII"),
            ("set A: é", "item 1, \"set A: é\": the value is empty, or has characters other than those of ASCII"),
            ("setDate A: now", "item 1, \"setDate A: now\": \"now\" is not a number of milliseconds"),
            (
                "set Content-Length: 1",
                "item 1, \"set Content-Length: 1\": only the server itself can set Content-Length",
            ),
            ("\"set A: 1", "the quote before \"set A: 1\" is not closed"),
            ("\"set A: 1\" set B: 2", "there is no comma before \"set B: 2\""),
        ] {
            assert_eq!(ResponseHeaders::parse(text).unwrap_err(), message, "{text}");
        }
    }
}
