//! The codes and texts of the key registry (rest-api.md appendix B).

use crate::protocol::refusal::Refusal;
use registrar_api::ErrorCode as Code;
use registrar_registry::KeyRegistryError as Error;

/// The words of a KMS go to the log only: they name roles and accounts.
pub(crate) fn refusal(error: Error) -> Refusal {
    let (code, message) = match error {
        Error::NotFound(name) => (Code::KekOrDekNotFound, format!("Key '{name}' not found")),
        Error::NotSoftDeleted(name) => (
            Code::KekOrDekNotSoftDeleted,
            format!("Key '{name}' was not deleted first before being permanently deleted"),
        ),
        Error::KekSoftDeleted(name) => (Code::KekSoftDeleted, format!("Key '{name}' must be undeleted first")),
        Error::Exists(name) => (Code::KekOrDekExists, format!("Key '{name}' already exists; use a different value")),
        Error::TooMany(count) => (Code::TooManyDeks, format!("A maximum of {count} keys already exist")),
        Error::Invalid(member) => {
            (Code::InvalidKekOrDek, format!("Invalid or missing value for field '{member}' of key"))
        }
        Error::TooLong(member, bytes) => (
            Code::InvalidKekOrDek,
            format!("Invalid or missing value for field '{member}' of key: it has more than {bytes} bytes"),
        ),
        Error::Referenced(name) => (Code::KekReferenced, format!("One or more references exist to the key '{name}'")),
        Error::KmsKeyNotListed(name) => (
            Code::KmsForbidden,
            format!(
                "This server does not use the KMS key of '{name}'; list it (on AWS, KekKmsKeyArns), or do not share \
                 the key"
            ),
        ),
        Error::KmsDenied(name, why) => {
            let message = format!("The KMS denies this server the key of '{name}'");
            return Refusal::logged(Code::KmsForbidden, message, &why);
        }
        Error::KmsFailed(name, why) => {
            let message = format!("The KMS could not wrap or unwrap a DEK with the key of '{name}'");
            return Refusal::logged(Code::KmsFailed, message, &why);
        }
    };
    Refusal::new(code, message)
}
