//! Manages the definitions of exporters, which copy subjects to another registry. `registrar-exporters` does the
//! copying.

use std::fmt;

mod change;
mod destinations;
mod request;

pub use change::ExporterChange;
pub use destinations::{Destinations, EXPORTER_TOKEN_URL, EXPORTER_URL};
pub use request::{ExporterRequest, HIDDEN};

/// The most exporters that a registry may have. The limit is low because each exporter reads every change.
pub const MAX_EXPORTERS: usize = 20;

/// Why a request about an exporter is refused. The messages never contain a secret.
#[derive(Debug)]
pub enum ExporterError {
    /// No exporter has this name.
    NotFound(String),
    /// The exporter's name is missing or invalid, or an update tries to change it.
    InvalidName,
    /// A setting, the context or a rename format is missing or invalid, or the exporter is too large. Holds the reason.
    InvalidConfig(String),
    /// This entry of `subjects` is neither a subject nor a prefix that ends in `*`.
    InvalidSubjects(String),
    /// Another exporter has this name.
    Exists(String),
    /// The exporter cannot be resumed, since it is not paused.
    Running(String),
    /// The exporter must be paused before it is updated or reset.
    NotPaused(String),
    /// The registry already has [`MAX_EXPORTERS`] exporters.
    TooMany,
}

impl From<ExporterError> for crate::RegistryError {
    fn from(error: ExporterError) -> Self {
        Self::Exporter(error)
    }
}

impl From<ExporterError> for crate::retry::Abort {
    fn from(error: ExporterError) -> Self {
        Self::Failed(error.into())
    }
}

impl fmt::Display for ExporterError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotFound(name) => write!(f, "Exporter '{name}' not found"),
            Self::InvalidName => f.write_str(
                "The name of an exporter must have 1 to 249 letters, digits, '.', '_' or '-', and cannot be changed",
            ),
            Self::InvalidConfig(why) => write!(f, "Invalid exporter: {why}"),
            Self::InvalidSubjects(pattern) => {
                write!(f, "'{pattern}' in subjects is not a subject, or a prefix with a * at its end")
            }
            Self::Exists(name) => write!(f, "Exporter '{name}' already exists"),
            Self::Running(name) => write!(f, "Exporter '{name}' is already running"),
            Self::NotPaused(name) => write!(f, "Exporter '{name}' must be paused first"),
            Self::TooMany => write!(f, "A registry may have {MAX_EXPORTERS} exporters; delete one"),
        }
    }
}

impl std::error::Error for ExporterError {}
