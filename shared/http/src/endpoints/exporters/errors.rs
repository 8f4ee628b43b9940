//! Maps the errors of exporters, which copy subjects to another registry, to error codes.

use registrar_api::ErrorCode as Code;
use registrar_registry::ExporterError;

pub(crate) fn code(error: &ExporterError) -> Code {
    match error {
        ExporterError::NotFound(..) => Code::ExporterNotFound,
        ExporterError::InvalidName => Code::InvalidExporterName,
        ExporterError::InvalidConfig(..) => Code::InvalidExporterConfig,
        ExporterError::InvalidSubjects(..) => Code::InvalidExporterSubjects,
        ExporterError::Exists(..) => Code::ContentRuleExists,
        ExporterError::Running(..) => Code::ExporterRunning,
        ExporterError::NotPaused(..) => Code::ExporterNotPaused,
        ExporterError::TooMany => Code::TooManyExporters,
    }
}
