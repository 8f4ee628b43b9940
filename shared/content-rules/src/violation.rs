//! What rules find.

use registrar_formats::Exceeded;
use registrar_model::{ContentRuleName, ContentRuleType, Severity};
use std::fmt;

/// Most characters of a name, path or pattern in a message.
const SHOWN_CHARACTERS: usize = 200;

/// A place where a schema breaks a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The name of the rule that is broken.
    pub rule: ContentRuleName,
    /// The type of the rule that is broken.
    pub rule_type: ContentRuleType,
    /// The severity of the rule, or WARN for a violation that refuses nothing.
    pub severity: Severity,
    /// The field or type; `None` for the schema as a whole.
    pub path: Option<String>,
    /// What is wrong.
    pub message: String,
    /// Whether the violation was lowered from an error to a warning because the registration was forced.
    pub is_overridden: bool,
}

impl Violation {
    /// Whether it keeps the schema from being registered.
    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }

    /// Formats the violation as `path: message`, without the rule's name. Without a path, it is just the message.
    pub fn without_rule(&self) -> String {
        self.path.as_ref().map_or_else(|| self.message.clone(), |path| format!("{path}: {}", self.message))
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.rule.as_str(), self.without_rule())
    }
}

/// A violation without its rule.
#[derive(PartialEq, Eq)]
pub(crate) struct Finding {
    pub(crate) path: Option<String>,
    pub(crate) message: String,
}

impl Finding {
    pub(crate) fn whole(message: impl Into<String>) -> Self {
        Self { path: None, message: message.into() }
    }

    pub(crate) fn at(path: &str, message: String) -> Self {
        Self { path: (!path.is_empty()).then(|| shortened(path)), message }
    }
}

/// Why a rule has no verdict.
#[derive(Clone, Debug)]
pub(crate) enum Undecided {
    /// The budget is spent.
    OutOfSteps,
    /// The rule is invalid, or cannot be applied to this schema; the reason.
    Because(String),
}

impl From<Exceeded> for Undecided {
    fn from(_: Exceeded) -> Self {
        Self::OutOfSteps
    }
}

impl From<String> for Undecided {
    fn from(reason: String) -> Self {
        Self::Because(reason)
    }
}

/// Shortens a name, path or pattern from a client to the length that a message may quote.
pub(crate) fn shortened(text: &str) -> String {
    registrar_text::shorten(text, SHOWN_CHARACTERS)
}
