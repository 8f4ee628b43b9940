//! The consistency check of the stored totals of subjects, versions and schemas. They must match the table's items,
//! unless they are marked as needing a recount.

use super::{RunningCounts, TableCounts};
use crate::verify::Items;
use crate::verify::report::{Report, address};
use crate::{StoreError, counts};

/// Checks the stored counts of subjects, versions and schemas against the items, unless they are marked for a recount.
pub(crate) fn check_counts(found: &Items, report: &mut Report) -> Result<(), StoreError> {
    let mut tally = RunningCounts::default();
    found.iter().try_for_each(|((pk, _), item)| tally.note(pk, item))?;
    let TableCounts { counts, needs_recount, .. } =
        TableCounts::of(counts::keys().filter_map(|key| found.get(&address(&key))))?;
    report.require(needs_recount || counts == tally.counts, || {
        format!("the stored counts are {counts:?}, the items give {:?}", tally.counts)
    });
    Ok(())
}
