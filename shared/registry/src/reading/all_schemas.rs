//! Lists the schemas of many subjects page by page, for `GET /schemas` (rest-api.md §4.3).

use super::entries::Entries;
use super::listed_rows::{ListedRow, ListedSubject};
use crate::alias::{self, Aliases};
use crate::registry::SIDE_BY_SIDE;
use crate::window::PageCollector;
use crate::{
    Limit, ListedLifecycle, ListedSchema, PageRequest, Paged, Registry, RegistryError, SchemasQuery, SubjectFilter,
};
use futures_util::future::try_join_all;
use registrar_model::{JavaString, SchemaContent, Subject, Version};
use registrar_store::StoreError;
use registrar_store::table::limits::MAX_READS;
use std::collections::VecDeque;

/// The subjects that a page of the list of schemas has yet to read, in order.
struct Subjects<'a> {
    /// The subjects to read before any from `entries`, such as the one in which the previous page ended.
    known: VecDeque<Subject>,
    entries: Option<Entries<'a>>,
    filter: SubjectFilter,
    /// Whether to skip the subjects whose live versions are all disabled, and which therefore have no latest version.
    needs_latest: bool,
}

impl Subjects<'_> {
    async fn take(&mut self, count: usize) -> Result<Vec<Subject>, StoreError> {
        let mut taken: Vec<Subject> = self.known.drain(..count.min(self.known.len())).collect();
        while taken.len() < count
            && let Some(entries) = &mut self.entries
            && let Some(entry) = entries.next().await?
        {
            let counts = self.filter.shows(&entry) && !(self.needs_latest && entry.is_disabled);
            taken.extend(counts.then_some(entry.subject));
        }
        Ok(taken)
    }
}

/// Chooses how many subjects to read at a time for one page of the list of schemas.
struct SubjectBatchSizer {
    /// How many entries the page of schemas needed before its first batch of subjects was read.
    rows_needed: usize,
    subjects_read: usize,
    /// How many subjects the next batch reads in addition to one for each entry that the page still needs.
    extra_subjects: usize,
}

impl SubjectBatchSizer {
    fn new(rows_needed: usize, has_cursor: bool) -> Self {
        // The subject of the cursor may have no further version, so one more subject is read.
        Self { rows_needed, subjects_read: 0, extra_subjects: usize::from(has_cursor) }
    }

    fn next_size(&self, rows_missing: usize) -> usize {
        let rows_found = self.rows_needed - rows_missing;
        let max_size = subjects_to_read(self.subjects_read, rows_found, rows_missing);
        rows_missing.saturating_add(self.extra_subjects).min(max_size)
    }

    fn record_batch(&mut self, size: usize, is_filtered: bool) {
        self.subjects_read += size;
        // A filter may reject most subjects, so the batches grow if there is one.
        self.extra_subjects = if is_filtered { size } else { 0 };
    }
}

impl Registry {
    /// Lists one page of the schemas that match the query, sorted by subject and version. It reads their versions in
    /// batches, and stops once the page is full.
    pub async fn schemas(&self, query: &SchemasQuery) -> Result<Paged<ListedSchema>, RegistryError> {
        // The size of the list is not known before, so such lists are made one at a time.
        self.admit_browsing().await;
        match Box::pin(self.page(query, LockedContents::Fail)).await {
            Err(RegistryError::Store(StoreError::Locked(_))) => {
                Box::pin(self.page(query, LockedContents::LeaveOut)).await
            }
            page => page,
        }
    }

    async fn page(&self, query: &SchemasQuery, locked: LockedContents) -> Result<Paged<ListedSchema>, RegistryError> {
        let (subjects, aliases) = self.subjects_of(query).await?;
        let Paged { mut items, next } = self.rows_of(subjects, query, locked).await?;
        let limit = self.settings.max_answer_bytes;
        let mut left = limit;
        let rows = items.iter_mut().map(|listed| (listed.subject.context(), &mut listed.row)).collect();
        if !self.fill_within(rows, &mut left).await? {
            return Err(Limit::AnswerBytes(limit).into());
        }
        let mut schemas = Vec::new();
        for ListedRow { subject, row, deleted, associations } in items {
            // Otherwise another writer deleted it permanently while the list was being read.
            if row.content.is_some() {
                let schema = self.versioned(&subject, row, deleted, "").await?;
                let aliases = aliases.get(&subject).cloned().unwrap_or_default();
                schemas.push(ListedSchema { schema, aliases, associations });
            }
        }
        Ok(Paged { items: schemas, next })
    }

    async fn subjects_of(&self, query: &SchemasQuery) -> Result<(Subjects<'_>, Aliases), StoreError> {
        let SchemasQuery { prefix, window, .. } = query;
        let filter = if query.deleted { SubjectFilter::WithDeleted } else { SubjectFilter::Live };
        if query.aliases {
            return self.subjects_with_aliases(query, filter).await;
        }
        let associated =
            query.associations.as_ref().is_some_and(|wanted| !wanted.lifecycles.contains(&ListedLifecycle::None));
        let expected = window.offset.saturating_add(window.limit);
        let entries = Entries::open(self, prefix, window, associated, expected).await?;
        // The subject of the cursor may have further versions.
        let resumed =
            window.after_subject().filter(|subject| !query.latest_only && prefix.names(subject) && self.sees(subject));
        let known = resumed.cloned().into_iter().collect();
        let needs_latest = query.latest_only && !query.deleted;
        Ok((Subjects { known, entries: Some(entries), filter, needs_latest }, Aliases::new()))
    }

    /// Returns the subjects that match the query together with the targets of the aliases among them. An alias may lead
    /// anywhere, so all matching directory entries are read.
    async fn subjects_with_aliases(
        &self,
        query: &SchemasQuery,
        filter: SubjectFilter,
    ) -> Result<(Subjects<'_>, Aliases), StoreError> {
        let mut unread = Entries::open(self, &query.prefix, &PageRequest::ALL, false, usize::MAX).await?;
        let mut entries = Vec::new();
        while let Some(entry) = unread.next().await? {
            entries.push(entry);
        }
        if unread.stop.is_some() {
            return Err(StoreError::Exhausted("judge all aliases by the custom policies".to_owned()));
        }
        let mut aliases = alias::among(&entries);
        aliases.retain(|subject, _| self.sees(subject));
        let text = |subject: &Subject| JavaString(subject.to_string());
        let after = query.window.after_subject().map(text);
        let shown = entries.into_iter().filter(|entry| filter.shows(entry)).map(|entry| entry.subject);
        let mut subjects: Vec<Subject> = shown.chain(aliases.keys().cloned()).collect();
        subjects.retain(
            |subject| if query.latest_only { Some(text(subject)) > after } else { Some(text(subject)) >= after },
        );
        subjects.sort_by_cached_key(text);
        subjects.dedup();
        Ok((Subjects { known: subjects.into(), entries: None, filter, needs_latest: false }, aliases))
    }

    /// Collects the version rows for one page of the list of schemas. It reads `subjects` in batches until the page is
    /// full, and sizes each batch by how many rows the earlier subjects have yielded.
    async fn rows_of(
        &self,
        mut subjects: Subjects<'_>,
        query: &SchemasQuery,
        locked: LockedContents,
    ) -> Result<Paged<ListedRow>, RegistryError> {
        let mut page = PageCollector::new(&query.window);
        let filters_by_content = locked == LockedContents::LeaveOut || !query.rule_type.is_empty();
        let has_one_row_per_subject =
            query.latest_only && !filters_by_content && !query.aliases && query.associations.is_none();
        if has_one_row_per_subject {
            // The offset can be skipped by counting subjects, without reading them.
            while page.is_skipping() && !subjects.take(1).await?.is_empty() {
                page.skips(1);
            }
        }

        let is_filtered = filters_by_content || query.associations.is_some();
        let mut sizer = SubjectBatchSizer::new(page.wanted(), query.window.after.is_some());
        while page.wanted() > 0 {
            let batch = subjects.take(sizer.next_size(page.wanted())).await?;
            if batch.is_empty() {
                break;
            }
            sizer.record_batch(batch.len(), is_filtered);

            let mut listed = VecDeque::from(self.listed_subjects(batch, query).await?);
            if !filters_by_content {
                skip_subjects_before_offset(&mut listed, &mut page);
            }
            self.collect_rows(listed.make_contiguous(), query, filters_by_content.then_some(locked), &mut page).await?;
        }

        // If custom policies have ended the scan early, the next page starts after the last subject that they judged.
        page.stop = subjects.entries.and_then(|entries| entries.stop).map(|subject| (subject, Version::MAX.get()));
        Ok(page.finish(|listed| (listed.subject.clone(), listed.row.version.get())))
    }

    /// Reads the versions of `subjects`, and adds them to the page until it is full. `by_content` is set if each schema
    /// must be read to decide whether it is listed, and says what to do with one that cannot be decrypted.
    async fn collect_rows(
        &self,
        mut subjects: &[ListedSubject],
        query: &SchemasQuery,
        by_content: Option<LockedContents>,
        page: &mut PageCollector<ListedRow>,
    ) -> Result<(), RegistryError> {
        let fetched = self.store.fetch(subjects.iter().filter_map(|one| one.key(query))).await?;
        while page.wanted() > 0 && !subjects.is_empty() {
            let wanted = if by_content.is_some() { usize::MAX } else { page.wanted() };
            let group;
            (group, subjects) = subjects.split_at(enough(subjects, wanted));
            let lists = try_join_all(group.iter().map(|one| self.listed_rows(one, &fetched, query, wanted))).await?;
            let mut listed: Vec<ListedRow> = lists.into_iter().flatten().collect();
            if by_content == Some(LockedContents::LeaveOut) {
                listed = self.without_locked(listed).await?;
            }
            if !query.rule_type.is_empty() {
                let rows = listed.iter_mut().map(|listed| (listed.subject.context(), &mut listed.row)).collect();
                let mut matching =
                    self.with_contents(rows, |content| has_rule(content, &query.rule_type)).await?.into_iter();
                listed.retain(|_| matching.next().unwrap_or(false));
            }
            for one in listed {
                page.push(one);
            }
        }
        Ok(())
    }

    /// Drops the schemas whose sensitive metadata cannot be decrypted. The log names them.
    async fn without_locked(&self, listed: Vec<ListedRow>) -> Result<Vec<ListedRow>, RegistryError> {
        let mut readable = Vec::with_capacity(listed.len());
        for mut one in listed {
            match self.fill_content(one.subject.context(), &mut one.row).await {
                Err(RegistryError::Store(StoreError::Locked(why))) => {
                    let subject = &one.subject;
                    let version = one.row.version;
                    tracing::warn!(%subject, %version, why, "left out of the list of schemas");
                }
                Err(error) => return Err(error),
                Ok(_) => {
                    // It is read again for its page: all contents may be too much memory.
                    one.row.content = None;
                    readable.push(one);
                }
            }
        }
        Ok(readable)
    }
}

/// Drops the leading subjects whose rows all lie before the page's offset, so that those rows are never read.
fn skip_subjects_before_offset(subjects: &mut VecDeque<ListedSubject>, page: &mut PageCollector<ListedRow>) {
    while let Some(subject) = subjects.front()
        && let Some(row_count) = subject.count()
        && page.skips(row_count)
    {
        subjects.pop_front();
    }
}

/// Estimates how many subjects to read next, so that few are read beyond the page. So far, `read` subjects have yielded
/// `entries` list entries, and the page needs `wanted` more.
fn subjects_to_read(read: usize, entries: usize, wanted: usize) -> usize {
    (wanted.saturating_mul(read) / entries.max(1)).clamp(MAX_READS, SIDE_BY_SIDE * MAX_READS)
}

/// Returns how many of the first `subjects` to read in parallel, so that their versions give `wanted` list entries.
fn enough(subjects: &[ListedSubject], mut wanted: usize) -> usize {
    let is_needed = |one: &&ListedSubject| {
        let before = wanted;
        wanted = wanted.saturating_sub(one.count().unwrap_or(0));
        before > 0
    };
    subjects.iter().take(SIDE_BY_SIDE).take_while(is_needed).count()
}

/// What the list of schemas does with a schema whose sensitive metadata cannot be decrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LockedContents {
    /// The list fails at a schema that cannot be decrypted. This needs no extra reads, so it is tried first.
    Fail,
    /// The list leaves out the schemas that cannot be decrypted.
    LeaveOut,
}

fn has_rule(content: &SchemaContent, rule_type: &str) -> bool {
    let rules = content.rule_set.as_ref();
    rules.is_some_and(|rules| rules.rules().any(|rule| rule.rule_type.as_deref() == Some(rule_type)))
}
