//! The JSON body of every error response.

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

/// The errors that have no error code of their own, and can be told apart only by their messages. Those messages are
/// therefore part of the API: servers take them from here, and only [`ErrorBody::detail`] parses them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorDetail<'a> {
    /// The API key does not exist.
    KeyNotFound,
    /// The context of this name does not exist.
    ContextNotFound(&'a str),
    /// The registry does not require authentication.
    AccessOff,
    /// The routes that encode and decode Kafka messages are turned off (`REGISTRAR_CODECS`).
    CodecsOff,
    /// The search is turned off.
    SearchOff,
    /// The registry does not record which schemas are fetched (`REGISTRAR_USAGE`).
    UsageOff,
}

impl ErrorDetail<'_> {
    /// Returns the message that the server sends for this error.
    pub fn message(self) -> String {
        let fixed = match self {
            Self::ContextNotFound(name) => return format!("Context '{name}' not found."),
            Self::KeyNotFound => "No key has this id",
            Self::AccessOff => {
                "This registry does not require authentication, so it has no routes for keys and permissions (REGISTRAR_ACCESS)"
            }
            Self::CodecsOff => "The codecs are off (REGISTRAR_CODECS; on AWS, Codecs)",
            Self::SearchOff => "The search is off (REGISTRAR_SEARCH; on AWS, Search)",
            Self::UsageOff => "Usage is not recorded (REGISTRAR_USAGE; on AWS, Usage)",
        };
        fixed.to_owned()
    }
}

impl ErrorBody {
    /// Recognizes by its message which of the errors that share a code this is; `None` for any other error.
    ///
    /// A feature that is off is recognized by the setting that the message names, since releases word the rest
    /// differently.
    pub fn detail(&self) -> Option<ErrorDetail<'_>> {
        if let Some(rest) = self.message.strip_prefix("Context '") {
            return rest.strip_suffix("' not found.").map(ErrorDetail::ContextNotFound);
        }
        if self.message == ErrorDetail::KeyNotFound.message() {
            return Some(ErrorDetail::KeyNotFound);
        }
        match self.message.rsplit_once('(')?.1.split([';', ')']).next()? {
            "REGISTRAR_ACCESS" => Some(ErrorDetail::AccessOff),
            "REGISTRAR_CODECS" => Some(ErrorDetail::CodecsOff),
            "REGISTRAR_SEARCH" => Some(ErrorDetail::SearchOff),
            "REGISTRAR_USAGE" => Some(ErrorDetail::UsageOff),
            _ => None,
        }
    }

    /// Returns `error_code` as an `ErrorCode`, or `None` for an unknown number, such as one that only other registries
    /// send.
    pub fn code(&self) -> Option<ErrorCode> {
        ErrorCode::from_number(self.error_code)
    }
}

#[cfg(test)]
mod tests {
    use super::ErrorDetail::*;
    use super::*;

    #[test]
    fn each_detail_is_read_as_it_was_written() {
        for detail in [KeyNotFound, ContextNotFound(":.a:"), AccessOff, CodecsOff, SearchOff, UsageOff] {
            assert_eq!(ErrorBody { error_code: 404, message: detail.message() }.detail(), Some(detail));
        }
        assert_eq!(ErrorBody { error_code: 404, message: "HTTP 404 Not Found".to_owned() }.detail(), None);
    }
}
