//! Counts the subjects that match the name patterns of content rules and exporters.

use super::Api;
use crate::error::PageError;
use registrar_client::coverage::{PatternPlace, count_subjects};
use registrar_model::Subject;

/// The most subjects that a page reads to count how many match the subject patterns of content rules or exporters.
const MAX_SUBJECTS: usize = 20_000;

pub(crate) struct PatternCounts {
    place: PatternPlace,
    subjects: Result<Vec<Subject>, PageError>,
    /// The words that follow each count of matching subjects if it may be incomplete, such as " that you may read". It
    /// is empty if the registry requires no authentication and the list of subjects was not cut.
    limitation: String,
}

impl PatternCounts {
    pub(crate) async fn read(api: Api<'_>, place: PatternPlace) -> Self {
        let list = api.list::<String>(place.subjects_call().with("limit", MAX_SUBJECTS)).await;
        let limitation = match &list {
            Ok(list) if list.next.is_some() => format!(" among the first {}", list.items.len()),
            _ if api.ui_request.options().auth.is_open() => String::new(),
            _ => " that you may read".to_owned(),
        };
        let subjects = list.map(|list| list.items.iter().map(|name| Subject::parse(name)).collect());
        Self { place, subjects, limitation }
    }

    /// Returns a text that says how many subjects each pattern matches. Patterns without a match come first, since a
    /// page cuts a long text.
    pub(crate) fn describe(&self, patterns: &[impl AsRef<str>]) -> String {
        let subjects = match &self.subjects {
            Ok(subjects) => subjects,
            Err(error) => return format!("It is unknown how many subjects match: {}", error.message),
        };
        let mut counts: Vec<_> = patterns
            .iter()
            .map(AsRef::as_ref)
            .map(|pattern| (pattern, self.place.matching(pattern, subjects).len()))
            .collect();
        counts.sort_by_key(|&(_, count)| count > 0);

        let clause = |(pattern, count)| format!("{pattern} matches {}{}", count_subjects(count), self.limitation);
        counts.into_iter().map(clause).collect::<Vec<_>>().join("; ")
    }
}
