//! Searches the registered schemas (`docs/guides/search.md`). Small stored summaries (hints) narrow down the
//! candidates, which are then checked against the stored versions.

use super::ContentReader;
use super::listed_rows::ListedRow;
use crate::registry::SIDE_BY_SIDE;
use crate::scheduler::content_bytes;
use crate::window::PageCollector;
use crate::{PageRequest, Paged, Registry, RegistryError, SchemasQuery};
use futures_util::future::{try_join, try_join_all};
use registrar_formats::search::{Matches, PathSteps, SearchTerms};
use registrar_model::{ContextName, JavaString, SchemaId, SchemaType, Subject, SubjectPrefix, Version};
use registrar_store::{HintedSubject, SearchHints, StoreError};
use std::time::Duration;

/// The units of work after which a page of search results ends. Reading one entry of the search index counts as 1.
const PAGE_EFFORT: usize = 10_000;
const CONTEXT_EFFORT: usize = 100;
/// The work that each subject or version that a search reads counts towards the limit of its page, `PAGE_EFFORT`.
const ITEM_EFFORT: usize = 5;
/// How many bytes of schema a search reads for one unit of work. Bytes in the response count ten times as much.
const BYTES_PER_EFFORT: usize = 2_000;
/// How many versions of a subject a search reads at a time.
const ROWS: usize = 50;
/// A page of a search ends early when the request has less time left than this, so that it can still respond.
const RESERVE: Duration = Duration::from_secs(3);

/// A request to search the registry's schemas.
#[derive(Clone, Debug)]
pub struct SearchQuery {
    /// The search terms, all of which a version must match.
    pub terms: SearchTerms,
    /// The prefix that selects the subjects to search.
    pub prefix: SubjectPrefix,
    /// Whether soft-deleted versions are searched too.
    pub deleted: bool,
    /// Whether to search only the latest version of each subject or, with `deleted`, its highest one in any state.
    pub latest_only: bool,
    /// The page of results to return.
    pub window: PageRequest,
}

/// A search result: a version that matches all search terms.
#[derive(Clone, Debug)]
pub struct FoundVersion {
    /// The subject of the matching version.
    pub subject: Subject,
    /// The number of the matching version.
    pub version: Version,
    /// The schema id of the matching version.
    pub id: SchemaId,
    /// The schema's format: Avro, Protobuf or JSON Schema.
    pub schema_type: SchemaType,
    /// Whether the version is soft-deleted.
    pub deleted: bool,
    /// The places at which the search terms match.
    pub matches: Matches,
}

/// A page of search results that is being collected.
struct SearchPage<'a> {
    registry: &'a Registry,
    query: &'a SearchQuery,
    results: PageCollector<FoundVersion>,
    effort: usize,
    /// Whether every version has a search hint, a summary that can rule it out unread. If not, each version is read.
    has_all_hints: bool,
}

impl Registry {
    /// Returns one page of the versions that match a search and that the caller may read, sorted by context, subject
    /// and version. A page does a bounded amount of work, so it may be short or empty and still have a next one.
    pub async fn search_versions(&self, query: &SearchQuery) -> Result<Paged<FoundVersion>, RegistryError> {
        // The sizes of the candidates are not known before.
        self.admit_browsing().await;
        let (contexts, has_all_hints) = try_join(self.searched_contexts(query), self.store.has_all_hints()).await?;
        let mut page =
            SearchPage { registry: self, query, results: PageCollector::new(&query.window), effort: 0, has_all_hints };
        for context in contexts {
            Box::pin(page.search_context(&context)).await?;
            if page.is_complete() {
                break;
            }
        }
        Ok(page.results.finish(|result| (result.subject.clone(), result.version.get())))
    }

    /// Returns the contexts that a page of a search may visit, sorted with the default one first. Those before the
    /// cursor's context are left out.
    async fn searched_contexts(&self, query: &SearchQuery) -> Result<Vec<ContextName>, StoreError> {
        let mut contexts = match &query.prefix {
            SubjectPrefix::Within(context, _) => vec![context.clone()],
            _ => [vec![ContextName::default_context()], self.store.contexts().await?].concat(),
        };
        let place = |context: &ContextName| JavaString(context.qualified());
        let first = query.window.after_subject().map(|subject| place(subject.context()));
        contexts.retain(|context| {
            query.prefix.names_context(context) && !context.is_global() && Some(place(context)) >= first
        });
        contexts.sort_by_cached_key(place);
        contexts.dedup();
        Ok(contexts)
    }
}

impl SearchPage<'_> {
    fn is_complete(&self) -> bool {
        self.results.wanted() == 0 || self.results.stop.is_some()
    }

    fn is_effort_spent(&self) -> bool {
        // A page that has little time from its start still has to advance.
        self.effort >= PAGE_EFFORT || (self.effort >= PAGE_EFFORT / 10 && self.registry.store.time_left() < RESERVE)
    }

    /// Adds the matching versions of one context to the page. The search hints, which summarize each content, rule out
    /// most subjects, and the remaining candidates are read in batches. If the page's effort is spent first, this sets
    /// `stop` to the place where the next page continues.
    async fn search_context(&mut self, context: &ContextName) -> Result<(), RegistryError> {
        let registry = self.registry;
        let query = self.query;
        let readable_names = registry.candidates(context);
        let searched_names: Vec<_> =
            readable_names.iter().filter_map(|names| names.within(query.prefix.name())).collect();
        if searched_names.is_empty() {
            return Ok(());
        }

        if self.is_effort_spent() {
            self.results.stop = Some((Subject::new(context.clone(), ""), 0));
            return Ok(());
        }
        self.effort += CONTEXT_EFFORT;

        let cursor_subject = query.window.after_subject().filter(|subject| subject.context() == context);
        let open_hints = if self.has_all_hints { SearchHints::new } else { SearchHints::ruling_nothing_out };
        let mut hints = open_hints(context, &searched_names, cursor_subject.map(Subject::name));
        let mut candidates = Vec::new();
        while let Some(hinted) = hints.next(&registry.store, |name, hint| query.terms.may_match(name, hint)).await? {
            let subject = hinted.subject.clone();
            // The hints of the cursor's subject are read a second time. They cost no effort, or the search might never
            // get past that subject.
            if cursor_subject != Some(&subject) {
                self.effort += hinted.hints;
            }
            if hinted.is_candidate() && registry.sees(&subject) {
                candidates.push(hinted);
            }

            let is_batch_full = candidates.len() >= self.results.wanted().min(SIDE_BY_SIDE);
            if is_batch_full || self.is_effort_spent() {
                self.match_subjects(&std::mem::take(&mut candidates)).await?;
                if !self.is_complete() && self.is_effort_spent() {
                    self.results.stop = Some((subject, Version::MAX.get()));
                }
                if self.is_complete() {
                    return Ok(());
                }
            }
        }

        self.match_subjects(&candidates).await
    }

    /// Adds the matching versions of the candidate subjects to the page. It reads their states in one batch, and then
    /// the first versions of all of them in parallel.
    async fn match_subjects(&mut self, candidates: &[HintedSubject]) -> Result<(), RegistryError> {
        let registry = self.registry;
        let SearchQuery { prefix, deleted, latest_only, window, .. } = self.query.clone();
        let aliases = false;
        let associations = None;
        let rule_type = String::new();
        let list = SchemasQuery { prefix, deleted, aliases, latest_only, rule_type, associations, window };
        self.effort += ITEM_EFFORT * candidates.len();
        let subjects = candidates.iter().map(|hinted| hinted.subject.clone()).collect();
        let listed = registry.listed_subjects(subjects, &list).await?;
        let fetched = registry.store.fetch(listed.iter().filter_map(|one| one.key(&list))).await?;
        let first = try_join_all(listed.iter().map(|one| registry.listed_rows(one, &fetched, &list, ROWS))).await?;
        for (mut one, mut rows) in listed.into_iter().zip(first) {
            while let Some(last) = rows.last().map(|last| last.row.version) {
                let has_more = rows.len() >= ROWS;
                self.match_rows(rows, candidates).await?;
                if self.is_complete() {
                    return Ok(());
                }
                one = one.after(last);
                rows = if has_more { registry.listed_rows(&one, &fetched, &list, ROWS).await? } else { Vec::new() };
            }
        }
        Ok(())
    }

    /// Adds one subject's matching versions to the page. It reads only the schemas that the search index cannot rule
    /// out.
    async fn match_rows(&mut self, rows: Vec<ListedRow>, candidates: &[HintedSubject]) -> Result<(), RegistryError> {
        let is_hinted = |one: &ListedRow| {
            candidates.iter().any(|hinted| hinted.subject == one.subject && hinted.names(one.row.equality))
        };
        let mut reader = ContentReader::for_search();
        reader.expect(rows.iter().filter(|one| is_hinted(one)).map(|one| (one.subject.context(), &one.row)));

        for mut one in rows {
            if self.is_complete() {
                break;
            }
            let place = (one.subject.clone(), one.row.version.get());
            self.effort += ITEM_EFFORT;
            if is_hinted(&one) {
                self.fill(&mut reader, &mut one).await?;
                self.match_row(one);
            }
            if self.is_effort_spent() {
                self.results.stop = Some(place);
            }
        }
        Ok(())
    }

    /// Reads a version's content. One whose sensitive metadata cannot be decrypted is left out, as in the list of
    /// schemas.
    async fn fill(&self, reader: &mut ContentReader, listed: &mut ListedRow) -> Result<(), StoreError> {
        let ListedRow { subject, row, .. } = listed;
        match reader.fill(&self.registry.store, subject.context(), row).await {
            Err(StoreError::Locked(why)) => {
                tracing::warn!(%subject, version = %row.version, why, "left out of a search");
                Ok(())
            }
            filled => filled,
        }
    }

    /// Adds a version to the page if its content matches the search terms, and charges the work to the page's effort.
    fn match_row(&mut self, ListedRow { subject, row, deleted, .. }: ListedRow) {
        // Without a content, another writer has deleted the version permanently.
        let Some(content) = row.content else { return };
        if self.results.wanted() == 0 {
            return;
        }

        let version = row.version;
        let id = row.id;
        let schema_type = content.schema_type;
        let mut steps = PathSteps::default();
        let matches = self.query.terms.matches_counting(subject.name(), &content, &mut steps);
        self.effort += content_bytes(&content) / BYTES_PER_EFFORT + steps.share_of(PAGE_EFFORT);

        match matches {
            Ok(None) => {}
            Ok(Some(matches)) => {
                self.effort += 10 * matches.bytes() / BYTES_PER_EFFORT;
                self.results.push(FoundVersion { subject, version, id, schema_type, deleted, matches });
            }
            Err(why) => {
                // One schema must not fail the searches of everybody. It has taken the work of a page.
                tracing::warn!(%subject, %version, %why, "left out of a search");
                self.effort += PAGE_EFFORT;
            }
        }
    }
}
