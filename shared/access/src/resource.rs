//! What an action is done to.

use registrar_model::{ContextName, Subject};
use std::fmt;

/// The object of an action. It need not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resource<'a> {
    /// The registry as a whole.
    Registry,
    /// A context as a whole.
    Context(&'a ContextName),
    /// One subject.
    Subject(&'a Subject),
}

impl<'a> Resource<'a> {
    /// Returns the resource whose permissions guard the settings and events of `scope`, a subject or a context. For the
    /// default context and `.__GLOBAL` that is the whole registry, since their settings act on other contexts.
    pub fn of_scope(scope: &'a Subject) -> Self {
        match scope.context() {
            _ if !scope.is_context() => Self::Subject(scope),
            context if context.is_default() || context.is_global() => Self::Registry,
            context => Self::Context(context),
        }
    }
}

impl fmt::Display for Resource<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Registry => f.write_str("the registry"),
            Self::Context(context) => write!(f, "context '{}'", context.as_str()),
            Self::Subject(subject) => write!(f, "subject '{subject}'"),
        }
    }
}
