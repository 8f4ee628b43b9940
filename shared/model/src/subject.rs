//! Contexts and subjects.

use std::borrow::Cow;
use std::fmt;

/// Longest subject name and longest context name, in bytes of their escaped key form. `DynamoDB` allows 1,024 bytes of
/// sort key, so a longer name is refused as invalid (42208).
pub const MAX_NAME_BYTES: usize = 960;

/// The longest subject or context name with `REGISTRAR_STRICT_SUBJECT_NAMES`. It is Kafka's limit for topic names.
pub const MAX_STRICT_NAME: usize = 249;

const GLOBAL: &str = ".__GLOBAL";
const DOCTOR_PREFIX: &str = ".doctor-";

/// A namespace of ids and subjects: a dot, then anything but a colon. `.` alone is the default context.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ContextName(Cow<'static, str>);

impl ContextName {
    /// The scratch context of one run of `registrar doctor --write`.
    pub fn of_doctor(random: u64) -> Self {
        Self(format!("{DOCTOR_PREFIX}{:012x}", random >> 16).into())
    }

    /// Whether this is a scratch context of `registrar doctor`: `.doctor-` and 12 hex digits. A user's `.doctor-visits`
    /// does not count.
    pub fn is_of_doctor(&self) -> bool {
        let is_random = |digits: &str| digits.len() == 12 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
        self.0.strip_prefix(DOCTOR_PREFIX).is_some_and(is_random)
    }

    /// Returns whether the URL of a registry ends in `/contexts/NAME` with a context other than the default one. Under
    /// such a URL, requests for the default context and for the top level go to that context.
    pub fn ends_url(url: &str) -> bool {
        let last = url.trim_end_matches('/').rsplit_once("/contexts/");
        last.is_some_and(|(_, last)| !last.contains('/') && !matches!(last, "." | ":.:"))
    }

    /// Returns the default context `.`, which holds the subjects whose names give no context.
    pub fn default_context() -> Self {
        Self(".".into())
    }

    /// Returns the context `.__GLOBAL`, which holds the settings that all contexts share, and no subjects.
    pub fn global() -> Self {
        Self(GLOBAL.into())
    }

    /// Parses a context's name. Returns `None` unless it starts with a dot and holds no colon.
    pub fn parse(name: &str) -> Option<Self> {
        (name.starts_with('.') && !name.contains(':')).then(|| Self(name.to_owned().into()))
    }

    /// Parses a context's name in any form that a request's path may have (rest-api.md §2.4): `ctx`, `.ctx` or
    /// `:.ctx:`. Returns `None` if the name itself has a colon.
    pub fn parse_lenient(text: &str) -> Option<Self> {
        let name = text.strip_prefix(':').unwrap_or(text);
        let name = name.strip_suffix(':').unwrap_or(name);
        if name.starts_with('.') { Self::parse(name) } else { Self::parse(&format!(".{name}")) }
    }

    /// Returns the context's name with its leading dot, such as `.team`.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether this is the default context.
    pub fn is_default(&self) -> bool {
        self.0 == "."
    }

    /// Whether this is `.__GLOBAL`.
    pub fn is_global(&self) -> bool {
        self.0 == GLOBAL
    }

    /// Returns the context as error messages show it (rest-api.md §5): `:.ctx:`, and nothing for the default context.
    pub fn qualified(&self) -> String {
        if self.is_default() { String::new() } else { format!(":{}:", self.0) }
    }
}

/// A subject in its context (rest-api.md §2.1). Every text is a subject; [`Subject::check`] says whether schemas may be
/// registered under it. The text form is the normal one: `name` in the default context, `:.ctx:name` elsewhere.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Subject {
    context: ContextName,
    name: String,
}

/// The error for a subject name under which nothing may be stored (42208).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectError;

impl Subject {
    /// Creates the subject `name` in `context`. The name is neither parsed nor checked.
    pub fn new(context: ContextName, name: impl Into<String>) -> Self {
        Self { context, name: name.into() }
    }

    /// Reads `[:.<context>:]<subject>`. A leading `:.:`, the default context, is dropped first, since it is never
    /// printed. So `:.::.a:b` is the subject `b` in the context `.a`.
    pub fn parse(text: &str) -> Self {
        let text = text.trim_start_matches(":.:");
        let Some(rest) = text.strip_prefix(':').filter(|rest| rest.starts_with('.')) else {
            return Self::new(ContextName::default_context(), text);
        };
        let (context, name) = rest.split_once(':').unwrap_or((rest, ""));
        Self::new(ContextName(context.to_owned().into()), name)
    }

    /// Returns the context that the subject is in.
    pub fn context(&self) -> &ContextName {
        &self.context
    }

    /// Returns the subject's name without its context.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Whether the name is empty, so that this stands for its whole context, as in `:.ctx:`.
    pub fn is_context(&self) -> bool {
        self.name.is_empty()
    }

    /// Resolves the `alias` in this subject's configuration to a subject (rest-api.md §2.5). An alias that names no
    /// context is in this subject's context.
    #[must_use]
    pub fn alias_target(&self, alias: &str) -> Self {
        let qualified = alias.starts_with(":.") || alias.starts_with(":*:");
        if qualified { Self::parse(alias) } else { Self::new(self.context.clone(), alias) }
    }

    /// Checks that schemas may be registered under this subject, and settings stored for it (rest-api.md §7.1). It
    /// refuses names that Confluent's server reserves for its own records, names with a control character, and names
    /// too long for the table's keys.
    pub fn check(&self) -> Result<(), SubjectError> {
        if self.context.is_global() {
            return Err(SubjectError);
        }
        self.check_for_settings()
    }

    /// Returns why `text` looks like a misspelled subject, which would not match the name that the registry prints.
    /// Returns `None` if it is spelled well.
    pub fn spelling_fault(text: &str) -> Option<&'static str> {
        let subject = Self::parse(text);
        let resembles_context = text.strip_prefix([':', '.']).is_some_and(|rest| rest.contains(':'));
        if subject.context.is_global() {
            Some("the scope .__GLOBAL has no subjects")
        } else if subject.is_context() {
            Some("it names a context, and none of its subjects")
        } else if subject.to_string() != text {
            Some("a subject of the default context is written without :.:")
        } else if subject.context.is_default() && resembles_context {
            Some("a subject of a context is written as :.CONTEXT:NAME")
        } else if subject.check().is_err() {
            Some("no subject can have this name")
        } else {
            None
        }
    }

    /// Whether the subject's name and its context's name (with the dot) each have 1 to [`MAX_STRICT_NAME`] of the
    /// characters `a-zA-Z0-9._-`.
    pub fn is_strict(&self) -> bool {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
        let is_strict = |name: &str| (1..=MAX_STRICT_NAME).contains(&name.len()) && name.bytes().all(is_allowed);
        is_strict(&self.name) && is_strict(self.context.as_str())
    }

    /// Checks that settings may be stored under this name. Unlike [`Subject::check`], it allows the context
    /// `.__GLOBAL`.
    pub fn check_for_settings(&self) -> Result<(), SubjectError> {
        let reserved = self.name == "__GLOBAL" || self.name == "__EMPTY";
        let control = self.name.chars().chain(self.context.0.chars()).any(char::is_control);
        let long = escaped_len(&self.name) > MAX_NAME_BYTES || escaped_len(&self.context.0) > MAX_NAME_BYTES;
        if reserved || control || long { Err(SubjectError) } else { Ok(()) }
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.context.qualified(), self.name)
    }
}

/// Returns the length of `text` after it is escaped for a table key, in which `%`, `/` and `#` take three bytes each.
pub(crate) fn escaped_len(text: &str) -> usize {
    text.len() + 2 * text.bytes().filter(|b| matches!(b, b'%' | b'/' | b'#')).count()
}

impl fmt::Display for SubjectError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("nothing may be stored under this subject")
    }
}

impl std::error::Error for SubjectError {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn qualified_names() {
        for (text, context, name, normal) in [
            ("foo", ".", "foo", "foo"),
            (":.ctx:foo", ".ctx", "foo", ":.ctx:foo"),
            (":.ctx:", ".ctx", "", ":.ctx:"),
            (":.ctx", ".ctx", "", ":.ctx:"),
            (":.:foo", ".", "foo", "foo"),
            (":.:", ".", "", ""),
            (":.::.ctx:foo", ".ctx", "foo", ":.ctx:foo"),
            (":.::.:foo", ".", "foo", "foo"),
            (":.ctx::.:foo", ".ctx", ":.:foo", ":.ctx::.:foo"),
            (":foo:bar", ".", ":foo:bar", ":foo:bar"),
            (":.ctx:a:b", ".ctx", "a:b", ":.ctx:a:b"),
            (":.__GLOBAL:", ".__GLOBAL", "", ":.__GLOBAL:"),
            ("", ".", "", ""),
        ] {
            let subject = Subject::parse(text);
            assert_eq!((subject.context().as_str(), subject.name()), (context, name), "{text}");
            assert_eq!(subject.to_string(), normal, "{text}");
        }
    }

    #[test]
    fn an_alias_without_context_lies_beside_the_subject() {
        for (subject, alias, expected) in [
            ("s", "t", "t"),
            (":.c:s", "t", ":.c:t"),
            ("s", ":.c:t", ":.c:t"),
            (":.c:s", ":.d:t", ":.d:t"),
            (":.c:s", ":.:t", "t"),
            (":.c:s", ":d:t", ":.c::d:t"),
            ("s", "a/b", "a/b"),
        ] {
            assert_eq!(Subject::parse(subject).alias_target(alias).to_string(), expected, "{subject} to {alias}");
        }
    }

    #[test]
    fn contexts_as_paths_name_them() {
        for (text, expected) in [
            ("ctx", Some(".ctx")),
            (".ctx", Some(".ctx")),
            (":.ctx:", Some(".ctx")),
            (":.ctx", Some(".ctx")),
            ("ctx:", Some(".ctx")),
            ("..ctx", Some("..ctx")),
            (".", Some(".")),
            (":.:", Some(".")),
            (":", Some(".")),
            ("", Some(".")),
            ("a:b", None),
            ("::ctx::", None),
            (":.ctx:subject", None),
        ] {
            let context = ContextName::parse_lenient(text);
            assert_eq!(context.as_ref().map(ContextName::as_str), expected, "{text}");
        }
    }

    #[test]
    fn subjects_that_are_refused() {
        let long = "x".repeat(MAX_NAME_BYTES + 1);
        let slashes = "/".repeat(MAX_NAME_BYTES / 3 + 1);
        for bad in
            ["__GLOBAL", "__EMPTY", "a\u{0}b", "a\u{7f}", "a\u{85}", ":.__GLOBAL:x", ":.c:__EMPTY", &long, &slashes]
        {
            assert_eq!(Subject::parse(bad).check(), Err(SubjectError), "{bad}");
        }
        for good in ["a", "", "*", "a/b", "größe", ":.c:x", "__global", &"x".repeat(MAX_NAME_BYTES)] {
            assert_eq!(Subject::parse(good).check(), Ok(()), "{good}");
        }
        assert_eq!(Subject::parse(":.__GLOBAL:").check_for_settings(), Ok(()));
    }
}
