//! `Resource`, the thing on which a request needs permission: the whole registry, a context or a subject.

use registrar_model::{ContextName, Subject};
use std::fmt;

/// What an action is done to: the registry, a context or a subject. The context or subject need not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resource<'a> {
    /// The whole registry, as the resource of an action such as managing API keys.
    Registry,
    /// A whole context, as the resource of an action such as changing its mode.
    Context(&'a ContextName),
    /// One subject, as the resource of an action such as registering a schema.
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
