//! The texts of errors about the states of versions (`docs/guides/version-states.md`).

use registrar_api::ErrorCode;
use registrar_model::{Subject, Version};
use registrar_registry::Disabled;

pub(crate) const INVALID_STATE: &str = "The member state must be ENABLED, DEPRECATED or DISABLED";

pub(crate) fn disabled(how: &Disabled) -> (ErrorCode, String) {
    match how {
        Disabled::Version(subject, version) => {
            (ErrorCode::Disabled, format!("Version {version} of subject '{subject}' is disabled"))
        }
        Disabled::Content(subject, version) => (
            ErrorCode::Disabled,
            format!(
                "The schema equals version {version} of subject '{subject}', which is disabled; enable that version"
            ),
        ),
        Disabled::All(subject) => (
            ErrorCode::VersionNotFound,
            format!("Subject '{subject}' has no latest version: all its versions are disabled"),
        ),
    }
}

pub(crate) fn target_disabled(subject: &Subject, version: Version) -> String {
    format!(
        "The schema refers to version {version} of subject '{subject}', which is disabled; refer to another version"
    )
}
