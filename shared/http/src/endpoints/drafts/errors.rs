//! Codes and texts of the errors of drafts, and of the settings that refuse new versions (`docs/guides/drafts.md`).

use registrar_api::ErrorCode as Code;
use registrar_model::{MAX_STRICT_NAME, Subject};
use registrar_registry::{DraftError, MAX_DRAFTS};
use registrar_store::MAX_DRAFT_BYTES;

pub(crate) fn refusal(error: DraftError) -> (Code, String) {
    match error {
        DraftError::NotFound(subject, number) => {
            (Code::DraftNotFound, format!("Subject '{subject}' has no draft {number}"))
        }
        DraftError::TooMany(subject) => (
            Code::TooManyDrafts,
            format!("Subject '{subject}' has the maximum of {MAX_DRAFTS} drafts; approve or discard one"),
        ),
        DraftError::TooLarge => {
            (Code::SchemaTooLarge, format!("A draft may have at most {MAX_DRAFT_BYTES} bytes after compression"))
        }
        DraftError::Member(name) => {
            (Code::InvalidSchema, format!("A draft cannot have the member {name}; leave it out"))
        }
        DraftError::OwnDraft(subject, number) => (
            Code::OwnDraft,
            format!(
                "Draft {number} of subject '{subject}' must be approved by another principal than its author \
                 (REGISTRAR_SELF_APPROVAL)"
            ),
        ),
        DraftError::ApprovalRequired(subject) => (
            Code::Forbidden,
            format!(
                "A new version of subject '{subject}' needs the action approveDraft; send the schema to POST \
                 /subjects/{{subject}}/drafts (REGISTRAR_REQUIRE_APPROVAL)"
            ),
        ),
    }
}

pub(crate) fn not_strict(subject: &Subject) -> String {
    format!(
        "The name of subject '{subject}' and of its context must each have 1 to {MAX_STRICT_NAME} of the characters \
         a-z, A-Z, 0-9, '.', '_' and '-' (REGISTRAR_STRICT_SUBJECT_NAMES)"
    )
}
