//! Reads the schemas of many versions in few round trips, and within a bound on memory.
//!
//! A version row holds a copy of its schema only if that is small. The others are items of their own, whose sizes are
//! not known before they are read. So the sizes in one batch decide how many items the next one asks for: 300 versions
//! of 10 KB take batches of 8, 100, 100 and 92, and versions of 400 KB are read ten at a time.

use registrar_model::{ContextName, SchemaId};
use registrar_store::table::limits::MAX_READS;
use registrar_store::{CompressedSchema, Key, Store, StoreError, VersionRow};
use std::collections::{BTreeSet, HashMap, VecDeque};

/// How many schemas a search through a subject's versions reads in its first batch. It is small, because many searches
/// end at the latest version.
pub(crate) const FIRST_BATCH: usize = 8;
/// The most bytes of compressed schemas that a `ContentReader` keeps from one batch read. In total it holds at most
/// twice as many.
const BATCH_BYTES: usize = 4 << 20;

type SchemaAddress = (ContextName, SchemaId);

/// Fills in the schemas of version rows one at a time. Whenever it must read the table, it also reads the schemas that
/// are expected next, and holds them compressed. It serves one attempt at an operation.
#[derive(Debug)]
pub(crate) struct ContentReader {
    /// The ids of the schemas that the caller will probably ask for, in that order. Batch reads take them from the
    /// front.
    expected: VecDeque<SchemaAddress>,
    /// The schemas that have been read, with `None` for one that the table lacks.
    held: HashMap<SchemaAddress, Option<CompressedSchema>>,
    held_bytes: usize,
    /// How many schemas the next read asks for.
    batch: usize,
}

impl ContentReader {
    /// Creates a reader for a caller that will need all the schemas that it announces. Even its first batch is full
    /// size.
    pub(crate) fn for_all() -> Self {
        Self { expected: VecDeque::new(), held: HashMap::new(), held_bytes: 0, batch: MAX_READS }
    }

    /// Creates a reader for a caller that may stop after the first schema. Its first batch is small.
    pub(crate) fn for_search() -> Self {
        Self { batch: FIRST_BATCH, ..Self::for_all() }
    }

    /// Creates a reader for a caller that fills `rows`, the versions of one subject, in order, and may stop early.
    pub(crate) fn for_history(context: &ContextName, rows: &[VersionRow]) -> Self {
        let mut reader = Self::for_search();
        reader.expect(rows.iter().map(|row| (context, row)));
        reader
    }

    /// Announces the version rows that the caller will fill next, so that their schemas can be read in batches. They
    /// are expected in the given order, and before the rows that were announced earlier.
    pub(crate) fn expect<'a>(&mut self, rows: impl DoubleEndedIterator<Item = (&'a ContextName, &'a VersionRow)>) {
        for (context, row) in rows.rev().filter(|(_, row)| row.content.is_none() && !row.is_whole()) {
            self.expected.push_front((context.clone(), row.id));
        }
    }

    /// Loads the version's schema into `row.content`, from the row itself, an earlier batch or a new batch read. The
    /// content stays `None` if another writer has deleted the schema permanently.
    pub(crate) async fn fill(
        &mut self,
        store: &Store,
        context: &ContextName,
        row: &mut VersionRow,
    ) -> Result<(), StoreError> {
        if store.expand(row)? {
            return Ok(());
        }

        let address = (context.clone(), row.id);
        self.expected.pop_front_if(|next| *next == address);
        if !self.held.contains_key(&address) {
            Box::pin(self.read_batch(store, address.clone())).await?;
        }
        if let Some(Some(compressed)) = self.held.get(&address) {
            row.content = store.decompress(compressed).await?.map(|schema| schema.content);
        }
        Ok(())
    }

    /// Returns the bytes of the compressed schemas that the reader holds.
    pub(crate) fn held_bytes(&self) -> usize {
        self.held_bytes
    }

    /// Reads the schema `first` and the next expected ones in one batch. It keeps up to `BATCH_BYTES` of them, and puts
    /// the others back into the queue, to be read again.
    async fn read_batch(&mut self, store: &Store, first: SchemaAddress) -> Result<(), StoreError> {
        if self.held_bytes > BATCH_BYTES {
            self.held.clear();
            self.held_bytes = 0;
        }
        let addresses = self.next_batch(first);
        let fetched = store.fetch(addresses.iter().map(|(context, id)| Key::Schema(context.clone(), *id))).await?;

        let mut batch_bytes = 0;
        let mut largest = 1;
        let mut dropped = Vec::new();
        for address in addresses {
            let schema = fetched.compressed_schema(&address.0, address.1);
            let bytes = schema.as_ref().map_or(0, CompressedSchema::bytes);
            batch_bytes += bytes;
            largest = largest.max(bytes);
            if batch_bytes <= BATCH_BYTES {
                self.held_bytes += bytes;
                self.held.insert(address, schema);
            } else {
                dropped.push(address);
            }
        }

        for address in dropped.into_iter().rev() {
            self.expected.push_front(address);
        }
        self.batch = (BATCH_BYTES / largest).min(MAX_READS);
        Ok(())
    }

    /// Returns `first`, followed by as many of the expected schemas as fit into a batch and are not held yet.
    fn next_batch(&mut self, first: SchemaAddress) -> Vec<SchemaAddress> {
        let mut chosen = BTreeSet::from([first.clone()]);
        let mut addresses = vec![first];
        while addresses.len() < self.batch
            && let Some(address) = self.expected.pop_front()
        {
            if !self.held.contains_key(&address) && chosen.insert(address.clone()) {
                addresses.push(address);
            }
        }
        addresses
    }
}

/// Returns `None` for a schema whose sensitive metadata this process cannot decrypt, which must not fail a whole list.
pub(crate) fn unless_locked<T>(read: Result<T, StoreError>) -> Result<Option<T>, StoreError> {
    match read {
        Err(StoreError::Locked(_)) => Ok(None),
        read => read.map(Some),
    }
}
