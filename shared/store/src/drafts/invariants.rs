//! The consistency check of drafts, which are proposed schemas that are not versions yet. Each listed draft must have
//! its stored schema. A stored schema that no list names is reported as left over.

use super::index::IndexGaps;
use crate::table::attributes::Attributes;
use crate::verify::Items;
use crate::verify::report::{Invariants, Report, address};
use crate::versions::row::BODY;
use crate::{DraftList, Key, StoreError};

impl Invariants<'_> {
    /// Checks that the numbers in each list of drafts rise, and that each listed draft has a content with the listed
    /// hash. It goes through all items rather than by subject, since a subject may have drafts and no head.
    pub(crate) fn check_drafts(&self, table_items: &Items, report: &mut Report) -> Result<(), StoreError> {
        // Only a strict check requires the index, because an earlier release may have written drafts without it.
        if self.is_strict {
            for subject in IndexGaps::of(table_items).subjects() {
                report.violations.push(format!("{subject}: the index of drafts disagrees with the list"));
            }
        }

        for ((pk, sk), item) in table_items {
            let Some(Key::Drafts(subject)) = Key::parse(pk, sk) else { continue };
            let list = DraftList::decode(Some(item))?;
            report.need(&Key::Drafts(subject.clone()));
            let numbers = list.entries.iter().map(|entry| entry.number).chain([list.next_number()]);
            report.require(numbers.is_sorted_by(|lower, higher| lower < higher), || {
                format!("{subject}: the numbers of the drafts do not rise up to {}", list.last)
            });

            for entry in &list.entries {
                let key = Key::Draft(subject.clone(), entry.number);
                report.need(&key);
                let Some(item) = table_items.get(&address(&key)) else { continue };
                let content = Attributes::of(item).binary(BODY).and_then(|body| self.store.content(body, entry.hash));
                match content.and_then(|content| self.store.check_hash(&content, entry.hash)) {
                    Err(StoreError::Broken(why)) => {
                        report.violations.push(format!("{subject}, draft {}: {why}", entry.number));
                    }
                    // Strict checks run in tests, without the keys that decrypt sensitive values.
                    Err(StoreError::Locked(_)) if self.is_strict => {}
                    checked => checked?,
                }
            }
        }
        Ok(())
    }
}
