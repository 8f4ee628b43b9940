//! Reads the search index of one context subject by subject, merging its partitions in the order of the subjects'
//! names.

use super::hints::{decode_key, tokens_of};
use super::key::{search_hints_of, search_hints_pk};
use crate::protocol::key::{Key, SHARDS};
use crate::protocol::names::RangeReader;
use crate::subjects::key::{directory_prefix, shard_of};
use crate::subjects::list::{Directory, Listing};
use crate::{Store, StoreError};
use futures_util::future::try_join_all;
use registrar_model::{ContextName, NamePattern, Sha256Hash, Subject, java_order};
use std::collections::BTreeSet;

/// How many entries of the search index the first read of a partition is sized for. Most entries do not match a search,
/// so far more must be read than one page of results holds.
const FIRST_HINTS: usize = 127;

/// Reads a context's search index, subject by subject, in the order of their names.
#[derive(Debug)]
pub struct SearchHints {
    context: ContextName,
    source: Source,
}

#[derive(Debug)]
enum Source {
    Hints(Vec<RangeReader>),
    /// The search reads the list of subjects, because the search index is incomplete. The fields are the subject at
    /// which the search resumes, and the reader of the subjects after it.
    Directory(Option<Subject>, Directory),
}

/// A subject that a search has reached, with what the search index says about which of its schemas may match.
#[derive(Debug)]
pub struct HintedSubject {
    /// The subject whose schemas the search may have to read.
    pub subject: Subject,
    /// How many entries the subject has in the search index. It is 1 if the search does not use the index.
    pub hints: usize,
    /// The sort keys of the subject's entries in the search index that match the search. `None` if the search does not
    /// use the index, so that every schema may match.
    passed: Option<BTreeSet<String>>,
}

impl HintedSubject {
    /// Whether the search index says that a schema of the subject may match the search. It is true if the search does
    /// not use the index.
    pub fn is_candidate(&self) -> bool {
        self.passed.as_ref().is_none_or(|passed| !passed.is_empty())
    }

    /// Whether the search index says that the subject's schema with this `equality` hash may match the search. It is
    /// true if the search does not use the index.
    pub fn names(&self, equality: Sha256Hash) -> bool {
        self.passed.as_ref().is_none_or(|passed| passed.contains(&Key::SearchHint(self.subject.clone(), equality).sk()))
    }
}

impl SearchHints {
    /// Creates a reader of the search index for the subjects that match `among`, from the name `from` on. The patterns
    /// must come from [`NamePattern::disjoint`]. Nothing is read yet.
    pub fn new(context: &ContextName, among: &[NamePattern], from: Option<&str>) -> Self {
        let names = |shard: u8| {
            let keys = among.iter().filter_map(|names| match names {
                NamePattern::Prefix(prefix) => Some(directory_prefix(prefix)),
                NamePattern::Exactly(name) => {
                    (shard_of(&Subject::new(context.clone(), name)) == shard).then(|| search_hints_of(name))
                }
            });
            let pk = search_hints_pk(context, shard);
            let after = from.map(search_hints_of);
            RangeReader::new(pk, keys.map(NamePattern::Prefix), after, FIRST_HINTS)
        };
        Self { context: context.clone(), source: Source::Hints((0..SHARDS).map(names).collect()) }
    }

    /// Creates a reader like [`SearchHints::new`], for a table whose search index is incomplete. It reads the list of
    /// subjects instead, and reports each as a possible match.
    pub fn ruling_nothing_out(context: &ContextName, among: &[NamePattern], from: Option<&str>) -> Self {
        let first = from.filter(|name| among.iter().any(|names| names.matches(name)));
        let listing = Listing { among: Some(among), after: from, expected: FIRST_HINTS, ..Listing::default() };
        let first = first.map(|name| Subject::new(context.clone(), name));
        Self { context: context.clone(), source: Source::Directory(first, Directory::new(context, listing)) }
    }

    /// Returns the next subject by name, with those of its entries in the search index that pass `test`, or `None`
    /// after the last subject. `test` gets the subject's name and the search tokens of one entry.
    pub async fn next(
        &mut self,
        store: &Store,
        test: impl Fn(&str, &[u8]) -> bool,
    ) -> Result<Option<HintedSubject>, StoreError> {
        let partitions = match &mut self.source {
            Source::Hints(partitions) => partitions,
            // The table lacks hints, so every subject of the directory is a candidate.
            Source::Directory(cursor_subject, directory) => {
                let mut subject = cursor_subject.take();
                if subject.is_none() {
                    subject = directory.next(store).await?.map(|entry| entry.subject);
                }
                return Ok(subject.map(|subject| HintedSubject { subject, hints: 1, passed: None }));
            }
        };

        if partitions.iter().any(RangeReader::needs_read) {
            try_join_all(partitions.iter_mut().map(|partition| partition.fill(store))).await?;
        }

        // Merge the sorted partitions. All hints of one subject lie together in one of them.
        let queues = partitions.iter_mut().map(|partition| &mut partition.ready).filter(|queue| !queue.is_empty());
        let lowest_queue = queues.min_by(|left, right| java_order(left[0].sort_key(), right[0].sort_key()));
        let Some(queue) = lowest_queue else { return Ok(None) };
        let (subject, _) = decode_key(&self.context, queue[0].sort_key())?;

        let prefix = search_hints_of(subject.name());
        let mut hints = 0;
        let mut passed = BTreeSet::new();
        while let Some(item) = queue.pop_front_if(|item| item.sort_key().starts_with(&prefix)) {
            hints += 1;
            if test(subject.name(), tokens_of(&item)?) {
                passed.insert(item.sort_key().to_owned());
            }
        }
        Ok(Some(HintedSubject { subject, hints, passed: Some(passed) }))
    }
}
