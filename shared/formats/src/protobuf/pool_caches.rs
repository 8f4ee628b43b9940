//! The caches that a `FilePool` of parsed Protobuf files keeps for reviewing changes, so that a file with many
//! importers is examined once.

use crate::direction::Direction;
use crate::outline::Outline;
use std::collections::HashMap;
use std::sync::Arc;

/// Caches the outline (the list of types and fields) of each parsed file, by the file's address in memory.
#[derive(Debug, Default)]
pub(super) struct OutlineCache {
    pub(super) outlines: HashMap<usize, Outline>,
}

/// Identifies a message or enum: the id of its file in a `FilePool`, if any, and the memory address of its definition.
pub(super) type TypeKey = (Option<usize>, usize);

/// A type of the new version and a type of the old one that are to be compared, by their cache keys and full names.
#[derive(Debug)]
pub(super) struct PairName {
    pub(super) keys: [TypeKey; 2],
    pub(super) full_names: [String; 2],
}

/// A cache of the type pairs (new and old version) whose comparison in one direction found no data loss. That does
/// not cover the types of their fields, so each entry lists those pairs, which must still be visited.
#[derive(Debug, Default)]
pub(super) struct HarmlessPairs(pub(super) HashMap<([TypeKey; 2], Direction), Vec<Arc<PairName>>>);
