//! Reads items whose sort keys hold names, such as subjects, and returns them in the order in which Java sorts strings.
//!
//! A table sorts by UTF-8, and Java by UTF-16. The two differ only between characters from U+E000 on. So keys that are
//! equal up to such a character are read together, and sorted here.

use crate::table::{Item, PrimaryKey, Range, ReadOutcome, limits};
use crate::{Store, StoreError};
use registrar_model::{NamePattern, java_order};
use std::collections::VecDeque;

/// The last character below U+E000. Up to here, the table's order (UTF-8) and Java's order (UTF-16) agree.
const LAST_REGULAR: char = '\u{D7FF}';
/// The most items that one query of a range asks for. That is about one page of DynamoDB.
const LONGEST_READ: usize = 16_384;

/// Reads several ranges of one partition page by page, and yields their items in the order in which Java sorts keys.
#[derive(Debug)]
pub(crate) struct RangeReader {
    pk: String,
    /// The query for the next page of the current range of keys, or `None` if that range has no further page.
    unread: Option<Range>,
    /// The prefixes and exact sort keys that are still to be read after the current range.
    later: VecDeque<NamePattern>,
    /// The most items that the first query of each range asks for.
    first_limit: usize,
    /// If set, the reader yields only the items whose keys Java sorts after this one.
    after: Option<String>,
    /// The sorted items that the caller can take. Items whose keys have the same name, such as one subject's, are
    /// added together.
    pub(crate) ready: VecDeque<Item>,
    /// Items that are held back, because the next read may return items that Java sorts before them.
    sort_buffer: Vec<Item>,
}

impl RangeReader {
    /// Creates a reader of the items that match `keys` and follow `after`. `keys` must be in order and not overlap. The
    /// first read of each range is sized for `expected` items, and each further one for twice as many as the last.
    pub(crate) fn new(
        pk: String,
        keys: impl Iterator<Item = NamePattern>,
        after: Option<String>,
        expected: usize,
    ) -> Self {
        let is_passed = |keys: &NamePattern| {
            after.as_ref().is_some_and(|after| !keys.matches(after) && java_order(after, keys.stem()).is_gt())
        };
        let later = keys.filter(|keys| !is_passed(keys) && limits::fits(&pk, keys.stem())).collect();
        let first_limit = expected.saturating_add(1).min(LONGEST_READ);
        Self { pk, unread: None, later, first_limit, after, ready: VecDeque::new(), sort_buffer: Vec::new() }
    }

    pub(crate) fn needs_read(&self) -> bool {
        self.ready.is_empty() && (self.unread.is_some() || !self.later.is_empty())
    }

    /// Reads from the table until an item is ready for the caller, or until all ranges have been read.
    pub(crate) async fn fill(&mut self, store: &Store) -> Result<(), StoreError> {
        while self.needs_read() {
            match self.unread.take().or_else(|| self.next_prefix()) {
                Some(range) => self.read_range(store, range).await?,
                None => Box::pin(self.read_single_keys(store)).await?,
            }
            self.release();
        }
        Ok(())
    }

    fn next_prefix(&mut self) -> Option<Range> {
        let keys = self.later.pop_front_if(|keys| matches!(keys, NamePattern::Prefix(_)))?;
        let after =
            self.after.as_deref().map(start_for).filter(|start| keys.matches(start) && limits::fits(&self.pk, start));
        Some(Range { after, limit: Some(self.first_limit), ..Range::all(self.pk.clone(), keys.stem()) })
    }

    async fn read_range(&mut self, store: &Store, range: Range) -> Result<(), StoreError> {
        let items = store.query(range.clone()).await?;
        if let Some(limit) = range.limit.filter(|&limit| items.len() >= limit) {
            let after = items.last().map(|last| last.sort_key().to_owned());
            self.unread = Some(Range { after, limit: Some((2 * limit).min(LONGEST_READ)), ..range });
        }
        self.sort_buffer.extend(items);
        Ok(())
    }

    async fn read_single_keys(&mut self, store: &Store) -> Result<(), StoreError> {
        let keys = std::iter::from_fn(|| self.later.pop_front_if(|keys| matches!(keys, NamePattern::Exactly(_))));
        let address = |key: NamePattern| PrimaryKey { pk: self.pk.clone(), sk: key.stem().to_owned() };
        let addresses: Vec<PrimaryKey> = keys.take(self.first_limit.min(limits::MAX_READS)).map(address).collect();
        self.sort_buffer.extend(store.read_batch(&addresses).await?.into_iter().filter_map(ReadOutcome::into_item));
        Ok(())
    }

    fn release(&mut self) {
        let open = self.unread.as_ref().and_then(|range| range.after.as_deref()).map(stem);
        let complete =
            self.sort_buffer.iter().rposition(|item| Some(stem(item.sort_key())) != open).map_or(0, |at| at + 1);
        self.sort_buffer[..complete].sort_by(|a, b| java_order(a.sort_key(), b.sort_key()));
        let counts = |item: &Item| self.after.as_ref().is_none_or(|after| java_order(item.sort_key(), after).is_gt());
        self.ready.extend(self.sort_buffer.drain(..complete).filter(counts));
    }
}

/// Returns the start of a key, up to the end of its name or up to its first character from U+E000 on. Keys with the
/// same stem must be read and sorted together.
fn stem(key: &str) -> &str {
    key.split(|letter: char| letter > LAST_REGULAR || letter.is_control()).next().unwrap_or(key)
}

/// Returns the sort key after which a query must start to find every key that Java sorts after `key`. The table sorts
/// by UTF-8 and Java by UTF-16, so the query starts earlier if `key` has a character from U+E000 on.
fn start_for(key: &str) -> String {
    key.split_once(|letter| letter > LAST_REGULAR)
        .map_or_else(|| key.to_owned(), |(stem, _)| format!("{stem}{LAST_REGULAR}"))
}
