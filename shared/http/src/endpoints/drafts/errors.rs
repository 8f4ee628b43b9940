//! Maps the errors of drafts (schemas that wait for approval) to error codes.

use registrar_api::ErrorCode as Code;
use registrar_registry::DraftError;

pub(crate) fn code(error: &DraftError) -> Code {
    match error {
        DraftError::NotFound(..) => Code::DraftNotFound,
        DraftError::TooMany(..) => Code::TooManyDrafts,
        DraftError::TooLarge => Code::SchemaTooLarge,
        DraftError::Member(..) => Code::InvalidSchema,
        DraftError::OwnDraft(..) => Code::OwnDraft,
        DraftError::ApprovalRequired(..) => Code::Forbidden,
    }
}
