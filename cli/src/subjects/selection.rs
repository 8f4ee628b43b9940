//! The flag `--where`, with which commands select subjects by search terms (`docs/guides/search.md`).

use crate::failure::{Exit, Failure};
use crate::output::note;
use clap::Args;
use registrar_api::FoundVersion;
use registrar_browse::{ListedState, SchemaSearch, details_by_name};
use registrar_client::coverage::count_subjects;
use registrar_client::{RegistryClient, calls};
use registrar_formats::search::SearchTerms;
use registrar_model::Subject;
use registrar_text::name_some;
use std::collections::{BTreeSet, HashMap, HashSet};

#[derive(Debug, Args)]
pub(crate) struct WhereFlag {
    /// Only subjects whose latest version matches these terms of `search`, such as owner:payments or '-owner:*'
    #[arg(id = "where", long = "where", value_name = "TERMS", allow_hyphen_values = true)]
    terms: Vec<String>,
}

/// The subjects that `--where` selects.
#[derive(Default)]
pub(crate) struct SelectedSubjects {
    /// The matching subjects, or `None` without that flag, when all are selected.
    matching: Option<HashSet<Subject>>,
    /// The subjects of which it is unknown whether they match.
    unjudged: HashSet<Subject>,
}

impl SelectedSubjects {
    pub(crate) fn contains(&self, subject: &Subject) -> bool {
        self.matching.as_ref().is_none_or(|matching| matching.contains(subject))
    }

    /// Warns of those among `subjects` that are left out although they may match.
    pub(crate) fn note_unjudged(&self, subjects: impl IntoIterator<Item = Subject>) {
        let unjudged = subjects.into_iter().filter(|subject| self.unjudged.contains(subject));
        let names: BTreeSet<_> = unjudged.map(|subject| subject.to_string()).collect();
        if !names.is_empty() {
            note(&format!(
                "warning: --where cannot judge {}, as when you may not read an imported type, and leaves out: {}",
                count_subjects(names.len()),
                name_some(&Vec::from_iter(names))
            ));
        }
    }

    fn add(&mut self, found: &FoundVersion<'_>) {
        let subjects = if found.unjudged { &mut self.unjudged } else { self.matching.get_or_insert_default() };
        subjects.insert(Subject::parse(&found.subject));
    }
}

/// Joins the arguments that are search terms. Fails if they are no valid search.
pub(crate) fn joined_terms(words: &[String]) -> Result<String, Failure> {
    let terms = words.iter().map(|word| word.trim_start()).collect::<Vec<_>>().join(" ");
    parse(&terms)?;
    Ok(terms)
}

fn parse(terms: &str) -> Result<SearchTerms, Failure> {
    SearchTerms::parse(terms).map_err(|why| Exit::Usage.because(format!("the search {why}")))
}

impl WhereFlag {
    pub(crate) fn is_given(&self) -> bool {
        !self.terms.is_empty()
    }

    /// Returns the parsed terms, or `None` without the flag.
    pub(crate) fn parsed(&self) -> Result<Option<SearchTerms>, Failure> {
        if self.is_given() { parse(&joined_terms(&self.terms)?).map(Some) } else { Ok(None) }
    }

    /// Selects, among the subjects with this `subjectPrefix`, those whose latest version matches. The tags and fields of
    /// the types that it imports count.
    pub(crate) async fn by_latest(
        &self,
        client: &RegistryClient,
        prefix: Option<&str>,
    ) -> Result<SelectedSubjects, Failure> {
        let mut selected = SelectedSubjects::default();
        if self.is_given() {
            selected.matching = Some(HashSet::new());
            self.search(client, prefix, false).await?.iter().for_each(|found| selected.add(found));
        }
        Ok(selected)
    }

    /// Selects subjects as [`Self::by_latest`] does. One that has no latest version, because all are disabled or
    /// soft-deleted, is judged by its highest.
    pub(crate) async fn by_latest_or_highest(
        &self,
        client: &RegistryClient,
        prefix: Option<&str>,
    ) -> Result<SelectedSubjects, Failure> {
        let mut selected = self.by_latest(client, prefix).await?;
        if !self.is_given() {
            return Ok(selected);
        }

        let by_highest = self.search(client, prefix, true).await?;
        let mut others: HashMap<_, _> =
            by_highest.iter().map(|found| (Subject::parse(&found.subject), found)).collect();
        others.retain(|subject, _| !selected.contains(subject));
        let names: Vec<_> = others.keys().collect();
        for one in details_by_name(client, &calls::subject_lists::details(), &names).await? {
            if matches!(one.state.parse(), Ok(ListedState::Disabled | ListedState::Deleted))
                && let Some(found) = others.get(&Subject::parse(&one.subject))
            {
                selected.add(found);
            }
        }
        Ok(selected)
    }

    async fn search(
        &self,
        client: &RegistryClient,
        prefix: Option<&str>,
        with_deleted: bool,
    ) -> Result<Vec<FoundVersion<'static>>, Failure> {
        let terms = joined_terms(&self.terms)?;
        let search = SchemaSearch { terms: &terms, prefix, with_older: false, with_deleted, hides_internal: false };
        Ok(client.first(search.call().flag("imports", true), usize::MAX).await?.0)
    }
}
