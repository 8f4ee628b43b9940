//! The definitions of exporters. `registrar-exporters` does the copying.

mod change;
mod destinations;
mod request;

pub use change::ExporterChange;
pub use destinations::{Destinations, EXPORTER_TOKEN_URL, EXPORTER_URL};
pub use request::{ExporterRequest, HIDDEN};

/// A step reads all exporters, and each is one more reader of every change.
pub const MAX_EXPORTERS: usize = 20;

/// Why a call about an exporter is refused. Texts never have a secret.
#[derive(Debug)]
pub enum ExporterError {
    /// No exporter has this name.
    NotFound(String),
    /// The name is missing or invalid.
    InvalidName,
    /// A setting, the context or a rename format is missing or invalid; the reason.
    InvalidConfig(String),
    /// This is no pattern of subjects.
    InvalidSubjects(String),
    /// The name is taken.
    Exists(String),
    /// It cannot be resumed, since it is not paused.
    Running(String),
    /// It must be paused first.
    NotPaused(String),
    /// There are [`MAX_EXPORTERS`].
    TooMany,
}

impl From<ExporterError> for crate::RegistryError {
    fn from(error: ExporterError) -> Self {
        Self::Exporter(error)
    }
}

impl From<ExporterError> for crate::retry::Stop {
    fn from(error: ExporterError) -> Self {
        Self::Failed(error.into())
    }
}
