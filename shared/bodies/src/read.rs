//! Reads the JSON values of a request body as leniently as Confluent's Java mapper does (rest-api.md §1.4).

use super::shape::Type;
use registrar_api::{Declared, declared};
use registrar_formats::json_text::{Json, JsonKind, JsonSyntax, Value};
use registrar_model::{JavaString, Update};
use serde::de::DeserializeOwned;
use std::collections::{BTreeMap, BTreeSet};

/// The message for the client about a request body that is not valid JSON, or has the wrong shape.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BodyError(pub String);

type Read<T> = Result<T, BodyError>;

/// A request body after it is parsed as JSON.
#[derive(Debug)]
pub enum Body {
    /// The request body is empty, blank or `null`.
    Missing,
    /// The request body is one JSON value other than `null`.
    Present(Json),
}

/// Parses a request body as JSON. It fails for invalid UTF-8, and for invalid JSON with the parser's message without
/// the position.
pub fn parse(bytes: &[u8]) -> Read<Body> {
    let text = std::str::from_utf8(bytes).map_err(|_| BodyError("Invalid UTF-8 in the request body".to_owned()))?;
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    if text.trim().is_empty() {
        return Ok(Body::Missing);
    }
    let syntax = JsonSyntax { non_finite: true, ..JsonSyntax::default() };
    let json = Json::parse(text, syntax).map_err(|error| BodyError(error.what().to_owned()))?;
    Ok(if json.root().kind() == JsonKind::Null { Body::Missing } else { Body::Present(json) })
}

/// The type that declares which members a JSON object may have: a request type, or one that responses use as well.
#[derive(Clone, Copy)]
enum Declaration {
    Request(&'static Type),
    Answer(Declared),
}

impl Declaration {
    fn name(self) -> &'static str {
        match self {
            Self::Request(of_type) => of_type.name,
            Self::Answer(declared) => declared.name,
        }
    }

    fn has(self, name: &str) -> bool {
        match self {
            Self::Request(of_type) => of_type.members.iter().any(|member| member.name == name),
            Self::Answer(declared) => declared.members.contains(&name),
        }
    }
}

/// A JSON object in a request body, from which only the members that its type declares can be read. Others are ignored.
#[derive(Clone, Copy)]
pub struct Members<'a> {
    object: Value<'a>,
    declaration: Declaration,
}

impl<'a> Members<'a> {
    /// Treats a JSON value as an object of a request type. If it is not an object, the error names that type.
    pub fn of(value: Value<'a>, of_type: &'static Type) -> Read<Self> {
        Self::new(value, Declaration::Request(of_type))
    }

    /// Treats a JSON value as an object with the members of `T`, a type that responses use as well.
    pub fn like<T: DeserializeOwned>(value: Value<'a>) -> Read<Self> {
        Self::new(value, Declaration::Answer(declared::<T>()))
    }

    fn new(object: Value<'a>, declaration: Declaration) -> Read<Self> {
        if object.kind() == JsonKind::Object {
            Ok(Self { object, declaration })
        } else {
            Err(mismatch(declaration.name(), object))
        }
    }

    /// Returns a member as it was sent. A member that the type does not declare counts as absent, so that no
    /// undocumented member has an effect.
    fn sent(self, name: &str) -> Option<Value<'a>> {
        let is_declared = self.declaration.has(name);
        debug_assert!(is_declared, "{} declares no member {name}", self.declaration.name());
        if is_declared { self.object.get(name) } else { None }
    }

    /// Reads a member of the object with `read`. Returns `None` if the member is absent or `null`, or if `read` finds
    /// no value in it, as for an integer that is a blank string.
    pub fn get<T>(self, name: &str, read: impl FnOnce(Value<'a>) -> Read<Option<T>>) -> Read<Option<T>> {
        let Some(value) = self.sent(name).filter(|value| value.kind() != JsonKind::Null) else { return Ok(None) };
        read(value).map_err(|BodyError(message)| BodyError(format!("{message} in member \"{name}\"")))
    }

    /// Reads a member as an update: an absent member keeps the old value, `null` clears it, and a value sets it. A
    /// value that `read` treats as null, such as a blank string for a boolean, clears it too.
    pub fn update<T>(self, name: &str, read: impl FnOnce(Value<'a>) -> Read<Option<T>>) -> Read<Update<T>> {
        if self.sent(name).is_none() {
            return Ok(Update::Keep);
        }
        Ok(self.get(name, read)?.map_or(Update::Clear, Update::Set))
    }
}

/// Reads a JSON value as a string. Numbers and booleans count as their JSON text.
pub fn string(value: Value<'_>) -> Read<Option<String>> {
    match value.kind() {
        JsonKind::Null => Ok(None),
        JsonKind::String => Ok(value.as_str().map(str::to_owned)),
        JsonKind::Number => Ok(value.as_number().map(str::to_owned)),
        JsonKind::Bool => Ok(value.as_bool().map(|value| value.to_string())),
        JsonKind::Array | JsonKind::Object => Err(mismatch("String", value)),
    }
}

/// Reads a JSON value as a 32-bit integer. A number loses its fraction, a string is parsed, and a blank string is null.
pub fn integer(value: Value<'_>) -> Read<Option<i32>> {
    match value.kind() {
        JsonKind::Null => Ok(None),
        JsonKind::Number => truncated(value.as_number().unwrap_or_default()).map(Some),
        JsonKind::String => match value.as_str().unwrap_or_default().trim() {
            "" => Ok(None),
            text => text.parse().map(Some).map_err(|_| not_valid("Integer", text, "not a valid `Integer` value")),
        },
        JsonKind::Bool | JsonKind::Array | JsonKind::Object => Err(mismatch("Integer", value)),
    }
}

/// Parses a JSON number as a 32-bit integer, and drops its fraction. It fails if the number is out of range.
fn truncated(text: &str) -> Read<i32> {
    if let Ok(number) = text.parse() {
        return Ok(number);
    }
    let out_of_range =
        || BodyError(format!("Numeric value ({text}) out of range of int ({} - {})", i32::MIN, i32::MAX));
    let number = text.parse::<f64>().map_err(|_| out_of_range())?.trunc();
    if !(f64::from(i32::MIN)..=f64::from(i32::MAX)).contains(&number) {
        return Err(out_of_range());
    }
    // Within the range of i32 and whole, so its decimal text is one.
    format!("{number:.0}").parse().map_err(|_| out_of_range())
}

/// Reads a JSON value as a boolean. An integer is true unless it is 0, the strings `true` and `false` are accepted, and
/// a blank string is null.
pub fn boolean(value: Value<'_>) -> Read<Option<bool>> {
    match value.kind() {
        JsonKind::Null => Ok(None),
        JsonKind::Bool => Ok(value.as_bool()),
        JsonKind::Number => match value.as_number().unwrap_or_default().parse::<i64>() {
            Ok(number) => Ok(Some(number != 0)),
            Err(_) => Err(mismatch("Boolean", value)),
        },
        JsonKind::String => match value.as_str().unwrap_or_default().trim() {
            "" => Ok(None),
            "true" | "True" | "TRUE" => Ok(Some(true)),
            "false" | "False" | "FALSE" => Ok(Some(false)),
            text => Err(not_valid("Boolean", text, "only \"true\" or \"false\" recognized")),
        },
        JsonKind::Array | JsonKind::Object => Err(mismatch("Boolean", value)),
    }
}

/// Reads a JSON value as an enum constant, which is given by its case-sensitive name, or by its index in `constants`.
pub fn constant<T: Copy>(
    value: Value<'_>,
    what: &str,
    constants: &[T],
    name: fn(T) -> &'static str,
) -> Read<Option<T>> {
    let names = || constants.iter().map(|constant| name(*constant)).collect::<Vec<_>>().join(", ");
    match value.kind() {
        JsonKind::Null => Ok(None),
        JsonKind::String => {
            let text = value.as_str().unwrap_or_default();
            let found = constants.iter().copied().find(|constant| name(*constant) == text.trim());
            let why =
                || not_valid(what, text, &format!("not one of the values accepted for Enum class: [{}]", names()));
            found.map(Some).ok_or_else(why)
        }
        JsonKind::Number => {
            let text = value.as_number().unwrap_or_default();
            let found = text.parse::<usize>().ok().and_then(|place| constants.get(place)).copied();
            let why = || {
                BodyError(format!(
                    "Cannot deserialize value of type `{what}` from number {text}: index value outside legal index \
                     range [0..{}]",
                    constants.len().saturating_sub(1)
                ))
            };
            found.map(Some).ok_or_else(why)
        }
        JsonKind::Bool | JsonKind::Array | JsonKind::Object => Err(mismatch(what, value)),
    }
}

/// Reads a JSON array, and converts each item with `read`. Items for which `read` returns `None` are left out.
pub fn list<'a, T>(value: Value<'a>, read: impl Fn(Value<'a>) -> Read<Option<T>>) -> Read<Option<Vec<T>>> {
    if value.kind() != JsonKind::Array {
        return Err(mismatch("ArrayList", value));
    }
    let items: Vec<Option<T>> = value.items().map(read).collect::<Read<_>>()?;
    Ok(Some(items.into_iter().flatten().collect()))
}

/// Reads a JSON array of strings as a sorted set. Items that are `null` are left out.
pub fn set(value: Value<'_>) -> Read<Option<BTreeSet<JavaString>>> {
    Ok(list(value, string)?.map(|items| items.into_iter().map(JavaString::from).collect()))
}

/// Reads a JSON object as a sorted map, and converts each value with `read`. Entries whose value is `null` are left
/// out.
pub fn map<'a, T>(
    value: Value<'a>,
    read: impl Fn(Value<'a>) -> Read<Option<T>>,
) -> Read<Option<BTreeMap<JavaString, T>>> {
    if value.kind() != JsonKind::Object {
        return Err(mismatch("Map", value));
    }
    let mut entries = BTreeMap::new();
    for (key, value) in value.members().filter(|(_, value)| value.kind() != JsonKind::Null) {
        if let Some(value) = read(value)? {
            entries.insert(JavaString::from(key), value);
        }
    }
    Ok(Some(entries))
}

fn not_valid(what: &str, text: &str, why: &str) -> BodyError {
    BodyError(format!("Cannot deserialize value of type `{what}` from String \"{text}\": {why}"))
}

fn mismatch(what: &str, value: Value<'_>) -> BodyError {
    let (shape, token) = match value.kind() {
        JsonKind::Null => ("Null", "VALUE_NULL"),
        JsonKind::Bool if value.as_bool() == Some(true) => ("Boolean", "VALUE_TRUE"),
        JsonKind::Bool => ("Boolean", "VALUE_FALSE"),
        JsonKind::Number if value.as_number().is_some_and(|text| text.parse::<i64>().is_ok()) => {
            ("Integer", "VALUE_NUMBER_INT")
        }
        JsonKind::Number => ("Floating-point", "VALUE_NUMBER_FLOAT"),
        JsonKind::String => ("String", "VALUE_STRING"),
        JsonKind::Array => ("Array", "START_ARRAY"),
        JsonKind::Object => ("Object", "START_OBJECT"),
    };
    BodyError(format!("Cannot deserialize value of type `{what}` from {shape} value (token `JsonToken.{token}`)"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shape::{Member, Presence, Shape};
    use std::fmt::Debug;

    const fn member(name: &'static str) -> Member {
        Member { name, shape: Shape::Any, presence: Presence::Nullable, meaning: "" }
    }

    static TEST: Type = Type {
        name: "Test",
        meaning: "",
        members: &[member("v"), member("a"), member("a2"), member("b"), member("none")],
    };

    #[track_caller]
    fn check<T: Debug + PartialEq>(
        read: impl Fn(Value<'_>) -> Read<Option<T>>,
        cases: &[(&str, Result<Option<T>, &str>)],
    ) {
        for (text, expected) in cases {
            let body = parse(format!("{{\"v\":{text}}}").as_bytes()).unwrap();
            let Body::Present(json) = body else { panic!("no body") };
            let members = Members::of(json.root(), &TEST).unwrap();
            match (members.get("v", &read), expected) {
                (Ok(value), Ok(expected)) => assert_eq!(&value, expected, "{text}"),
                (Err(BodyError(message)), Err(part)) => assert!(message.contains(part), "{text}: {message}"),
                (outcome, expected) => panic!("{text}: {outcome:?} instead of {expected:?}"),
            }
        }
    }

    #[test]
    fn strings() {
        let some = |text: &str| Ok(Some(text.to_owned()));
        check(
            string,
            &[
                ("\"x\"", some("x")),
                ("\"\"", some("")),
                ("1.10", some("1.10")),
                ("123456789012345678901", some("123456789012345678901")),
                ("NaN", some("NaN")),
                ("true", some("true")),
                ("null", Ok(None)),
                ("{}", Err("type `String` from Object value (token `JsonToken.START_OBJECT`) in member \"v\"")),
                ("[\"x\"]", Err("from Array value")),
            ],
        );
    }

    #[test]
    fn integers() {
        check(
            integer,
            &[
                ("1", Ok(Some(1))),
                ("-1", Ok(Some(-1))),
                ("\"1\"", Ok(Some(1))),
                ("\" 7 \"", Ok(Some(7))),
                ("\"\"", Ok(None)),
                ("1.0", Ok(Some(1))),
                ("1.7", Ok(Some(1))),
                ("-1.7", Ok(Some(-1))),
                ("1e3", Ok(Some(1000))),
                ("-0.5", Ok(Some(0))),
                ("2147483647", Ok(Some(i32::MAX))),
                ("null", Ok(None)),
                ("2147483648", Err("out of range of int")),
                ("1e99", Err("out of range of int")),
                ("NaN", Err("out of range of int")),
                ("\"x\"", Err("from String \"x\": not a valid `Integer` value")),
                ("\"1.7\"", Err("not a valid")),
                ("true", Err("from Boolean value (token `JsonToken.VALUE_TRUE`)")),
                ("[]", Err("from Array value")),
            ],
        );
    }

    #[test]
    fn booleans() {
        check(
            boolean,
            &[
                ("true", Ok(Some(true))),
                ("\"True\"", Ok(Some(true))),
                ("\"false\"", Ok(Some(false))),
                ("0", Ok(Some(false))),
                ("2", Ok(Some(true))),
                ("\"\"", Ok(None)),
                ("null", Ok(None)),
                ("\"yes\"", Err("only \"true\" or \"false\" recognized")),
                ("1.5", Err("from Floating-point value")),
                ("{}", Err("from Object value")),
            ],
        );
    }

    #[test]
    fn constants() {
        let read =
            |value: Value<'_>| constant(value, "Kind", &['a', 'b'], |constant| if constant == 'a' { "A" } else { "B" });
        check(
            read,
            &[
                ("\"A\"", Ok(Some('a'))),
                ("1", Ok(Some('b'))),
                ("null", Ok(None)),
                ("\"a\"", Err("not one of the values accepted for Enum class: [A, B]")),
                ("\"\"", Err("not one of the values")),
                ("2", Err("outside legal index range [0..1]")),
                ("[]", Err("type `Kind` from Array value")),
            ],
        );
    }

    #[test]
    fn collections() {
        let texts = |items: &[&str]| Ok(Some(items.iter().map(|&item| JavaString::from(item)).collect()));
        check(
            set,
            &[
                ("[\"b\",\"a\",\"b\",null,1]", texts(&["1", "a", "b"])),
                ("null", Ok(None)),
                ("\"a\"", Err("type `ArrayList` from String value")),
                ("[[]]", Err("from Array value")),
            ],
        );
        check(
            |value| map(value, string),
            &[
                ("{\"a\":1,\"b\":null}", Ok(Some([("a".into(), "1".to_owned())].into()))),
                ("[]", Err("type `Map` from Array value")),
            ],
        );
    }

    #[test]
    fn updates_tell_absent_from_null() {
        let body = parse(b"{\"a\":null,\"b\":true,\"a2\":\"\"}").unwrap();
        let Body::Present(json) = body else { panic!("no body") };
        let members = Members::of(json.root(), &TEST).unwrap();
        assert_eq!(members.update("none", boolean), Ok(Update::Keep));
        assert_eq!(members.update("a", boolean), Ok(Update::Clear));
        assert_eq!(members.update("a2", boolean), Ok(Update::Clear));
        assert_eq!(members.update("b", boolean), Ok(Update::Set(true)));
    }

    #[test]
    #[should_panic(expected = "Test declares no member undeclared")]
    fn a_reader_of_an_undeclared_member_fails_its_tests() {
        let Body::Present(json) = parse(b"{\"undeclared\":1}").unwrap() else { panic!("no body") };
        let _ = Members::of(json.root(), &TEST).unwrap().get("undeclared", integer);
    }

    #[test]
    fn bodies_that_are_missing_or_malformed() {
        for missing in ["", " \n", "null", "\u{feff}"] {
            assert!(matches!(parse(missing.as_bytes()), Ok(Body::Missing)), "{missing:?}");
        }
        let deep = "[".repeat(1_000_000);
        for malformed in ["{", "{\"a\":}", "{'a':1}", "tru", "{} x", "{\"a\":\"\\ud800\"}", &deep] {
            assert!(parse(malformed.as_bytes()).is_err(), "{}", &malformed[..malformed.len().min(20)]);
        }
        assert!(parse(b"\"\xff\"").is_err());
        let last_wins = parse(b"{\"v\":1,\"v\":2}").unwrap();
        let Body::Present(json) = last_wins else { panic!("no body") };
        assert_eq!(Members::of(json.root(), &TEST).unwrap().get("v", integer), Ok(Some(2)));
        assert_eq!(
            parse(b"[1]").map(|body| match body {
                Body::Present(json) => Members::of(json.root(), &TEST).err(),
                Body::Missing => None,
            }),
            Ok(Some(BodyError(
                "Cannot deserialize value of type `Test` from Array value (token `JsonToken.START_ARRAY`)".into()
            )))
        );
    }
}
