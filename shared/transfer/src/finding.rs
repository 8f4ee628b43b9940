//! `Finding`, one line of the report of an import, export, `apply` or `verify`, such as a conflict or a difference.

mod kind;

pub(crate) use kind::FindingKind;

use crate::inventory::shown;
use registrar_client::plain;
use registrar_model::Subject;
use serde::{Serialize, Serializer};
use std::fmt;

/// One line of the report of an import, export, `apply` or `verify`: a conflict, a difference, a broken invariant or a
/// planned step. It names the subject or context that it is about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Finding {
    #[serde(serialize_with = "as_shown")]
    pub(crate) subject: Subject,
    pub(crate) kind: FindingKind,
    pub(crate) message: String,
    #[serde(skip)]
    pub(crate) reach: ConflictScope,
    /// Whether the finding says that a timestamp or an author differs between the source and the target of an import.
    #[serde(skip)]
    pub(crate) is_about_history: bool,
    /// The number in the folder of the version that a step of `apply` is about.
    #[serde(skip)]
    pub(crate) version: Option<u32>,
}

/// How much of an import a conflict keeps from being written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConflictScope {
    /// The conflict stops only its own subject, and the versions that refer to that subject.
    Subject,
    /// The conflict keeps the import from starting to write. An exporter, or an `import --watch` that has already
    /// begun, leaves out only what is in conflict.
    Import,
}

impl Finding {
    pub(crate) fn new(kind: FindingKind, subject: &Subject, message: impl Into<String>) -> Self {
        Self {
            subject: subject.clone(),
            kind,
            message: message.into(),
            reach: ConflictScope::Import,
            is_about_history: false,
            version: None,
        }
    }

    /// Returns the conflict for a schema text that cannot be parsed or stored. It does not stop the whole import.
    pub(crate) fn text(subject: &Subject, message: impl Into<String>) -> Self {
        Self { reach: ConflictScope::Subject, ..Self::new(FindingKind::Text, subject, message) }
    }

    /// Returns the conflict for a reference that leads to no version which can be copied. It does not stop the whole
    /// import.
    pub(crate) fn unresolved(subject: &Subject, message: impl Into<String>) -> Self {
        Self { reach: ConflictScope::Subject, ..Self::new(FindingKind::Reference, subject, message) }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&plain(&format!("{}: {}: {}", shown(&self.subject), self.kind, self.message).into()))
    }
}

fn as_shown<S: Serializer>(subject: &Subject, output: S) -> Result<S::Ok, S::Error> {
    output.serialize_str(&shown(subject))
}
