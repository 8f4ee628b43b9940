//! The codes of the errors of content rules.

use registrar_api::ErrorCode as Code;
use registrar_registry::ContentRuleError;

pub(crate) fn code(error: &ContentRuleError) -> Code {
    match error {
        ContentRuleError::NotFound(..) => Code::ContentRuleNotFound,
        ContentRuleError::Exists(..) => Code::ContentRuleExists,
        ContentRuleError::Invalid(..) => Code::InvalidContentRule,
        ContentRuleError::TooMany(..) => Code::SchemaTooLarge,
        ContentRuleError::Broken(..) => Code::ContentRuleBroken,
    }
}
