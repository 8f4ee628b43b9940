//! Finds the subjects that a name pattern matches, with the same matcher as the server.

use crate::{Call, calls};
use registrar_api::ContentRule;
use registrar_model::{ExporterPattern, Subject, SubjectGlob};

/// Where a pattern of subject names is used, which decides how it is matched (`docs/guides/search.md`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PatternPlace {
    /// The pattern of subject names belongs to a content rule, or is a command's filter.
    Rule,
    /// The pattern selects the subjects that an exporter copies.
    Exporter,
}

impl PatternPlace {
    /// Returns the call that lists all subjects which a pattern could match. For an exporter, it includes deleted ones.
    pub fn subjects_call(self) -> Call<Vec<String>> {
        calls::subjects().with("subjectPrefix", ":*:").flag("deleted", self == Self::Exporter)
    }

    /// Returns the `subjects` whose names match `pattern`.
    pub fn matching<'a>(self, pattern: &str, subjects: &'a [Subject]) -> Vec<&'a Subject> {
        match self {
            Self::Rule => {
                let glob = SubjectGlob(pattern.to_owned());
                subjects.iter().filter(|subject| glob.matches(subject)).collect()
            }
            Self::Exporter => {
                let Some(pattern) = ExporterPattern::parse(pattern) else { return Vec::new() };
                subjects.iter().filter(|subject| pattern.matches(subject)).collect()
            }
        }
    }
}

/// Returns whether a content rule's subject patterns match `subject`. A rule without patterns covers every subject. The
/// rule's schema formats are not considered.
pub fn rule_covers(rule: &ContentRule<'_>, subject: &Subject) -> bool {
    rule.subjects.is_empty() || rule.subjects.iter().any(|pattern| SubjectGlob(pattern.to_string()).matches(subject))
}

/// Returns a count of subjects for a message: "no subject", "1 subject" or, for example, "3 subjects".
pub fn count_subjects(count: usize) -> String {
    match count {
        0 => "no subject".to_owned(),
        1 => "1 subject".to_owned(),
        _ => format!("{count} subjects"),
    }
}
