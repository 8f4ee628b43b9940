//! The query parameter `subjectPrefix`, which filters a list by the beginning of a subject's name and by its context.

use crate::{ContextName, Subject};

/// The filter `subjectPrefix`, which chooses the subjects that a list shows (rest-api.md §4.1 "Prefix semantics").
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SubjectPrefix {
    /// Names with this prefix, in every context: `:*:foo`.
    Everywhere(String),
    /// Names with this prefix, in one context: `:.ctx:fo`, or `fo` for the default context.
    Within(ContextName, String),
    /// All subjects of the contexts whose names begin with this prefix: `:.ct`, without a second colon.
    Contexts(String),
}

impl SubjectPrefix {
    /// Reads a `subjectPrefix` parameter.
    pub fn parse(text: &str) -> Self {
        if let Some(prefix) = text.strip_prefix(":*:") {
            return Self::Everywhere(prefix.to_owned());
        }
        if let Some(context) = text.strip_prefix(':').filter(|rest| rest.starts_with('.') && !rest.contains(':')) {
            return Self::Contexts(context.to_owned());
        }
        let subject = Subject::parse(text);
        Self::Within(subject.context().clone(), subject.name().to_owned())
    }

    /// Whether the prefix can match subjects of this context.
    pub fn names_context(&self, context: &ContextName) -> bool {
        match self {
            Self::Within(only, _) => only == context,
            Self::Everywhere(_) => true,
            Self::Contexts(start) => context.as_str().starts_with(start),
        }
    }

    /// Whether the prefix matches this subject's context and name.
    pub fn names(&self, subject: &Subject) -> bool {
        self.names_context(subject.context()) && subject.name().starts_with(self.name())
    }

    /// Returns the prefix that a subject's name must have, without the context.
    pub fn name(&self) -> &str {
        match self {
            Self::Everywhere(prefix) | Self::Within(_, prefix) => prefix,
            Self::Contexts(_) => "",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefixes() {
        let within =
            |context: &str, name: &str| SubjectPrefix::Within(ContextName::parse(context).unwrap(), name.into());
        for (text, expected) in [
            (":*:", SubjectPrefix::Everywhere(String::new())),
            (":*:foo", SubjectPrefix::Everywhere("foo".into())),
            (":.ctx:", within(".ctx", "")),
            (":.ctx:fo", within(".ctx", "fo")),
            ("fo", within(".", "fo")),
            ("", within(".", "")),
            (":.:", within(".", "")),
            (":.ct", SubjectPrefix::Contexts(".ct".into())),
            (":.", SubjectPrefix::Contexts(".".into())),
            (":ct", within(".", ":ct")),
        ] {
            assert_eq!(SubjectPrefix::parse(text), expected, "{text}");
        }
    }
}
