//! `FilePool`, a cache that many Protobuf schemas share, so that each file is parsed once and each pair of types is
//! compared once.

use super::comparing::pair_memo::PairMemo;
use super::pool_caches::{HarmlessPairs, OutlineCache};
use super::shared_file::{Import, ProtobufFile, SharedFile, read};
use crate::SchemaError;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A cache of parsed Protobuf files and of the results of comparing them. It has no size limit, so it suits one run of
/// a command and not a server. Clones share the cache.
#[derive(Clone, Debug, Default)]
pub struct FilePool(Arc<Mutex<Pooled>>);

#[derive(Debug, Default)]
pub(super) struct Pooled {
    /// The parsed files by their texts. They live as long as the pool, so the caches may identify them by address.
    files: HashMap<String, Result<ProtobufFile, SchemaError>>,
    /// Assigns an id to each combination of a file, given by its address, and the ids of its imports.
    linked: HashMap<(usize, Vec<Option<usize>>), usize>,
    pub(super) pairs: PairMemo,
    pub(super) outlines: OutlineCache,
    pub(super) harmless_pairs: HarmlessPairs,
}

impl FilePool {
    /// Parses a `.proto` text or the base64 of a descriptor. The result is cached by the text, even if it is an error.
    pub fn read(&self, text: &str) -> Result<ProtobufFile, SchemaError> {
        let files = &mut self.lock().files;
        if let Some(known) = files.get(text) {
            return known.clone();
        }
        files.entry(text.to_owned()).or_insert(read(text).map(ProtobufFile)).clone()
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Pooled> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn is(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// Returns a number for each import and then for the file. Two files get the same number if their texts and all
    /// their imports are equal. Returns `None` if `imports` lists a file before one that it imports.
    pub(super) fn identities(&self, own: &SharedFile, imports: &[Import]) -> Option<Vec<usize>> {
        let linked = &mut self.lock().linked;
        let places: HashMap<_, _> = imports.iter().map(|import| &import.name).zip(0_usize..).collect();
        let mut all = Vec::new();
        for file in imports.iter().map(|import| &*import.file).chain([own]) {
            let mut inner = Vec::new();
            for path in file.imports.iter().chain(&file.public_imports) {
                inner.push(match places.get(path) {
                    Some(&place) => Some(*all.get(place)?),
                    None => None,
                });
            }
            let next = linked.len();
            all.push(*linked.entry((file.address(), inner)).or_insert(next));
        }
        Some(all)
    }
}
