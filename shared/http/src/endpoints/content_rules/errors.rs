//! Maps the errors of content rules, the operator's checks of new schemas, to error codes.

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
