//! Formats a registry's error response in two ways: for logs and scripts, and for a terminal.

use http::StatusCode;
use std::fmt;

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

impl RegistryRefusal<'_> {
    /// Words the refusal for a terminal: the registry's message first, and then the HTTP status in brackets.
    pub(crate) fn for_person(&self) -> String {
        let Some(cause) = self.cause else { return self.to_string() };
        let in_words = with_version_in_words(cause);
        format!("{} (HTTP {})", in_words.as_deref().unwrap_or(cause).trim_end_matches('.'), self.status.as_u16())
    }
}

/// Removes the schemas that Confluent's messages quote: an invalid one, or the earlier version of an incompatible one.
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
fn with_version_in_words(message: &str) -> Option<String> {
    let (before, key) = message.split_once("the schema {magic=1,keytype=SCHEMA,subject=")?;
    let (subject, rest) = key.rsplit_once(",version=")?;
    let (version, after) = rest.split_once('}')?;
    Some(format!("{before}version {version} of {subject}{after}"))
}

impl fmt::Display for RegistryRefusal<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the registry returned {}", self.status)?;
        self.cause.map_or(Ok(()), |cause| write!(f, ": {cause}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_reads_the_cause_before_the_status() {
        let refusal = RegistryRefusal { status: StatusCode::CONFLICT, cause: Some("a: b.") };
        assert_eq!(refusal.for_person(), "a: b (HTTP 409)");
        assert_eq!(refusal.to_string(), "the registry returned 409 Conflict: a: b.");
    }
}
