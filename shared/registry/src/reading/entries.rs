//! Lists the subjects that match a name prefix, across contexts and sorted by qualified name. They are read lazily from
//! the table.

use crate::access::PolicyFilter;
use crate::registry::SIDE_BY_SIDE;
use crate::{PageRequest, Registry};
use futures_util::future::{try_join, try_join_all};
use registrar_model::{ContextName, JavaString, Subject, SubjectPrefix, java_order};
use registrar_store::{Directory, DirectoryEntry, Listing, Store, StoreError};
use std::collections::VecDeque;

/// The prefix of every subject outside the default context, and of no other. Such subjects therefore sort together.
const QUALIFIED: &str = ":.";

/// A guess at the number of subjects in a context. It decides how many contexts a list reads in its first batch.
const GUESSED_SIZE: usize = 1_000;

/// A lazy, sorted listing of the subjects that the caller may see, merged from the directories of the contexts.
pub(super) struct Entries<'a> {
    store: &'a Store,
    policy_filter: PolicyFilter<'a>,
    /// The last subject that was checked, if the page ends early because custom policies have reached their limit.
    pub(super) stop: Option<Subject>,
    default_directory: Option<Directory>,
    /// The next subject of the default context, which has been read but not yet returned.
    next_default_entry: Option<DirectoryEntry>,
    /// The remaining listings of the contexts other than the default one, sorted by context.
    other_directories: VecDeque<Directory>,
    /// How many of the listings at the front of `other_directories` have already read their first page.
    opened: usize,
    /// How many of the listings in `other_directories` read their first page in the next parallel batch.
    next_batch_size: usize,
}

impl<'a> Entries<'a> {
    /// Starts a listing of the subjects that match `prefix` and follow the window's cursor. It reads the first entry of
    /// the default context and the names of the other contexts; the rest is read as it is taken.
    ///
    /// `expected` estimates how many entries will be taken, and sizes the reads. With `associated`, only subjects that
    /// have associations are listed.
    pub(super) async fn open(
        registry: &'a Registry,
        prefix: &SubjectPrefix,
        window: &PageRequest,
        associated: bool,
        expected: usize,
    ) -> Result<Self, StoreError> {
        let store = &registry.store;
        let policy_filter = PolicyFilter::new(registry, window).await;
        let expected = policy_filter.expected(expected);

        let listing = Listing { prefix: prefix.name(), among: None, after: None, associated, expected };
        let after = window.after_subject().map(ToString::to_string);
        let directory_of = |context: &ContextName| {
            directory_after(
                context,
                prefix,
                after.as_deref(),
                Listing { among: Some(&registry.candidates(context)), ..listing },
            )
        };

        let mut default_directory = directory_of(&ContextName::default_context());
        let first_entry = async {
            if let Some(default_directory) = &mut default_directory {
                default_directory.next(store).await
            } else {
                Ok(None)
            }
        };
        let (next_default_entry, contexts) = try_join(first_entry, other_contexts(store, prefix)).await?;

        let next_batch_size = (expected / GUESSED_SIZE).clamp(1, SIDE_BY_SIDE);
        Ok(Self {
            store,
            policy_filter,
            stop: None,
            default_directory,
            next_default_entry,
            other_directories: contexts.iter().filter_map(directory_of).collect(),
            opened: 0,
            next_batch_size,
        })
    }

    /// Returns the next subject that the caller may see. It returns `None` at the end of the listing, or once `stop` is
    /// set.
    pub(super) async fn next(&mut self) -> Result<Option<DirectoryEntry>, StoreError> {
        while self.stop.is_none()
            && let Some(entry) = self.next_candidate().await?
        {
            let is_seen = self.policy_filter.passes(&entry.subject);
            self.stop = self.policy_filter.is_spent().then(|| entry.subject.clone());
            if is_seen {
                return Ok(Some(entry));
            }
        }
        Ok(None)
    }

    async fn next_candidate(&mut self) -> Result<Option<DirectoryEntry>, StoreError> {
        if self.next_default_entry.is_none()
            && let Some(default_directory) = &mut self.default_directory
        {
            self.next_default_entry = default_directory.next(self.store).await?;
        }
        if self.next_default_entry.as_ref().is_none_or(|entry| entry.subject.name() > QUALIFIED)
            && let Some(other) = self.next_other().await?
        {
            return Ok(Some(other));
        }
        Ok(self.next_default_entry.take())
    }

    async fn next_other(&mut self) -> Result<Option<DirectoryEntry>, StoreError> {
        while !self.other_directories.is_empty() {
            if self.opened == 0 {
                let store = self.store;
                try_join_all(
                    self.other_directories.iter_mut().take(self.next_batch_size).map(|directory| directory.fill(store)),
                )
                .await?;
                self.opened = self.next_batch_size;
                self.next_batch_size = SIDE_BY_SIDE.min(2 * self.next_batch_size);
            }
            if let Some(entry) = self.other_directories[0].next(self.store).await? {
                return Ok(Some(entry));
            }
            self.other_directories.pop_front();
            self.opened -= 1;
        }
        Ok(None)
    }
}

async fn other_contexts(store: &Store, prefix: &SubjectPrefix) -> Result<Vec<ContextName>, StoreError> {
    let mut contexts =
        if let SubjectPrefix::Within(context, _) = prefix { vec![context.clone()] } else { store.contexts().await? };
    contexts.retain(|context| !context.is_default());
    contexts.sort_by_cached_key(|context| JavaString(context.qualified()));
    Ok(contexts)
}

/// Returns a listing of the context's subjects that sort after the qualified name `after`. Returns `None` if `prefix`
/// excludes the context, or if `after` is already past all of its matching subjects.
fn directory_after(
    context: &ContextName,
    prefix: &SubjectPrefix,
    after: Option<&str>,
    listing: Listing<'_>,
) -> Option<Directory> {
    let qualified = context.qualified();
    let start = format!("{qualified}{}", listing.prefix);
    let is_passed = after.is_some_and(|after| !after.starts_with(&start) && java_order(after, &start).is_gt());
    let after = after.and_then(|after| after.strip_prefix(&qualified));
    (prefix.names_context(context) && !is_passed).then(|| Directory::new(context, Listing { after, ..listing }))
}
