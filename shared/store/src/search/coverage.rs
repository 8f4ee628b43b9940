//! Records whether the search index covers every version. A search uses the index only then, and otherwise reads every
//! subject.
//!
//! The flag is in the table's metadata item. A writer that leaves a version out of the index clears the flag first.

use super::hints::GapFinder;
use crate::protocol::key::Key;
use crate::table::attributes::{Attributes, number, text};
use crate::table::{Change, Condition, Edit, Item, Value};
use crate::{HintMaker, ProtocolStep, Store, StoreError, layout};

/// The attribute of the table's metadata item that says whether the search index covers every version. It is
/// `complete`, `incomplete`, or the random number of a repair that has begun.
const COVERAGE: &str = "hc";
const COMPLETE: &str = "complete";
const INCOMPLETE: &str = "incomplete";
/// The flag by which release 0.1.0 marks a table that has had a search index and counts from its start. Without it,
/// processes of that release say that their counts need a recount.
const BEGUN_EMPTY: &str = "cs";

pub(crate) fn complete() -> (&'static str, Value<'static>) {
    (COVERAGE, text(COMPLETE))
}

fn is_complete(layout: &Item) -> Result<bool, StoreError> {
    layout.get(COVERAGE).map_or_else(|| Attributes::of(layout).flag(BEGUN_EMPTY), |said| Ok(said == text(COMPLETE)))
}

impl Store {
    /// Whether the table is marked as having a search hint (the indexed tokens of a schema) for every version. It is
    /// true for a table that is not initialized yet, since that has no versions.
    pub async fn has_all_hints(&self) -> Result<bool, StoreError> {
        self.get(&Key::Layout).await?.as_ref().map_or(Ok(true), is_complete)
    }

    /// Marks the search index as incomplete, because a version is stored without an entry in it. Searches then read
    /// every subject. Nothing is written if the mark is already there.
    pub async fn note_missing_hint(&self) -> Result<(), StoreError> {
        if self.enabled(ProtocolStep::SearchHint)
            && self.get(&Key::Layout).await?.is_some_and(|item| item.get(COVERAGE) != Some(text(INCOMPLETE)))
        {
            self.set_coverage(text(INCOMPLETE), layout::is_known()).await?;
        }
        Ok(())
    }

    /// Completes the search index: writes the missing hints (the indexed tokens of a schema), removes the stale ones,
    /// and returns how many it has changed. Other processes may write meanwhile. If one of them leaves out a hint, the
    /// index still counts as incomplete afterwards.
    pub async fn complete_hints(&self, hint_of: HintMaker) -> Result<usize, StoreError> {
        let repair = number(self.runtime().entropy.next());
        self.for_step().set_coverage(repair.clone(), layout::is_known()).await?;
        let mut finder = GapFinder::default();
        self.scan_each(|address, _| {
            finder.note(&(address.pk, address.sk));
            Ok(())
        })
        .await?;
        let changed = self.reindex_each(finder.subjects_with_gaps(), hint_of).await?;
        self.for_step().set_coverage(text(COMPLETE), Condition::Is(COVERAGE, repair)).await?;
        Ok(changed)
    }

    async fn set_coverage(&self, coverage: Value<'static>, test: Condition) -> Result<(), StoreError> {
        let change = Change::Update(vec![Edit::Set(COVERAGE, coverage), Edit::Remove(BEGUN_EMPTY)]);
        self.update(Key::Layout, change, Some(test)).await?;
        Ok(())
    }
}
