//! The census: it agrees with the items, unless it says that it needs a recount.

use super::{Census, Tally};
use crate::verify::Items;
use crate::verify::report::{Report, address};
use crate::{StoreError, census};

/// A census that claims to be exact is.
pub(crate) fn check_census(found: &Items, report: &mut Report) -> Result<(), StoreError> {
    let mut tally = Tally::default();
    found.iter().try_for_each(|((pk, _), item)| tally.note(pk, item))?;
    let Census { counts, needs_recount, .. } = Census::of(census::keys().filter_map(|key| found.get(&address(&key))))?;
    report.require(needs_recount || counts == tally.counts, || {
        format!("the stored counts are {counts:?}, the items give {:?}", tally.counts)
    });
    Ok(())
}
