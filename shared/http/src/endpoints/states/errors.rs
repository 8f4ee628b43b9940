//! Maps the errors about a version's state (enabled, deprecated or disabled) to error codes
//! (`docs/guides/versions.md`).

use registrar_api::ErrorCode;
use registrar_registry::DisabledUse;

pub(crate) const INVALID_STATE: &str = "The member state must be ENABLED, DEPRECATED or DISABLED";

pub(crate) fn code(how: &DisabledUse) -> ErrorCode {
    match how {
        DisabledUse::Version(..) | DisabledUse::Content(..) => ErrorCode::Disabled,
        DisabledUse::All(_) => ErrorCode::VersionNotFound,
    }
}
