//! The cache of the pairs of Protobuf messages that have been compared. It is a graph, from which a file collects the
//! differences of all pairs that it reaches.

use super::oneofs::Rules;
use crate::Difference;
use crate::protobuf::parsing::names::Origin;
use crate::reported::DifferenceCollector;
use std::collections::HashMap;

/// The cache key for the result of comparing two versions of a message: their files, their name, and the settings of
/// the comparison.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct PairKey {
    /// The files that define the old and the new message. Here `Origin::Reference` holds the id that the cache
    /// `FilePool` gives to the file, and not the index of a reference.
    pub(crate) files: [Origin; 2],
    pub(crate) local_name: String,
    pub(crate) rules: Rules,
    pub(crate) has_edition: bool,
}

/// The result of comparing two files or messages, without the differences within the messages that their fields use.
#[derive(Debug, Default)]
pub(crate) struct PairResult {
    pub(crate) differences: Vec<Difference>,
    /// The message types of the compared fields that need a comparison of their own, such as those from a changed
    /// import. Each is an index into `PairMemo::pairs`.
    pub(crate) uses: Vec<usize>,
}

#[derive(Debug, Default)]
pub(crate) struct PairMemo {
    places: HashMap<PairKey, usize>,
    pub(crate) pairs: Vec<PairResult>,
}

impl PairMemo {
    /// Returns the index of a pair of messages in this cache, and whether the pair is new and must still be compared. A
    /// new pair gets an empty result.
    pub(crate) fn place(&mut self, key: PairKey) -> (usize, bool) {
        let next = self.pairs.len();
        let place = *self.places.entry(key).or_insert(next);
        if place == next {
            self.pairs.push(PairResult::default());
        }
        (place, place == next)
    }

    /// Returns the differences in `top`, the result of comparing two files, followed by the cached differences of the
    /// message types that their fields use, directly or indirectly.
    pub(crate) fn differences_from(&self, top: &PairResult) -> Vec<Difference> {
        let mut reported = DifferenceCollector::default();
        let mut is_seen = vec![false; self.pairs.len()];
        let mut waiting = vec![top];
        while let Some(PairResult { differences, uses }) = waiting.pop() {
            for one in differences {
                if !reported.is_full() {
                    reported.add(one.clone(), one.path.len());
                }
            }
            let unseen = uses.iter().rev().filter(|&&place| !std::mem::replace(&mut is_seen[place], true));
            waiting.extend(unseen.map(|&place| &self.pairs[place]));
        }
        reported.into_vec()
    }
}
