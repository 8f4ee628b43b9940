//! The codes and texts of errors about content rules.

use crate::protocol::refusal::details;
use registrar_api::ErrorCode;
use registrar_registry::ContentRuleError;

pub(crate) fn of(error: ContentRuleError) -> (ErrorCode, String) {
    match error {
        ContentRuleError::NotFound(name) => {
            (ErrorCode::ContentRuleNotFound, format!("Content rule '{name}' not found"))
        }
        ContentRuleError::Exists(name) => {
            (ErrorCode::ContentRuleExists, format!("Another content rule has the name '{name}'; replace it with PUT"))
        }
        ContentRuleError::Invalid(reason) => (ErrorCode::InvalidContentRule, format!("Invalid content rule: {reason}")),
        ContentRuleError::TooMany(rules, bytes) => (
            ErrorCode::SchemaTooLarge,
            format!("A registry may have at most {rules} content rules, of {bytes} bytes together"),
        ),
        ContentRuleError::Broken(subject, violations) => {
            let details = details(&violations.iter().map(ToString::to_string).collect::<Vec<_>>());
            let message =
                format!("Schema being registered breaks content rules for subject \"{subject}\", details: {details}");
            (ErrorCode::ContentRuleBroken, message)
        }
    }
}
