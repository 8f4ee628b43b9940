//! Makes a request yield its thread after it has read much data. Reads of the embedded table complete without waiting,
//! so a request with many reads would otherwise hold up other requests until its end.

use registrar_store::table::ReadOutcome;
use tokio::task::coop::consume_budget;

/// How many bytes of read items count as one unit of tokio's task budget. A task yields its thread after 128 units, so
/// at the latest after the read that takes it past 512 KB.
const UNIT_BYTES: usize = 4 << 10;

/// Charges the items that a read has `found` to the current task's tokio budget, and returns them. It yields the thread
/// to other tasks when that budget is used up.
pub(crate) async fn yield_if_over_budget(found: Vec<ReadOutcome>) -> Vec<ReadOutcome> {
    let bytes: usize =
        found.iter().map(|found| if let ReadOutcome::Item(item) = found { item.memory() } else { 0 }).sum();
    for _ in 0..=bytes / UNIT_BYTES {
        consume_budget().await;
    }
    found
}
