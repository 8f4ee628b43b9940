//! The index of the subjects that have drafts, which are proposed schemas that are not versions yet. Each change of a
//! subject's drafts updates the index in the same transaction.
//!
//! Releases before 0.4.0 do not update the index. So a reader verifies each entry, and the table's metadata item says
//! whether the index has been built.

use super::items::DRAFTS_REVISION;
use super::key::DRAFT_INDEX_PK;
use crate::table::attributes::{Attributes, text};
use crate::table::{Change, Condition, Edit, Item, Range, TransactionOutcome, Value, Write};
use crate::verify::report::Address;
use crate::{DraftList, Items, Key, Store, StoreError, layout};
use registrar_model::Subject;
use std::collections::BTreeSet;

/// The flag, in the table's metadata item, which says that the index of subjects with drafts has been built.
pub(crate) const BUILT: (&str, Value<'static>) = ("dx", Value::Flag(true));
const SUBJECT: &str = "sj";

/// Returns the write that puts a subject into the index of subjects with drafts, or removes it if `list` is empty.
pub(super) fn entry_for(subject: &Subject, list: &DraftList) -> Change {
    if list.entries.is_empty() { Change::Delete } else { Change::Put(vec![(SUBJECT, text(subject.to_string()))]) }
}

fn indexed_subject(entry: &Item) -> Result<Subject, StoreError> {
    Attributes::of(entry).text(SUBJECT).map(Subject::parse)
}

/// Finds, in a scan of the table, the subjects that have drafts but are not in the index of drafts, and the reverse.
#[derive(Default)]
pub(crate) struct IndexGaps {
    indexed: BTreeSet<Subject>,
    drafted: BTreeSet<Subject>,
}

impl IndexGaps {
    pub(crate) fn of(items: &Items) -> Self {
        let mut gaps = Self::default();
        for (at, item) in items {
            gaps.note(at, item);
        }
        gaps
    }

    /// Records a scanned index entry or list of drafts. A damaged list counts as empty, and a damaged entry as missing.
    fn note(&mut self, at: &Address, item: &Item) {
        match Key::parse(&at.0, &at.1) {
            Some(Key::Drafted(_)) => self.indexed.extend(indexed_subject(item)),
            Some(Key::Drafts(subject)) if DraftList::decode(Some(item)).is_ok_and(|list| !list.entries.is_empty()) => {
                self.drafted.insert(subject);
            }
            _ => {}
        }
    }

    /// Returns the subjects that have drafts but are not in the index of drafts, or are in it but have no drafts.
    pub(crate) fn subjects(&self) -> impl Iterator<Item = &Subject> {
        self.indexed.symmetric_difference(&self.drafted)
    }
}

impl Store {
    /// Reads up to `count` subjects that follow `after` in the index of subjects with drafts, sorted by qualified name.
    /// An entry may be stale. A shorter result means that the index has ended.
    pub async fn drafted_subjects(&self, after: Option<&Subject>, count: usize) -> Result<Vec<Subject>, StoreError> {
        let after = after.map(|subject| Key::drafted(subject).sk());
        let range = Range { after, limit: Some(count), ..Range::all(DRAFT_INDEX_PK.to_owned(), "") };
        self.query(range).await?.iter().map(indexed_subject).collect()
    }

    /// Whether the index of subjects with drafts has been built, and so covers drafts that older releases wrote without
    /// indexing them. It is true for a table that is not initialized yet, since that has no drafts.
    pub async fn has_draft_index(&self) -> Result<bool, StoreError> {
        self.get(&Key::Layout).await?.map_or(Ok(true), |item| Attributes::of(&item).flag(BUILT.0))
    }

    /// Scans the table and corrects the index of subjects with drafts, then marks it as built. Other processes may
    /// write meanwhile.
    pub async fn index_drafts(&self) -> Result<(), StoreError> {
        let mut gaps = IndexGaps::default();
        self.scan_each(|address, item| {
            gaps.note(&(address.pk, address.sk), &item);
            Ok(())
        })
        .await?;
        for subject in gaps.subjects() {
            self.for_step().index_drafts_of(subject).await?;
        }
        let built = Change::Update(vec![Edit::Set(BUILT.0, BUILT.1)]);
        self.for_step().update(Key::Layout, built, Some(layout::is_known())).await?;
        Ok(())
    }

    async fn index_drafts_of(&self, subject: &Subject) -> Result<(), StoreError> {
        let mut budget = self.retry_budget();
        loop {
            let list = self.drafts(subject).await?;
            let unchanged = vec![Condition::Counts(DRAFTS_REVISION, list.revision)];
            let writes = vec![
                Write { address: Key::Drafts(subject.clone()).address(), change: Change::Check, conditions: unchanged },
                Write {
                    address: Key::drafted(subject).address(),
                    change: entry_for(subject, &list),
                    conditions: Vec::new(),
                },
            ];
            if self.send_writes(writes).await? == TransactionOutcome::Committed {
                return Ok(());
            }
            budget.conflict("index the drafts").await?;
        }
    }
}
