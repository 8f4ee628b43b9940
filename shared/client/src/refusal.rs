//! The two wordings of a registry's refusal: one for logs and scripts, and one for a terminal.
//!
//! [`crate::Failure`] is released with only an exit status and a message, so the message has to carry the HTTP status to the end of a
//! command. This file is the only one that writes or reads that form.

use http::StatusCode;
use std::fmt;

const OPENING: &str = "the registry returned ";

/// An error response of a registry.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RegistryRefusal<'a> {
    pub(crate) status: StatusCode,
    /// The message in its body.
    pub(crate) cause: Option<&'a str>,
}

impl<'a> RegistryRefusal<'a> {
    /// The inverse of `to_string`, for a refusal with a cause.
    pub(crate) fn from_message(message: &'a str) -> Option<Self> {
        let status = message.strip_prefix(OPENING)?.get(..3)?.parse().ok()?;
        let before_cause = RegistryRefusal { status, cause: Some("") }.to_string();
        Some(Self { status, cause: Some(message.strip_prefix(&before_cause)?) })
    }

    /// Returns the cause before the status.
    pub(crate) fn for_person(&self) -> String {
        match self.cause {
            Some(cause) => format!("{} (HTTP {})", cause.trim_end_matches('.'), self.status.as_u16()),
            None => self.to_string(),
        }
    }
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
