//! Why a command ends without success, and its exit status. `docs/guides/command-line.md` has the table.

use std::fmt;

pub(crate) const EXIT_HELP: &str = "Exit status:
  0  success
  1  any other failure
  2  bad arguments or settings
  3  a finding: incompatible, different, or against a rule
  4  the subject, version or schema does not exist
  5  the credentials are refused, or lack the right
  6  the registry cannot be reached, or fails
  7  the command needs a registrar";

/// An exit status other than 0. Scripts rely on the numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Exit {
    Failed = 1,
    Usage = 2,
    /// The command did its work, and the answer is no.
    Finding = 3,
    NotFound = 4,
    Denied = 5,
    Unavailable = 6,
    NeedsRegistrar = 7,
}

/// The error of a command. A plain text converts to [`Exit::Failed`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) exit: Exit,
    /// One line for stderr.
    pub(crate) message: String,
}

impl Exit {
    pub(crate) fn because(self, message: impl Into<String>) -> Failure {
        Failure { exit: self, message: message.into() }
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
