//! The patterns by which an exporter chooses subjects.

use crate::{ContextName, NamePattern, Subject};

/// A pattern for the subjects that an exporter copies: a name or a prefix, in one context or in all. A context without
/// a name after it stands for all its subjects.
#[derive(Clone, Debug)]
pub struct ExporterPattern {
    /// The context whose subjects match, or `None` for all contexts.
    context: Option<ContextName>,
    names: NamePattern,
}

impl ExporterPattern {
    /// The pattern of an exporter that lists no subjects. It matches all subjects of the default context.
    pub const DEFAULT: &'static str = "*";

    /// Parses a pattern such as `orders-*` or `:*:orders`. Returns `None` if a `*` stands before the end of the name.
    pub fn parse(text: &str) -> Option<Self> {
        let subject = Subject::parse(text);
        let (context, name) = match text.strip_prefix(":*:") {
            Some(name) => (None, name),
            None => (Some(subject.context().clone()), subject.name()),
        };
        let names = if name.is_empty() { NamePattern::ALL } else { NamePattern::parse(name)? };
        Some(Self { context, names })
    }

    /// Whether an exporter with this pattern copies the subject.
    pub fn matches(&self, subject: &Subject) -> bool {
        !subject.context().is_of_doctor()
            && self.context.as_ref().is_none_or(|context| context == subject.context())
            && self.names.matches(subject.name())
    }
}
