//! The error of a consumer of the feed of changes, such as a webhook, when a piece of its work has failed.

use registrar_store::StoreError;
use std::fmt;

/// Why a consumer of the feed of changes could not do a piece of its work. That work is tried again later.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeliveryError {
    /// A read or write of the table has failed.
    Store(StoreError),
    /// What the consumer has stored about its progress cannot be used.
    Progress(String),
    /// The system to which the consumer sends changes has not accepted them.
    Destination(String),
}

impl From<StoreError> for DeliveryError {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl fmt::Display for DeliveryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Store(error) => error.fmt(f),
            Self::Progress(why) | Self::Destination(why) => f.write_str(why),
        }
    }
}

impl std::error::Error for DeliveryError {}
