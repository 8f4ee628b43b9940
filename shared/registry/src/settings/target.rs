//! `SettingTarget`, which says where a configuration or mode is set: on the registry, a context or a subject
//! (rest-api.md §2.1, §4.5).

use registrar_model::Subject;
use registrar_store::Scope;

/// Where a configuration or mode is set: at the top level, the global context, another context, or a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SettingTarget {
    /// The registry's top-level settings, which are also those of the default context.
    Top,
    /// The context `:.__GLOBAL:`, from whose settings every other scope inherits.
    Global,
    /// The settings of a whole context, which is given as a subject with an empty name, such as `:.ctx:`.
    Context(Subject),
    /// The settings of one subject.
    Subject(Subject),
}

impl SettingTarget {
    /// Returns the target that a request names. `None` and the default context both mean the top level.
    pub(crate) fn of(target: Option<&Subject>) -> Self {
        match target {
            None => Self::Top,
            Some(subject) if !subject.is_context() => Self::Subject(subject.clone()),
            Some(subject) if subject.context().is_default() => Self::Top,
            Some(subject) if subject.context().is_global() => Self::Global,
            Some(subject) => Self::Context(subject.clone()),
        }
    }

    /// Returns the scope whose table item holds the target's settings. For a subject, it returns that of its context.
    pub(crate) fn scope(&self) -> Scope {
        match self {
            Self::Top | Self::Global => Scope::Shared,
            Self::Context(subject) | Self::Subject(subject) => Scope::of(subject.context()),
        }
    }

    /// Returns the subject or context by which errors and audit events name this target, or `None` for the top level.
    pub(crate) fn subject(&self) -> Option<Subject> {
        match self {
            Self::Top => None,
            Self::Global => Some(Subject::parse(":.__GLOBAL:")),
            Self::Context(subject) | Self::Subject(subject) => Some(subject.clone()),
        }
    }
}
