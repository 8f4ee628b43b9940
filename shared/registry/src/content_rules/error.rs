//! The errors of content rules, the operator's checks of new schemas: a request about a rule fails, or a rule refuses a
//! schema.

use crate::RegistryError;
use registrar_content_rules::Violation;
use registrar_model::{ContentRuleType, Subject};
use std::collections::BTreeSet;
use std::fmt;

/// Why a request about a content rule fails, or why content rules refuse a schema. Operations return it as
/// [`RegistryError::ContentRule`].
#[derive(Debug)]
pub enum ContentRuleError {
    /// No content rule has this name.
    NotFound(String),
    /// A different content rule already has this name.
    Exists(String),
    /// The rule is invalid, or applies to subjects outside the request's context. Holds the reason.
    Invalid(String),
    /// The registry's content rules would be too many or too large. Holds the limits for their number and their bytes.
    TooMany(usize, usize),
    /// A schema for this subject breaks content rules of severity ERROR. Holds the violations.
    Broken(Subject, Vec<Violation>),
}

impl ContentRuleError {
    /// Returns the names of the rules that have refused a schema, if all are of the type `Lint`. Otherwise it returns
    /// `None`, because a rule of another type may have found a secret in the schema's text.
    pub fn only_lint_rules(&self) -> Option<BTreeSet<&str>> {
        let Self::Broken(_, violations) = self else { return None };
        violations.iter().map(|one| (one.rule_type == ContentRuleType::Lint).then_some(one.rule.as_str())).collect()
    }

    /// Returns the error that refuses a schema for its `violations`, or `None` if none of them has the severity ERROR.
    pub(crate) fn of(subject: &Subject, violations: &[Violation]) -> Option<RegistryError> {
        let errors: Vec<_> = violations.iter().filter(|one| one.is_error()).cloned().collect();
        (!errors.is_empty()).then(|| Self::Broken(subject.clone(), errors).into())
    }
}

impl From<ContentRuleError> for RegistryError {
    fn from(error: ContentRuleError) -> Self {
        Self::ContentRule(error)
    }
}

impl fmt::Display for ContentRuleError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotFound(name) => write!(f, "Content rule '{name}' not found"),
            Self::Exists(name) => write!(f, "Another content rule has the name '{name}'; replace it with PUT"),
            Self::Invalid(reason) => write!(f, "Invalid content rule: {reason}"),
            Self::TooMany(rules, bytes) => {
                write!(f, "A registry may have at most {rules} content rules, of {bytes} bytes together")
            }
            Self::Broken(subject, violations) => {
                let details = violations.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
                let details = format!("[{details}]");
                write!(f, "Schema being registered breaks content rules for subject \"{subject}\", details: {details}")
            }
        }
    }
}

impl std::error::Error for ContentRuleError {}
