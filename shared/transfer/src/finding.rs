//! A conflict, a difference or a broken invariant.

use crate::inventory::shown;
use registrar_client::plain;
use registrar_model::Subject;
use serde::{Serialize, Serializer};
use std::fmt;

/// A conflict, a difference, a broken invariant, or a step of a plan. It prints as one line.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Finding {
    #[serde(serialize_with = "as_shown")]
    pub(crate) subject: Subject,
    /// One word for programs, such as `id` or `config`.
    pub(crate) kind: &'static str,
    pub(crate) message: String,
}

impl Finding {
    pub(crate) fn new(kind: &'static str, subject: &Subject, message: impl Into<String>) -> Self {
        Self { subject: subject.clone(), kind, message: message.into() }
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
