//! Reads the subjects of one context in the order of their names, merging the partitions over which that list is
//! spread.

use super::directory::DirectoryEntry;
use super::key::{directory_pk, directory_prefix};
use crate::associations::key::associated_pk;
use crate::protocol::key::{Key, SHARDS};
use crate::protocol::names::RangeReader;
use crate::{Store, StoreError};
use futures_util::future::try_join_all;
use registrar_model::{ContextName, NamePattern, Subject, java_order};

/// How many extra entries are read from each partition of the list of subjects, since they are not equally full.
const SLACK: usize = 8;

/// Selects the subjects that a `Directory` reads from a context's list of subjects.
#[derive(Clone, Copy, Debug, Default)]
pub struct Listing<'a> {
    /// Only subjects whose names begin with this are read.
    pub prefix: &'a str,
    /// If set, only subjects that match these patterns are read. They must come from [`NamePattern::disjoint`].
    pub among: Option<&'a [NamePattern]>,
    /// If set, only subjects whose names sort after this one are read.
    pub after: Option<&'a str>,
    /// Whether to read only the subjects that have associations. Their entries then say nothing about mode and alias.
    pub associated: bool,
    /// An estimate of how many entries the caller will take. It sizes the first reads.
    pub expected: usize,
}

/// Reads the list of a context's subjects in the order of their names, merging the partitions of that list.
#[derive(Debug)]
pub struct Directory {
    context: ContextName,
    partitions: Vec<RangeReader>,
}

impl Directory {
    /// Creates a reader of the subjects that `listing` selects. Nothing is read yet.
    pub fn new(context: &ContextName, listing: Listing<'_>) -> Self {
        let pks = if listing.associated {
            vec![associated_pk(context)]
        } else {
            (0..SHARDS).map(|shard| directory_pk(context, shard)).collect()
        };
        let part = listing.expected / pks.len();
        let expected = part.saturating_add(part / 4 + SLACK);
        let all = [NamePattern::ALL];
        let names = |pk: String| {
            let is_here =
                |name: &str| listing.associated || Key::Directory(Subject::new(context.clone(), name)).pk() == pk;
            let keys = listing.among.unwrap_or(&all).iter().filter_map(|names| match names.within(listing.prefix)? {
                NamePattern::Prefix(prefix) => Some(NamePattern::Prefix(directory_prefix(&prefix))),
                NamePattern::Exactly(name) => is_here(&name).then(|| NamePattern::Exactly(directory_prefix(&name))),
            });
            RangeReader::new(pk.clone(), keys, listing.after.map(directory_prefix), expected)
        };
        Self { context: context.clone(), partitions: pks.into_iter().map(names).collect() }
    }

    /// Reads from the partitions of the list of subjects, concurrently, until the next entry is known.
    pub async fn fill(&mut self, store: &Store) -> Result<(), StoreError> {
        if self.partitions.iter().any(RangeReader::needs_read) {
            try_join_all(self.partitions.iter_mut().map(|names| names.fill(store))).await?;
        }
        Ok(())
    }

    /// Returns the entry of the next subject in the order of names, or `None` after the last.
    pub async fn next(&mut self, store: &Store) -> Result<Option<DirectoryEntry>, StoreError> {
        self.fill(store).await?;
        let ready = self.partitions.iter_mut().map(|names| &mut names.ready).filter(|ready| !ready.is_empty());
        let Some(first) = ready.min_by(|a, b| java_order(a[0].sort_key(), b[0].sort_key())) else { return Ok(None) };
        first.pop_front().map(|item| DirectoryEntry::decode(&self.context, &item)).transpose()
    }
}

impl Store {
    /// Reads all entries in a context's list of subjects whose names begin with `prefix`.
    pub async fn directory(&self, context: &ContextName, prefix: &str) -> Result<Vec<DirectoryEntry>, StoreError> {
        let mut directory = Directory::new(context, Listing { prefix, expected: usize::MAX, ..Listing::default() });
        let mut entries = Vec::new();
        while let Some(entry) = directory.next(self).await? {
            entries.push(entry);
        }
        Ok(entries)
    }

    /// Whether a context's list of subjects has an entry that is `wanted`. It stops reading at the first match.
    pub async fn has_entry(
        &self,
        context: &ContextName,
        wanted: impl Fn(&DirectoryEntry) -> bool,
    ) -> Result<bool, StoreError> {
        let mut directory = Directory::new(context, Listing::default());
        while let Some(entry) = directory.next(self).await? {
            if wanted(&entry) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
