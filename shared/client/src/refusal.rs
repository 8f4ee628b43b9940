//! Formats a registry's error response in two ways: for logs and scripts, and for a terminal.
//!
//! The client chooses the wording when it reads the response. Only the released [`crate::Failure::for_person`], which
//! the commands do not call, has to read a message back.

use http::StatusCode;
use std::fmt;

const OPENING: &str = "the registry returned ";

/// Returns whether one message of a compatibility check only repeats the text of the old schema.
pub fn quotes_old_schema(message: &str) -> bool {
    message.starts_with("{oldSchema:")
}

/// An error response of a registry.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RegistryRefusal<'a> {
    pub(crate) status: StatusCode,
    /// The `message` in the JSON body of the registry's error response, if it has one.
    pub(crate) cause: Option<&'a str>,
}

impl<'a> RegistryRefusal<'a> {
    /// Parses the text that `to_string` prints back into a refusal. Returns `None` for a refusal without a cause.
    pub(crate) fn from_message(message: &'a str) -> Option<Self> {
        let status = message.strip_prefix(OPENING)?.get(..3)?.parse().ok()?;
        let before_cause = RegistryRefusal { status, cause: Some("") }.to_string();
        Some(Self { status, cause: Some(message.strip_prefix(&before_cause)?) })
    }

    /// Words the refusal for a terminal: the registry's message first, and then the HTTP status in brackets.
    pub(crate) fn for_person(&self) -> String {
        let Some(cause) = self.cause else { return self.to_string() };
        let in_words = with_version_in_words(cause);
        format!("{} (HTTP {})", in_words.as_deref().unwrap_or(cause).trim_end_matches('.'), self.status.as_u16())
    }
}

/// Removes the schemas that Confluent's messages quote: an invalid one, or the earlier version of an incompatible one.
#[doc(hidden)]
pub fn without_quoted_schema(message: &str) -> String {
    let invalid = || {
        let (head, quoted) = message.split_once("Invalid schema {")?;
        let details = match quoted.rsplit_once("} with refs [") {
            Some((_, rest)) => rest.split_once(", details: "),
            None => quoted.rsplit_once("}, details: "),
        };
        Some(format!("{head}Invalid schema, details: {}", details?.1))
    };
    let incompatible = || {
        let (head, quoted) = message.split_once(", {oldSchema: ")?;
        let end = ["'}, {validateFields", "'}, {compatibility", "'}"].iter().find_map(|end| quoted.rfind(end))?;
        Some(format!("{head}{}", &quoted[end + "'}".len()..]))
    };
    incompatible().or_else(invalid).unwrap_or_else(|| message.to_owned())
}

/// Rewrites Confluent's `{magic=1,keytype=SCHEMA,…}` in a message as "version N of SUBJECT"; `None` if it has none.
pub(crate) fn with_version_in_words(message: &str) -> Option<String> {
    let (before, key) = message.split_once("the schema {magic=1,keytype=SCHEMA,subject=")?;
    let (subject, rest) = key.rsplit_once(",version=")?;
    let (version, after) = rest.split_once('}')?;
    Some(format!("{before}version {version} of {subject}{after}"))
}

impl fmt::Display for RegistryRefusal<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{OPENING}{}", self.status)?;
        self.cause.map_or(Ok(()), |cause| write!(f, ": {cause}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_status_and_cause_survives_its_message() {
        for number in 100..1_000 {
            let refusal = RegistryRefusal { status: StatusCode::from_u16(number).unwrap(), cause: Some("a: b.") };
            assert_eq!(refusal.for_person(), format!("a: b (HTTP {number})"));
            assert_eq!(RegistryRefusal::from_message(&refusal.to_string()), Some(refusal));
        }
    }

    #[test]
    fn a_hint_after_a_refusal_without_a_cause_is_not_taken_for_one() {
        let refusal = RegistryRefusal { status: StatusCode::BAD_GATEWAY, cause: None };
        assert_eq!(RegistryRefusal::from_message(&format!("{refusal}; run: registrar doctor")), None);
    }
}
