//! A cache of the referenced versions that one attempt at an operation has read.
//!
//! The versions of a subject mostly share their imports, with each other and with the request. With 300 versions and
//! imports five levels deep, following each version's references by itself would take 1,500 round trips instead of
//! five.
//!
//! The references of a request are always read into an empty cache, because its transaction has conditions on their
//! state. Those of stored schemas need no conditions, so they may use whatever the attempt has read before.

use crate::reading::ContentReader;
use crate::scheduler::content_bytes;
use registrar_model::{Subject, Version};
use registrar_store::{Head, Key, Store, StoreError, Target, VersionRow};
use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

/// An estimate of the bytes that a cached version takes in memory, apart from its decompressed schema and its targets.
const ROW_BYTES: usize = 2_000;
/// The most imported versions that one batch reads ahead. With their subjects' states, that is at most as many items as
/// one round trip of parallel batch reads can fetch.
const READ_AHEAD: usize = 800;
/// The memory of cached rows, without their texts, at which reading ahead stops. The cache holds about twice as much.
const READ_AHEAD_BYTES: usize = 8_000_000;
/// The most bytes of a request's imports that are kept for the later steps of its attempt. The request has a copy of
/// these texts, and the scheduler counts only that copy while the request waits.
const PASSED_ON_BYTES: usize = 2_000_000;

/// The subject and number of a referenced version.
pub(crate) type Pointer = (Subject, Version);

/// A cache of the referenced versions that an operation has read: their rows, the states of their subjects, and the
/// texts that were needed so far.
#[derive(Debug)]
pub(crate) struct ReferenceCache {
    /// The versions that have been read, with `None` for one that the table lacks.
    rows: HashMap<Pointer, Option<Arc<VersionRow>>>,
    heads: HashMap<Subject, Arc<Head>>,
    contents: ContentReader,
    /// An estimate of the memory of `rows`, without their decompressed schemas.
    row_bytes: usize,
    /// An estimate of the memory of the decompressed schemas in `rows`.
    content_bytes: usize,
}

impl Default for ReferenceCache {
    fn default() -> Self {
        let contents = ContentReader::for_all();
        Self { rows: HashMap::new(), heads: HashMap::new(), contents, row_bytes: 0, content_bytes: 0 }
    }
}

impl ReferenceCache {
    /// Reads the rows of the `wanted` versions and the states of their subjects together, as far as they are not
    /// cached. It also announces their schemas, so that those can be read in batches later.
    pub(crate) async fn read(&mut self, store: &Store, wanted: &[Pointer]) -> Result<(), StoreError> {
        let versions: Vec<_> = wanted.iter().filter(|pointer| !self.rows.contains_key(pointer)).collect();
        let subjects: BTreeSet<_> =
            wanted.iter().map(|(subject, _)| subject).filter(|subject| !self.heads.contains_key(subject)).collect();
        let mut keys: Vec<_> = subjects.iter().map(|&subject| Key::Head(subject.clone())).collect();
        keys.extend(versions.iter().map(|(subject, version)| Key::Version(subject.clone(), *version)));
        let fetched = store.fetch(keys).await?;

        for subject in subjects {
            self.heads.insert(subject.clone(), Arc::new(fetched.head(subject)?));
        }
        for pointer in versions {
            let row = fetched.version(&pointer.0, pointer.1)?;
            self.row_bytes += bytes_of_row(row.as_ref());
            self.rows.insert(pointer.clone(), row.map(Arc::new));
        }

        let rows = wanted.iter().filter_map(|pointer| Some((pointer.0.context(), self.rows.get(pointer)?.as_deref()?)));
        self.contents.expect(rows);
        Ok(())
    }

    /// Reads ahead the rows of the versions that the `upcoming` versions import, directly or not, up to `READ_AHEAD` of
    /// them for each level of imports. It does nothing if the direct imports of the first version are cached. Otherwise
    /// it first empties a cache whose rows exceed `READ_AHEAD_BYTES`, and stops after the level that exceeds them.
    pub(crate) async fn read_ahead(&mut self, store: &Store, upcoming: &[VersionRow]) -> Result<(), StoreError> {
        if self.unread_targets(upcoming.iter().take(1)).is_empty() {
            return Ok(());
        }
        if self.row_bytes > READ_AHEAD_BYTES {
            *self = Self::default();
        }

        let mut level = self.unread_targets(upcoming.iter());
        while !level.is_empty() && self.row_bytes <= READ_AHEAD_BYTES {
            self.read(store, &level).await?;
            level = self.unread_targets(level.iter().filter_map(|pointer| self.rows.get(pointer)?.as_deref()));
        }
        Ok(())
    }

    /// Returns the first `READ_AHEAD` versions that `rows` refer to and that are not cached, in the order of the rows.
    fn unread_targets<'a>(&self, rows: impl Iterator<Item = &'a VersionRow>) -> Vec<Pointer> {
        let mut seen = BTreeSet::new();
        let mut unread = Vec::new();
        for Target { subject, version } in rows.flat_map(|row| &row.targets) {
            if !seen.insert((subject, version)) {
                continue;
            }
            let pointer = (subject.clone(), *version);
            if !self.rows.contains_key(&pointer) {
                unread.push(pointer);
            }
            if unread.len() == READ_AHEAD {
                break;
            }
        }
        unread
    }

    /// Returns the cached row of a version, or `None` if it is not cached or the table lacks it. The row's schema may
    /// not be loaded yet.
    pub(super) fn row(&self, pointer: &Pointer) -> Option<Arc<VersionRow>> {
        self.rows.get(pointer)?.clone()
    }

    /// Returns the cached state of a subject, or an empty state if the subject is not cached.
    pub(super) fn head(&self, subject: &Subject) -> Arc<Head> {
        self.heads.get(subject).cloned().unwrap_or_default()
    }

    /// Returns the cached row of a version with its text and references loaded, or `None` if it is not cached or the
    /// table lacks it. Metadata and rules are left out, since they may be large. Call `keep_text` to cache the text.
    pub(crate) async fn with_text(
        &mut self,
        store: &Store,
        pointer: &Pointer,
    ) -> Result<Option<Arc<VersionRow>>, StoreError> {
        let Some(cached) = self.row(pointer) else { return Ok(None) };
        if cached.content.is_some() {
            return Ok(Some(cached));
        }

        let mut row = VersionRow::clone(&cached);
        self.contents.fill(store, pointer.0.context(), &mut row).await?;
        if let Some(content) = &mut row.content {
            content.metadata = None;
            content.rule_set = None;
        }
        Ok(Some(Arc::new(row)))
    }

    /// Caches the text of a row that [`Self::with_text`] has returned.
    pub(super) fn keep_text(&mut self, pointer: &Pointer, row: &Arc<VersionRow>) {
        if let Some(Some(cached)) = self.rows.get_mut(pointer)
            && cached.content.is_none()
        {
            self.content_bytes += bytes_of_content(row);
            *cached = Arc::clone(row);
        }
    }

    /// Keeps the cache within its bounds, but never drops a version that is `needed`. If the texts exceed `max_bytes`,
    /// it drops the versions that have a text. If the rows take twice `READ_AHEAD_BYTES`, it drops all others too.
    pub(crate) fn shrink(&mut self, max_bytes: usize, needed: impl Fn(&Pointer) -> bool) {
        let has_room_for_rows = self.row_bytes <= 2 * READ_AHEAD_BYTES;
        if has_room_for_rows && self.content_bytes <= max_bytes {
            return;
        }
        let has_text = |row: &Option<Arc<VersionRow>>| row.as_ref().is_some_and(|row| row.content.is_some());
        self.rows.retain(|pointer, row| needed(pointer) || (has_room_for_rows && !has_text(row)));
        let subjects: BTreeSet<_> = self.rows.keys().map(|(subject, _)| subject).collect();
        self.heads.retain(|subject, _| subjects.contains(subject));

        self.row_bytes = self.rows.values().map(|row| bytes_of_row(row.as_deref())).sum();
        self.content_bytes = self.rows.values().flatten().map(|row| bytes_of_content(row)).sum();
    }

    /// Returns an estimate of the bytes that the cached schemas take in memory, compressed or not.
    pub(super) fn content_bytes(&self) -> usize {
        self.content_bytes + self.contents.held_bytes()
    }

    /// Whether the cache is small enough to be kept once a request's references are resolved.
    pub(super) fn may_be_passed_on(&self) -> bool {
        self.content_bytes() <= PASSED_ON_BYTES
    }
}

fn bytes_of_row(row: Option<&VersionRow>) -> usize {
    let targets = row.into_iter().flat_map(|row| &row.targets);
    ROW_BYTES + targets.map(|target| size_of::<Target>() + target.subject.name().len()).sum::<usize>()
}

fn bytes_of_content(row: &VersionRow) -> usize {
    row.content.as_ref().map_or(0, content_bytes)
}

/// Passes one [`ReferenceCache`] from step to step of an attempt: from the request's references to the content rules,
/// and on to the compatibility check. Clones share the cache.
#[derive(Clone, Debug, Default)]
pub(crate) struct SharedReferences(Arc<Mutex<Option<Box<ReferenceCache>>>>);

impl SharedReferences {
    /// Takes the cache out, or returns an empty one if there is none. Until `put` gives it back, other callers get an
    /// empty cache.
    pub(crate) fn take(&self) -> Box<ReferenceCache> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take().unwrap_or_default()
    }

    /// Drops the cache, so that a new attempt reads the table again.
    pub(crate) fn clear(&self) {
        drop(self.take());
    }

    /// Stores `cache`, so that the next step of the attempt, such as the compatibility check, can take it.
    pub(crate) fn put(&self, cache: Box<ReferenceCache>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(cache);
    }
}
