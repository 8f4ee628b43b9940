//! Maps the errors about the keys of field encryption to error codes (rest-api.md appendix B).

use registrar_api::ErrorCode as Code;
use registrar_registry::KeyRegistryError;

pub(crate) fn code(error: &KeyRegistryError) -> Code {
    match error {
        KeyRegistryError::NotFound(..) => Code::KekOrDekNotFound,
        KeyRegistryError::NotSoftDeleted(..) => Code::KekOrDekNotSoftDeleted,
        KeyRegistryError::KekSoftDeleted(..) => Code::KekSoftDeleted,
        KeyRegistryError::Exists(..) => Code::KekOrDekExists,
        KeyRegistryError::TooMany(..) => Code::TooManyDeks,
        KeyRegistryError::Invalid(..) | KeyRegistryError::TooLong(..) => Code::InvalidKekOrDek,
        KeyRegistryError::Referenced(..) => Code::KekReferenced,
        KeyRegistryError::KmsKeyNotListed(..) | KeyRegistryError::KmsDenied(..) => Code::KmsForbidden,
        KeyRegistryError::KmsFailed(..) => Code::KmsFailed,
    }
}
