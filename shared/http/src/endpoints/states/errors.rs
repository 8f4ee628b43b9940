//! The codes of errors about the states of versions (`docs/guides/version-states.md`).

use registrar_api::ErrorCode;
use registrar_registry::Disabled;

pub(crate) const INVALID_STATE: &str = "The member state must be ENABLED, DEPRECATED or DISABLED";

pub(crate) fn code(how: &Disabled) -> ErrorCode {
    match how {
        Disabled::Version(..) | Disabled::Content(..) => ErrorCode::Disabled,
        Disabled::All(_) => ErrorCode::VersionNotFound,
    }
}
