//! Writing and repairing search hints (`docs/internals/storage.md`, "Search hints").
//!
//! A subject has one hint for each lookup row. It is written before the commit that makes the row, and removed in the transaction
//! that removes the row. The store does not know what its tokens mean.

use crate::attributes::{Attributes, binary, number};
use crate::items::head::REVISION;
use crate::key::{self, Key, NAME_END, unescape};
use crate::plan::{Guard, GuardName, Plan};
use crate::table::{Change, Edit, Item, Outcome, Range, Test};
use crate::verify::subject_of;
use crate::{Deadline, Items, PlanName, ProtocolStep, Store, StoreError, TimeLimit, VersionRow};
use registrar_model::{ContextName, SchemaContent, Sha256Hash, Subject};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const TOKENS: &str = "tk";
/// Most hints that one transaction repairs.
const GROUP: usize = 90;
const SUBJECT_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(30));

/// Makes the tokens of a content.
pub type HintMaker = fn(&SchemaContent) -> Vec<u8>;

/// How the hints of a table differ from its lookup rows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HintGaps {
    /// Contents without a hint. No search finds them.
    pub missing: usize,
    /// Hints without a content. They cost reads, and are never shown.
    pub stale: usize,
    /// Every subject with a content or a hint.
    subjects: BTreeSet<Subject>,
}

impl HintGaps {
    /// Compares the keys of all items of a table.
    pub fn of(items: &Items) -> Self {
        let (mut gaps, mut wanted) = (Self::default(), BTreeSet::new());
        for address in items.keys() {
            let digits = address.1.strip_prefix("L#").and_then(|hash| hash.get(..key::HINT_DIGITS));
            if let Some((digits, subject)) = digits.and_then(|digits| Some((digits, subject_of(address)?))) {
                wanted.insert((hints_pk(&subject), key::search_hints_of(subject.name()) + digits));
                gaps.subjects.insert(subject);
            }
        }
        for (address, subject) in items.keys().filter_map(|address| Some((address, hinted_subject(address)?))) {
            gaps.stale += usize::from(!wanted.remove(address));
            gaps.subjects.insert(subject);
        }
        Self { missing: wanted.len(), ..gaps }
    }
}

impl Store {
    /// Notes the tokens of a content that a subject is about to get. Idempotent; a hint whose version never comes does no harm.
    pub async fn put_search_hint(
        &self,
        subject: &Subject,
        equality: Sha256Hash,
        tokens: Vec<u8>,
    ) -> Result<(), StoreError> {
        if self.enabled(ProtocolStep::SearchHint) {
            self.update(Key::SearchHint(subject.clone(), equality), put(tokens), None).await?;
        }
        Ok(())
    }

    /// Repairs the hints of every subject of a verification, and returns how many it has written or removed.
    pub async fn reindex_all(&self, gaps: &HintGaps, hint_of: HintMaker) -> Result<usize, StoreError> {
        let mut changed = 0;
        for subject in &gaps.subjects {
            changed += self.for_request(&Deadline::new(SUBJECT_TIME)).reindex(subject, hint_of).await?;
        }
        Ok(changed)
    }

    /// Gives a subject exactly the hints of its versions, and returns how many it has written or removed. Other writers may run:
    /// each transaction raises the revision of the head, so a registration whose hint it removes writes that again.
    pub async fn reindex(&self, subject: &Subject, hint_of: HintMaker) -> Result<usize, StoreError> {
        let (mut changed, mut budget) = (0, self.retry_budget());
        'attempt: loop {
            let head = self.head(subject).await?;
            // The rows of a permanent delete need no hints, and a writer must not pass its sweep.
            if head.purge_revision.is_some() {
                return Ok(changed);
            }
            let repairs = self.repairs(subject, hint_of).await?;
            for (group, revision) in repairs.chunks(GROUP).zip(head.revision..) {
                let mut plan = Plan::new(PlanName::Reindex);
                let seen = Guard::new(GuardName::HeadRevision, Test::Counts(REVISION, revision));
                let raised = Change::Update(vec![Edit::Set(REVISION, number(revision + 1))]);
                plan.push(Key::Head(subject.clone()), raised, vec![seen]);
                for (equality, change) in group {
                    plan.push(Key::SearchHint(subject.clone(), *equality), change.clone(), Vec::new());
                }
                if self.commit(plan).await? == Outcome::Overtaken {
                    budget.conflict("repair search hints").await?;
                    continue 'attempt;
                }
                changed += group.len();
            }
            return Ok(changed);
        }
    }

    async fn repairs(&self, subject: &Subject, hint_of: HintMaker) -> Result<Vec<(Sha256Hash, Change)>, StoreError> {
        let rows = self.versions(subject).await?;
        let contents: BTreeMap<Sha256Hash, VersionRow> = rows.into_iter().map(|row| (row.equality, row)).collect();
        let stored = self.query(Range::all(hints_pk(subject), key::search_hints_of(subject.name()))).await?;
        let mut stored: BTreeMap<&str, &Item> = stored.iter().map(|item| (item.sort_key(), item)).collect();
        let mut repairs = Vec::new();
        for (equality, mut row) in contents {
            let old = stored.remove(&*Key::SearchHint(subject.clone(), equality).sk());
            if !self.expand(&mut row)? {
                row.content = self.schema(subject.context(), row.id).await?.map(|schema| schema.content);
            }
            // Without a content, another writer has deleted the version.
            let Some(tokens) = row.content.as_ref().map(hint_of) else { continue };
            if old.is_none_or(|old| tokens_of(old) != Ok(&tokens)) {
                repairs.push((equality, put(tokens)));
            }
        }
        for sort_key in stored.into_keys() {
            repairs.push((hash_in(sort_key)?, Change::Delete));
        }
        Ok(repairs)
    }
}

fn put(tokens: Vec<u8>) -> Change {
    Change::Put(if tokens.is_empty() { Vec::new() } else { vec![(TOKENS, binary(tokens))] })
}

fn hints_pk(subject: &Subject) -> String {
    key::search_hints_pk(subject.context(), key::shard_of(subject))
}

pub(crate) fn tokens_of(hint: &Item) -> Result<&[u8], StoreError> {
    Ok(Attributes::of(hint).optional_binary(TOKENS)?.unwrap_or_default())
}

/// Returns the name of the subject in the sort key of a hint.
pub(crate) fn name_in(sort_key: &str) -> Option<&str> {
    Some(sort_key.strip_prefix('=')?.rsplit_once(NAME_END)?.0)
}

/// Returns a hash that gives this sort key of a hint.
fn hash_in(sort_key: &str) -> Result<Sha256Hash, StoreError> {
    let digits =
        sort_key.rsplit_once(NAME_END).map(|(_, digits)| digits).filter(|digits| digits.len() == key::HINT_DIGITS);
    let half = digits.and_then(|digits| u128::from_str_radix(digits, 16).ok());
    let half = half.ok_or_else(|| StoreError::Broken(format!("search hint {sort_key:?}")))?.to_be_bytes();
    Ok(Sha256Hash(std::array::from_fn(|at| half.get(at).copied().unwrap_or(0))))
}

/// Returns the subject of an item, if it is a hint in its right partition.
pub(crate) fn hinted_subject((pk, sk): &(String, String)) -> Option<Subject> {
    let (context, _) = pk.split_once("/T/")?;
    let subject = Subject::new(ContextName::parse(&unescape(context))?, name_in(sk)?);
    (hints_pk(&subject) == *pk && hash_in(sk).is_ok()).then_some(subject)
}
