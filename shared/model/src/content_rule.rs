//! The definition of a content rule: a check that schemas must pass when they are registered, such as a size limit or a
//! naming convention (`docs/guides/content-rules.md`).

use crate::NamePattern;
use crate::{SchemaType, Subject};
use strum::VariantArray;

/// The longest name of a content rule, in bytes.
const MAX_NAME_BYTES: usize = 100;

/// A check that the registry makes on new schemas, such as a size limit. This crate does not parse its `config`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContentRule {
    /// The rule's name, which is unique in the registry.
    pub name: ContentRuleName,
    /// The kind of check that the rule makes, such as a size limit or a naming convention.
    pub rule_type: ContentRuleType,
    /// The parameters of the check, as the text of a JSON object. They depend on `rule_type`.
    pub config: String,
    /// Whether a schema that breaks the rule is refused, or only gets a warning.
    pub severity: Severity,
    /// The subjects that the rule applies to. An empty list means all subjects of all contexts.
    pub subjects: Vec<SubjectGlob>,
    /// The schema types that the rule applies to. An empty list means all types.
    pub schema_types: Vec<SchemaType>,
    /// A free text that tells people what the rule is for.
    pub description: Option<String>,
    /// Whether the rule is applied. An inactive rule stays stored, but checks nothing.
    pub is_active: bool,
}

impl ContentRule {
    /// Creates an active rule of severity ERROR that applies to all subjects and schema types.
    pub fn new(name: ContentRuleName, rule_type: ContentRuleType, config: String) -> Self {
        let (subjects, schema_types, description) = Default::default();
        Self {
            name,
            rule_type,
            config,
            severity: Severity::Error,
            subjects,
            schema_types,
            description,
            is_active: true,
        }
    }

    /// Whether the rule is active, and applies to a schema of this type under this subject.
    pub fn applies_to(&self, subject: &Subject, schema_type: SchemaType) -> bool {
        self.is_active
            && (self.schema_types.is_empty() || self.schema_types.contains(&schema_type))
            && (self.subjects.is_empty() || self.subjects.iter().any(|glob| glob.matches(subject)))
    }
}

/// The name of a rule: 1 to 100 of `a-z`, `A-Z`, `0-9`, `.`, `_` and `-`, the first a letter or digit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ContentRuleName(String);

impl ContentRuleName {
    /// Parses the name of a content rule. Returns `None` if it is empty, too long, or has a character that is not
    /// allowed at its place.
    pub fn parse(text: &str) -> Option<Self> {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        let begins_well = text.starts_with(|first: char| first.is_ascii_alphanumeric());
        (begins_well && text.len() <= MAX_NAME_BYTES && text.bytes().all(is_allowed)).then(|| Self(text.to_owned()))
    }

    /// Returns the rule's name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The kind of check that a content rule makes. The table stores a variant by its position, so a new one must come
/// last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
#[allow(missing_docs, reason = "docs/guides/content-rules.md describes each")]
pub enum ContentRuleType {
    MaxSize,
    NamingConvention,
    FieldRequired,
    FieldType,
    Regex,
    JsonSchema,
    Cel,
    Lint,
}

impl ContentRuleType {
    /// All types of content rules.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Parses the name of a rule type. Case and underscores do not count, so `max_size` is `MaxSize`.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.replace('_', "");
        Self::ALL.iter().copied().find(|one| one.name().eq_ignore_ascii_case(&text))
    }

    /// Returns the rule type's name in the REST API, such as `MaxSize`.
    pub fn name(self) -> &'static str {
        match self {
            Self::MaxSize => "MaxSize",
            Self::NamingConvention => "NamingConvention",
            Self::FieldRequired => "FieldRequired",
            Self::FieldType => "FieldType",
            Self::Regex => "Regex",
            Self::JsonSchema => "JsonSchema",
            Self::Cel => "CEL",
            Self::Lint => "Lint",
        }
    }
}

/// Whether a broken content rule refuses the schema or only warns. The table stores a variant by its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum Severity {
    /// The schema is refused.
    Error,
    /// The schema is registered, and the response has a warning.
    Warn,
}

impl Severity {
    /// Both severities.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Parses `ERROR` or `WARN` in any case. `WARNING` is accepted for `WARN`.
    pub fn parse(text: &str) -> Option<Self> {
        let text = if text.eq_ignore_ascii_case("WARNING") { Self::Warn.name() } else { text };
        Self::ALL.iter().copied().find(|one| one.name().eq_ignore_ascii_case(text))
    }

    /// Returns the severity's name in the REST API: `ERROR` or `WARN`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Error => "ERROR",
            Self::Warn => "WARN",
        }
    }
}

/// A pattern for subjects, `name` or `:.context:name`, in which `*` stands for any text. A pattern without a context
/// matches only in the default context, as in the grant of a role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectGlob(pub String);

impl SubjectGlob {
    /// Splits a pattern such as `:.team:orders-*` into its context and its name. `None` if it names no context.
    pub fn qualified(&self) -> Option<(&str, &str)> {
        self.0.strip_prefix(':')?.split_once(':').filter(|(context, _)| context.starts_with(['.', '*']))
    }

    /// Whether the pattern matches the subject's context and name.
    pub fn matches(&self, subject: &Subject) -> bool {
        let (context, name) = self.qualified().unwrap_or((".", &self.0));
        fits(context, subject.context().as_str()) && fits(name, subject.name())
    }

    /// Whether some subject can match both this pattern and the two patterns of a grant.
    pub fn overlaps(&self, contexts: &NamePattern, names: &NamePattern) -> bool {
        let (context, name) = self.qualified().unwrap_or((".", &self.0));
        can_fit(context, contexts) && can_fit(name, names)
    }
}

/// Whether some text matches both `glob` and `pattern`.
fn can_fit(glob: &str, pattern: &NamePattern) -> bool {
    match (pattern, glob.split_once('*')) {
        (NamePattern::Exactly(text), _) => fits(glob, text),
        (NamePattern::Prefix(start), None) => glob.starts_with(start.as_str()),
        (NamePattern::Prefix(start), Some((first, _))) => first.starts_with(start.as_str()) || start.starts_with(first),
    }
}

/// Whether `text` matches a glob in which `*` stands for any text. It needs no backtracking, since the first match of
/// each inner part is as good as any later one.
fn fits(glob: &str, text: &str) -> bool {
    let Some((first, rest)) = glob.split_once('*') else { return glob == text };
    let (inner, last) = rest.rsplit_once('*').unwrap_or(("", rest));
    let between = text.strip_prefix(first).and_then(|text| text.strip_suffix(last));
    between.and_then(|text| inner.split('*').try_fold(text, |text, part| Some(text.split_once(part)?.1))).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_glob_names_subjects_of_one_context_unless_it_says_otherwise() {
        for (glob, inside, outside) in [
            ("orders", "orders", "orders-value"),
            ("*-value", "a-value", ":.c:a-value"),
            ("a*a", "aa", "a"),
            ("a*b*c*d", "abxcbd", "acbd"),
            (":.:*", "s", ":.c:s"),
            (":.c:*", ":.c:s", "s"),
            (":*:*-key", "a-key", ":.c:a-value"),
            (":.team-*:s", ":.team-a:s", ":.other:s"),
            (":x:*", ":x:s", "s"),
        ] {
            let matches = |name| SubjectGlob(glob.to_owned()).matches(&Subject::parse(name));
            assert_eq!((matches(inside), matches(outside)), (true, false), "{glob}");
        }
    }
}
