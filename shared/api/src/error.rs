//! The body of every error.

use crate::ErrorCode;
use crate::read::or_default;
use serde::{Deserialize, Serialize};

/// Why a request failed. The HTTP status is the first three digits of the code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename = "Error")]
pub struct ErrorBody {
    /// The number of the error, for programs.
    #[cfg_attr(feature = "schemars", schemars(range(min = 400)))]
    pub error_code: u16,
    /// The reason, for people.
    #[serde(default, deserialize_with = "or_default")]
    pub message: String,
}

impl ErrorBody {
    /// The code, unless it is one that only other registries have.
    pub fn code(&self) -> Option<ErrorCode> {
        ErrorCode::from_number(self.error_code)
    }
}
