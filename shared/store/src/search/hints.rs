//! Writes and repairs the entries of the search index, which are called hints.
//!
//! A subject has one hint for each of its distinct schemas, with the schema's searchable words (tokens). The hint is
//! written before or with the commit of the schema's registration, and removed in the transaction that removes the
//! schema from the subject. The store does not interpret the tokens.

use super::key::{HINT_DIGITS, search_hints_of, search_hints_pk};
use crate::protocol::key::Key;
use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::protocol::scan::SIDE_BY_SIDE;
use crate::subjects::head::{PURGE_REVISION, REVISION};
use crate::subjects::key::shard_of;
use crate::table::attributes::{Attributes, binary, number};
use crate::table::{Change, Condition, Edit, Item, Range, TransactionOutcome};
use crate::{Items, JoinedWrites, PlanName, ProtocolStep, Store, StoreError, VersionRow};
use futures_util::future::try_join_all;
use registrar_model::{ContextName, SchemaContent, Sha256Hash, Subject};
use std::collections::{BTreeMap, BTreeSet};

const TOKENS: &str = "tk";
/// The most entries of the search index that one transaction writes or removes.
const GROUP: usize = 90;

/// A function that computes a schema's search hint: the encoded tokens by which a search can skip schemas unread.
pub type HintMaker = fn(&SchemaContent) -> Vec<u8>;

/// How many search hints are missing or stale. A hint holds the searchable tokens of one schema of a subject.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HintGaps {
    /// The number of schemas that lack their entry in the search index. A search that uses the index does not find
    /// them.
    pub missing: usize,
    /// The number of entries in the search index whose schema does not exist. They cost reads, but give no results.
    pub stale: usize,
    /// Every subject that has a version or an entry in the search index.
    subjects: BTreeSet<Subject>,
}

impl HintGaps {
    /// Counts the missing and the stale entries of the search index, given all items of a table. It looks only at their
    /// keys.
    pub fn of(items: &Items) -> Self {
        let mut finder = GapFinder::default();
        for address in items.keys() {
            finder.note(address);
        }
        let count =
            |wanted: Presence| finder.hints.values().flat_map(BTreeMap::values).filter(|&&is| is == wanted).count();
        let missing = count(Presence { row: true, hint: false });
        let stale = count(Presence { row: false, hint: true });
        Self { missing, stale, subjects: finder.hints.into_keys().collect() }
    }
}

/// Finds the schemas without an entry in the search index, and the entries without a schema, from scanned keys in any
/// order.
#[derive(Debug, Default)]
pub(crate) struct GapFinder {
    /// For each subject and schema, whether the scan has found the schema and whether it has found its entry in the
    /// search index. A schema is identified by the first half of its hash.
    hints: BTreeMap<Subject, BTreeMap<Vec<u8>, Presence>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Presence {
    row: bool,
    hint: bool,
}

impl GapFinder {
    pub(crate) fn note(&mut self, address: &(String, String)) {
        let (pk, sk) = address;
        match Key::parse(pk, sk) {
            Some(Key::Lookup(subject, hash)) => self.presence(subject, hash).row = true,
            Some(Key::SearchHint(subject, hash)) if hints_pk(&subject) == *pk => {
                self.presence(subject, hash).hint = true;
            }
            _ => {}
        }
    }

    fn presence(&mut self, subject: Subject, hash: Sha256Hash) -> &mut Presence {
        self.hints.entry(subject).or_default().entry(hash.0[..HINT_DIGITS / 2].to_vec()).or_default()
    }

    pub(crate) fn subjects_with_gaps(&self) -> Vec<&Subject> {
        let has_gap = |hints: &BTreeMap<Vec<u8>, Presence>| hints.values().any(|is| is.row != is.hint);
        self.hints.iter().filter(|(_, hints)| has_gap(hints)).map(|(subject, _)| subject).collect()
    }
}

impl JoinedWrites {
    /// Adds the write of [`Store::put_search_hint`].
    pub fn put_search_hint(&mut self, subject: &Subject, equality: Sha256Hash, tokens: Vec<u8>) {
        self.push(&Key::SearchHint(subject.clone(), equality), put(tokens), None);
    }
}

impl Store {
    /// Stores the search tokens of a schema before it is registered in `subject`. The call can be repeated, and tokens
    /// whose registration then fails do no harm.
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

    /// Rebuilds the search index for every subject that was seen by the scan which produced `gaps`. Returns how many
    /// entries it has written or removed.
    pub async fn reindex_all(&self, gaps: &HintGaps, hint_of: HintMaker) -> Result<usize, StoreError> {
        self.reindex_each(gaps.subjects.iter().collect(), hint_of).await
    }

    pub(crate) async fn reindex_each(&self, subjects: Vec<&Subject>, hint_of: HintMaker) -> Result<usize, StoreError> {
        let mut changed = 0;
        for group in subjects.chunks(SIDE_BY_SIDE) {
            let each = group.iter().map(|subject| async move { self.for_step().reindex(subject, hint_of).await });
            changed += try_join_all(each).await?.into_iter().sum::<usize>();
        }
        Ok(changed)
    }

    /// Corrects a subject's entries (hints) in the search index, and returns how many it has written or removed. It
    /// skips a subject whose permanent delete is unfinished.
    ///
    /// Other writers may run meanwhile. Each transaction raises the subject's revision, so a concurrent registration
    /// whose hint is removed here restarts, and writes the hint again.
    pub async fn reindex(&self, subject: &Subject, hint_of: HintMaker) -> Result<usize, StoreError> {
        let mut changed_hints = 0;
        let mut budget = self.retry_budget();
        'attempt: loop {
            // The head is not decoded, since its configuration may be sealed.
            let head = self.get(&Key::Head(subject.clone())).await?;
            let revision = head.as_ref().map_or(Ok(0), |head| Attributes::of(head).count(REVISION))?;
            // A permanently deleted subject needs no hints, and its head must not change before its sweep has ended.
            if head.is_some_and(|head| head.get(PURGE_REVISION).is_some()) {
                return Ok(changed_hints);
            }

            let repairs = self.repairs(subject, hint_of).await?;
            for (group, revision) in repairs.chunks(GROUP).zip(revision..) {
                let mut plan = Plan::new(PlanName::Reindex);
                let head_unchanged = Guard::new(GuardName::HeadRevision, Condition::Counts(REVISION, revision));
                let raise_revision = Change::Update(vec![Edit::Set(REVISION, number(revision + 1))]);
                plan.push(Key::Head(subject.clone()), raise_revision, vec![head_unchanged]);
                for (equality, change) in group {
                    plan.push(Key::SearchHint(subject.clone(), *equality), change.clone(), Vec::new());
                }

                if self.commit(plan).await? == TransactionOutcome::Conflict {
                    budget.conflict("repair search hints").await?;
                    continue 'attempt;
                }
                changed_hints += group.len();
            }
            return Ok(changed_hints);
        }
    }

    async fn repairs(&self, subject: &Subject, hint_of: HintMaker) -> Result<Vec<(Sha256Hash, Change)>, StoreError> {
        let rows = self.versions(subject).await?;
        let contents: BTreeMap<Sha256Hash, VersionRow> = rows.into_iter().map(|row| (row.equality, row)).collect();
        let stored = self.query(Range::all(hints_pk(subject), search_hints_of(subject.name()))).await?;
        let mut stored: BTreeMap<&str, &Item> = stored.iter().map(|item| (item.sort_key(), item)).collect();
        let mut repairs = Vec::new();
        for (equality, mut row) in contents {
            let old = stored.remove(&*Key::SearchHint(subject.clone(), equality).sk());
            let tokens = match self.content_of(subject, &mut row).await {
                Ok(()) => row.content.as_ref().map(hint_of),
                // Without the key of a sealed value, the content keeps its hint or gets one that rules nothing out.
                Err(StoreError::Locked(_)) => old.is_none().then(Vec::new),
                Err(error) => return Err(error),
            };
            // Without a content, another writer has deleted the version.
            let Some(tokens) = tokens else { continue };
            if old.is_none_or(|old| tokens_of(old) != Ok(&tokens)) {
                repairs.push((equality, put(tokens)));
            }
        }
        for sort_key in stored.into_keys() {
            repairs.push((decode_key(subject.context(), sort_key)?.1, Change::Delete));
        }
        Ok(repairs)
    }

    async fn content_of(&self, subject: &Subject, row: &mut VersionRow) -> Result<(), StoreError> {
        if !self.expand(row)? {
            row.content = self.schema(subject.context(), row.id).await?.map(|schema| schema.content);
        }
        Ok(())
    }
}

fn put(tokens: Vec<u8>) -> Change {
    Change::Put(if tokens.is_empty() { Vec::new() } else { vec![(TOKENS, binary(tokens))] })
}

fn hints_pk(subject: &Subject) -> String {
    search_hints_pk(subject.context(), shard_of(subject))
}

pub(crate) fn tokens_of(hint: &Item) -> Result<&[u8], StoreError> {
    Ok(Attributes::of(hint).optional_binary(TOKENS)?.unwrap_or_default())
}

/// Parses the sort key of an entry in the search index into its subject and the hash of its schema. The key has only
/// the first half of that hash, so the second half is zero.
pub(super) fn decode_key(context: &ContextName, sort_key: &str) -> Result<(Subject, Sha256Hash), StoreError> {
    match Partition::SearchHints(context.clone()).key(sort_key) {
        Some(Key::SearchHint(subject, hash)) => Ok((subject, hash)),
        _ => Err(unexpected_key("search hint", sort_key)),
    }
}
