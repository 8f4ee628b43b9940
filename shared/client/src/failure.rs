//! `Failure`, the error of a request or a command, with its exit status.

use crate::refusal::{RegistryRefusal, with_version_in_words};
use std::fmt;

/// The kind of a failure. Its number is the exit status of a command. Scripts rely on the numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// A failure that has no more specific exit status.
    Failed = 1,
    /// An argument or a setting is wrong.
    Usage = 2,
    /// The command did its work and found a problem, such as an incompatible schema.
    Finding = 3,
    /// Something that the command asks for does not exist, such as a subject, version or schema.
    NotFound = 4,
    /// The credentials are missing or refused, or lack the permission.
    Denied = 5,
    /// The server cannot be reached, or fails.
    Unavailable = 6,
    /// The server lacks a route that only registrar has, or has turned it off. The `backup` command also exits with
    /// this status if it is given a registry's URL.
    NeedsRegistrar = 7,
}

/// The error of a call or a command. A plain text converts to [`Exit::Failed`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The kind of failure, whose number is the command's exit status.
    pub exit: Exit,
    /// The message that the command prints to stderr.
    pub message: String,
}

impl Exit {
    /// Returns a failure of this kind.
    pub fn because(self, message: impl Into<String>) -> Failure {
        Failure { exit: self, message: message.into() }
    }
}

impl Failure {
    /// Rewords the message for a terminal. The registry's reason comes before the HTTP status, and Confluent's
    /// `{magic=1,keytype=SCHEMA,…}` becomes "version N of SUBJECT".
    pub fn for_person(&self) -> String {
        match RegistryRefusal::from_message(&self.message) {
            Some(refusal) => refusal.for_person(),
            None => with_version_in_words(&self.message).unwrap_or_else(|| self.message.clone()),
        }
    }
}

impl From<String> for Failure {
    fn from(message: String) -> Self {
        Exit::Failed.because(message)
    }
}

impl From<&str> for Failure {
    fn from(message: &str) -> Self {
        Exit::Failed.because(message)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Failure {}
