//! The patterns by which webhooks and `registrar watch` choose changes.

use crate::{NamePattern, OUTCOMES, Subject};

/// Parses a pattern for types of changes, such as `version*`, which may begin with `registrar.`. One that no change can
/// match is refused.
pub fn outcome_pattern(text: &str) -> Result<NamePattern, String> {
    // The switch of the feed is no change of the feed that it begins or ends.
    let types: Vec<_> = OUTCOMES.iter().copied().filter(|outcome| !outcome.starts_with("feedSwitched")).collect();
    NamePattern::parse(text.strip_prefix("registrar.").unwrap_or(text))
        .filter(|pattern| types.iter().any(|name| pattern.matches(name)))
        .ok_or_else(|| format!("no change has this type; give one of these, or a prefix and *: {}", types.join(", ")))
}

/// A pattern that selects changes by their subject: a qualified name, or a prefix that ends in `*`.
/// `*` alone covers all contexts, and `:.:*` only the default one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectPattern {
    names: NamePattern,
    names_default_context: bool,
}

impl SubjectPattern {
    /// Parses a subject's name, or a prefix that ends with `*`. Fails if the text is empty or has a `*` elsewhere.
    pub fn parse(text: &str) -> Result<Self, String> {
        if text.is_empty() {
            return Err("it is empty, so no subject would match".to_owned());
        }
        let name = text.strip_prefix(":.:");
        let names = NamePattern::parse(name.unwrap_or(text)).ok_or("it has a * that is not at its end")?;
        Ok(Self { names, names_default_context: name.is_some() })
    }

    /// Returns why the pattern, as it is spelled, cannot match the subjects that were meant, or `None` if it can.
    pub fn spelling_fault(&self) -> Option<&'static str> {
        // A prefix is judged by a name that it matches. It may end within the context.
        let example = match &self.names {
            NamePattern::Exactly(name) => name.clone(),
            NamePattern::Prefix(start) if start.starts_with(":.") => format!("{start}a:a"),
            NamePattern::Prefix(start) => format!("{start}a"),
        };
        if self.matches(&example) { Subject::spelling_fault(&example) } else { Some("it names two contexts") }
    }

    /// Whether the pattern matches `subject`, which must be written as in responses: `name` in the default context, and
    /// `:.ctx:name` in any other.
    pub fn matches(&self, subject: &str) -> bool {
        self.names.matches(subject) && !(self.names_default_context && subject.starts_with(":."))
    }
}
