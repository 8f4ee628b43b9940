//! Codes and texts of the errors of exporters.

use registrar_api::ErrorCode as Code;
use registrar_registry::{ExporterError, MAX_EXPORTERS};

pub(crate) fn refusal(error: ExporterError) -> (Code, String) {
    match error {
        ExporterError::NotFound(name) => (Code::ExporterNotFound, format!("Exporter '{name}' not found")),
        ExporterError::InvalidName => (
            Code::InvalidExporterName,
            "The name of an exporter must have 1 to 249 letters, digits, '.', '_' or '-', and cannot be changed"
                .to_owned(),
        ),
        ExporterError::InvalidConfig(why) => (Code::InvalidExporterConfig, format!("Invalid exporter: {why}")),
        ExporterError::InvalidSubjects(pattern) => (
            Code::InvalidExporterSubjects,
            format!("'{pattern}' in subjects is not a subject, or a prefix with a * at its end"),
        ),
        ExporterError::Exists(name) => (Code::ContentRuleExists, format!("Exporter '{name}' already exists")),
        ExporterError::Running(name) => (Code::ExporterRunning, format!("Exporter '{name}' is already running")),
        ExporterError::NotPaused(name) => (Code::ExporterNotPaused, format!("Exporter '{name}' must be paused first")),
        ExporterError::TooMany => {
            (Code::TooManyExporters, format!("A registry may have {MAX_EXPORTERS} exporters; delete one"))
        }
    }
}
