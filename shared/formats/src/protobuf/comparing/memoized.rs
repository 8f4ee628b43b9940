//! A Protobuf compatibility check that caches its result for each pair of imported messages.

use super::compat::{MessagePair, compare_one};
use super::oneofs::Rules;
use super::pair_memo::{PairKey, PairMemo, PairResult};
use super::side::Side;
use crate::protobuf::parsing::names::Origin;
use crate::{Budget, Difference, Exceeded};

pub(crate) struct MemoizedComparison<'c, 'a> {
    /// The writer's schema. It is the older version in a backward check, and the newer one in a forward check.
    pub(crate) old: &'c Side<'a>,
    pub(crate) new: &'c Side<'a>,
    /// The ids that the cache `FilePool` gives to a schema's imports, and last to its own file. The first slice is for
    /// the writer's schema, and the second for the reader's.
    pub(crate) identities: [&'c [usize]; 2],
    pub(crate) rules: Rules,
    pub(crate) has_edition: bool,
}

impl MemoizedComparison<'_, '_> {
    /// Returns the incompatibilities between the two schemas, each once. The result for each pair of imported messages
    /// is taken from the cache `memo`, or is computed and added to it. The verdict is the same as without the cache.
    pub(crate) fn compare(&self, memo: &mut PairMemo, budget: &mut Budget) -> Result<Vec<Difference>, Exceeded> {
        let mut top = PairResult::default();
        let mut waiting = vec![None::<(usize, MessagePair<'_>)>];
        while let Some(next) = waiting.pop() {
            let found = compare_one(self.old, self.new, next.as_ref().map(|(_, pair)| pair), self.rules, budget);
            // The pairs that are still waiting would count as compatible.
            let (differences, inner) = found.inspect_err(|_| *memo = PairMemo::default())?;
            let mut uses = Vec::new();
            for pair in inner {
                let Some(key) = self.key(&pair) else { continue };
                let (place, is_new) = memo.place(key);
                uses.push(place);
                if is_new {
                    waiting.push(Some((place, pair)));
                }
            }
            match next {
                Some((place, _)) => memo.pairs[place] = PairResult { differences, uses },
                None => top = PairResult { differences, uses },
            }
        }
        Ok(memo.differences_from(&top))
    }

    /// Returns the cache key for comparing a pair of messages. Returns `None` if they need no comparison, because their
    /// file and all its imports are unchanged.
    fn key(&self, pair: &MessagePair<'_>) -> Option<PairKey> {
        let pooled = |origin, identities: &[usize]| match origin {
            Origin::Local => Origin::Reference(identities[identities.len() - 1]),
            Origin::Reference(index) => Origin::Reference(identities[index]),
            Origin::BuiltIn(_) => origin,
        };
        let files = [pooled(pair.old.origin, self.identities[0]), pooled(pair.new.origin, self.identities[1])];
        (files[0] != files[1]).then(|| PairKey {
            files,
            local_name: pair.local_name.clone(),
            rules: self.rules,
            has_edition: self.has_edition,
        })
    }
}
