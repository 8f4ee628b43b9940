//! Searches the registered schemas (`docs/guides/search.md`). Small stored summaries (hints) narrow down the
//! candidates, which are then checked against the stored versions.

use super::ContentReader;
use super::listed_rows::ListedRow;
use super::searched_imports::{FoundImports, SearchedImports};
use crate::protocol::SubjectState;
use crate::registry::SIDE_BY_SIDE;
use crate::scheduler::content_bytes;
use crate::window::PageCollector;
use crate::{PageRequest, Paged, Registry, RegistryError, SchemasQuery};
use futures_util::future::{try_join, try_join_all};
use registrar_formats::search::{Matches, PathSteps, SearchTerms, Surroundings};
use registrar_model::{ContextName, JavaString, SchemaId, SchemaType, Subject, SubjectPrefix, Version};
use registrar_store::{HintedSubject, SearchHints, StoreError};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

/// The units of work after which a page of search results ends. Reading one entry of the search index counts as 1.
const PAGE_EFFORT: usize = 10_000;
const CONTEXT_EFFORT: usize = 100;
/// The work that each subject or version that a search reads counts towards the limit of its page, `PAGE_EFFORT`.
const ITEM_EFFORT: usize = 5;
/// How many bytes of schema a search reads for one unit of work. Bytes in the response count ten times as much.
const BYTES_PER_EFFORT: usize = 2_000;
/// How many imported types and fields a search compares for one unit of work.
const NAMES_PER_EFFORT: usize = 100;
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
    /// Whether the terms `tag:` and `field:` also reach imported types. The results then include the versions that
    /// cannot be judged.
    pub imports: bool,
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
    /// Whether it is unknown if the version matches, because it or one of its imports cannot be read.
    pub is_unjudged: bool,
}

/// A subject that the search index does not rule out.
struct Candidate {
    hinted: HintedSubject,
    /// Whether the index rules the subject out unless its configuration names an owner.
    needs_configured_owner: bool,
    /// The option `owner` in force, once the subject's state has been read.
    owner: Option<String>,
}

/// A page of search results that is being collected.
struct SearchPage<'a> {
    registry: &'a Registry,
    query: &'a SearchQuery,
    results: PageCollector<FoundVersion>,
    effort: usize,
    /// Whether every version has a search hint, a summary that can rule it out unread. If not, each version is read.
    has_all_hints: bool,
    /// The imports that have been read, or `None` if the search does not reach imports.
    imports: Option<SearchedImports>,
}

impl Registry {
    /// Returns one page of the versions that match a search and that the caller may read, sorted by context, subject
    /// and version. A page does a bounded amount of work, so it may be short or empty and still have a next one.
    pub async fn search_versions(&self, query: &SearchQuery) -> Result<Paged<FoundVersion>, RegistryError> {
        // The sizes of the candidates are not known before.
        self.admit_browsing().await;
        let (contexts, has_all_hints) = try_join(self.searched_contexts(query), self.store.has_all_hints()).await?;
        let imports = (query.imports && query.terms.reaches_imports()).then(SearchedImports::default);
        let mut page = SearchPage {
            registry: self,
            query,
            results: PageCollector::new(&query.window),
            effort: 0,
            has_all_hints,
            imports,
        };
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
        // A hint knows nothing of what its schema imports.
        let uses_hints = self.has_all_hints && self.imports.is_none();
        let open_hints = if uses_hints { SearchHints::new } else { SearchHints::ruling_nothing_out };
        let mut hints = open_hints(context, &searched_names, cursor_subject.map(Subject::name));
        let mut candidates = Vec::new();
        let matches_by_metadata = AtomicBool::new(false);
        let may_match = |name: &str, hint: &[u8]| {
            matches_by_metadata.fetch_or(query.terms.may_match(name, hint), Relaxed);
            query.terms.may_match_with_any_owner(name, hint)
        };
        while let Some(hinted) = hints.next(&registry.store, &may_match).await? {
            let needs_configured_owner = uses_hints && !matches_by_metadata.swap(false, Relaxed);
            let subject = hinted.subject.clone();
            // The hints of the cursor's subject are read a second time. They cost no effort, or the search might never
            // get past that subject.
            if cursor_subject != Some(&subject) {
                self.effort += hinted.hints;
            }
            if hinted.is_candidate() && registry.sees(&subject) {
                candidates.push(Candidate { hinted, needs_configured_owner, owner: None });
            }

            let is_batch_full = candidates.len() >= self.results.wanted().min(SIDE_BY_SIDE);
            if is_batch_full || self.is_effort_spent() {
                self.match_subjects(std::mem::take(&mut candidates)).await?;
                if !self.is_complete() && self.is_effort_spent() {
                    self.results.stop = Some((subject, Version::MAX.get()));
                }
                if self.is_complete() {
                    return Ok(());
                }
            }
        }

        self.match_subjects(candidates).await
    }

    /// Adds the matching versions of the candidate subjects to the page. It reads their states in one batch, and then
    /// the first versions of all of them in parallel.
    async fn match_subjects(&mut self, mut candidates: Vec<Candidate>) -> Result<(), RegistryError> {
        let registry = self.registry;
        let SearchQuery { prefix, deleted, latest_only, window, .. } = self.query.clone();
        let aliases = false;
        let associations = None;
        let rule_type = String::new();
        let list = SchemasQuery { prefix, deleted, aliases, latest_only, rule_type, associations, window };
        self.effort += ITEM_EFFORT * candidates.len();

        let keys: Vec<_> = candidates.iter().flat_map(|one| SubjectState::keys(&one.hinted.subject)).collect();
        let states = registry.store.fetch_with_configs(keys).await?;
        for one in &mut candidates {
            let state = SubjectState::read(&one.hinted.subject, &states, &registry.settings)?;
            one.owner = state.owner().map(str::to_owned);
        }
        candidates.retain(|one| match &one.owner {
            Some(owner) => self.query.terms.admits(one.hinted.subject.name(), &[owner]),
            None => !one.needs_configured_owner,
        });

        let subjects: Vec<_> = candidates.iter().map(|one| one.hinted.subject.clone()).collect();
        let listed = registry.listed_among(&subjects, &states, &list).await?;
        let fetched = registry.store.fetch(listed.iter().filter_map(|one| one.key(&list))).await?;
        let first = try_join_all(listed.iter().map(|one| registry.listed_rows(one, &fetched, &list, ROWS))).await?;
        for (mut one, mut rows) in listed.into_iter().zip(first) {
            while let Some(last) = rows.last().map(|last| last.row.version) {
                let has_more = rows.len() >= ROWS;
                self.match_rows(rows, &candidates).await?;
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
    async fn match_rows(&mut self, rows: Vec<ListedRow>, candidates: &[Candidate]) -> Result<(), RegistryError> {
        let candidate_of = |one: &ListedRow| {
            candidates
                .iter()
                .find(|Candidate { hinted, .. }| hinted.subject == one.subject && hinted.names(one.row.equality))
        };
        let mut reader = ContentReader::for_search();
        reader
            .expect(rows.iter().filter(|one| candidate_of(one).is_some()).map(|one| (one.subject.context(), &one.row)));

        for mut one in rows {
            if self.is_complete() {
                break;
            }
            let place = (one.subject.clone(), one.row.version.get());
            self.effort += ITEM_EFFORT;
            if let Some(candidate) = candidate_of(&one) {
                self.fill(&mut reader, &mut one).await?;
                let imports = self.imports_of(&one).await?;
                self.match_row(one, candidate.owner.as_deref(), &imports);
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

    /// Reads the imports of a version if the search reaches imports, and charges the work to the page's effort.
    async fn imports_of(&mut self, listed: &ListedRow) -> Result<FoundImports, StoreError> {
        let Some(imports) = &mut self.imports else { return Ok(FoundImports::default()) };
        let found = Box::pin(imports.behind(self.registry, &listed.row.targets)).await?;
        let names: usize = found.names.iter().map(|names| names.size()).sum();
        self.effort +=
            ITEM_EFFORT * found.versions_read + found.bytes_read / BYTES_PER_EFFORT + names / NAMES_PER_EFFORT;
        Ok(found)
    }

    /// Adds a version to the page if its content matches the search terms, and charges the work to the page's effort.
    /// `owner` is the configured owner of its subject.
    fn match_row(
        &mut self,
        ListedRow { subject, row, deleted, .. }: ListedRow,
        owner: Option<&str>,
        imports: &FoundImports,
    ) {
        // Without a content, another writer has deleted the version permanently.
        let Some(content) = row.content else { return };
        if self.results.wanted() == 0 {
            return;
        }

        let terms = &self.query.terms;
        let version = row.version;
        let mut steps = PathSteps::default();
        let surroundings = Surroundings { subject: subject.name(), owner, imports: &imports.names };
        let outcome = terms.matches_counting(surroundings, &content, &mut steps);
        self.effort += content_bytes(&content) / BYTES_PER_EFFORT + steps.share_of(PAGE_EFFORT);

        let is_unjudged = match &outcome {
            Ok(Some(_)) => imports.has_gap && terms.negates_text(),
            Ok(None) => imports.has_gap && terms.admits(subject.name(), &content.owners(owner)),
            Err(why) => {
                // One schema must not fail the searches of everybody. It has taken the work of a page.
                tracing::warn!(%subject, %version, %why, "left out of a search");
                self.effort += PAGE_EFFORT;
                self.query.imports
            }
        };
        let matches = if is_unjudged { Some(Matches::default()) } else { outcome.unwrap_or_default() };
        let Some(matches) = matches else { return };

        self.effort += 10 * matches.bytes() / BYTES_PER_EFFORT;
        let schema_type = content.schema_type;
        self.results.push(FoundVersion { subject, version, id: row.id, schema_type, deleted, matches, is_unjudged });
    }
}
