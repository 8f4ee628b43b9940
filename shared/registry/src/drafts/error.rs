//! `DraftError`, which says why a draft (a schema that waits for approval) cannot be created, found or approved.

use crate::MAX_DRAFTS;
use crate::RegistryError;
use crate::retry::Abort;
use registrar_model::Subject;
use registrar_store::DraftNumber;
use registrar_store::MAX_DRAFT_BYTES;
use std::fmt;

/// Why a draft cannot be made, found or approved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DraftError {
    /// The subject has no such draft.
    NotFound(Subject, DraftNumber),
    /// The subject already has the maximum of [`MAX_DRAFTS`](super::MAX_DRAFTS) drafts.
    TooMany(Subject),
    /// The draft's schema has more than [`registrar_store::MAX_DRAFT_BYTES`] bytes after compression.
    TooLarge,
    /// The request has a member that a draft cannot have, such as `id`. Holds the member's JSON name.
    Member(&'static str),
    /// The caller tries to approve its own draft, which the settings do not allow.
    OwnDraft(Subject, DraftNumber),
    /// The settings require the permission to approve drafts for every new version, and the caller lacks it.
    ApprovalRequired(Subject),
}

impl From<DraftError> for RegistryError {
    fn from(error: DraftError) -> Self {
        Self::Draft(error)
    }
}

impl From<DraftError> for Abort {
    fn from(error: DraftError) -> Self {
        Self::Failed(error.into())
    }
}

impl fmt::Display for DraftError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotFound(subject, number) => write!(f, "Subject '{subject}' has no draft {number}"),
            Self::TooMany(subject) => {
                write!(f, "Subject '{subject}' has the maximum of {MAX_DRAFTS} drafts; approve or discard one")
            }
            Self::TooLarge => write!(f, "A draft may have at most {MAX_DRAFT_BYTES} bytes after compression"),
            Self::Member(name) => write!(f, "A draft cannot have the member {name}; leave it out"),
            Self::OwnDraft(subject, number) => write!(
                f,
                "Draft {number} of subject '{subject}' must be approved by another principal than its author \
                 (REGISTRAR_SELF_APPROVAL)"
            ),
            Self::ApprovalRequired(subject) => write!(
                f,
                "A new version of subject '{subject}' needs the action approveDraft; send the schema to POST \
                 /subjects/{{subject}}/drafts (REGISTRAR_REQUIRE_APPROVAL)"
            ),
        }
    }
}

impl std::error::Error for DraftError {}
