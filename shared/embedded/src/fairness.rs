//! Letting other requests run. A read that is answered at once never makes its request wait, so a request of many reads
//! would keep its thread to the end.

use registrar_store::table::ReadOutcome;
use tokio::task::coop::consume_budget;

/// tokio lets a task go on for 128 units, so for at most 512 KB of items.
const UNIT_BYTES: usize = 4 << 10;

/// Counts a read against the time of its task, and yields the thread when that is used up.
pub(crate) async fn yield_if_over_budget(found: Vec<ReadOutcome>) -> Vec<ReadOutcome> {
    let bytes: usize =
        found.iter().map(|found| if let ReadOutcome::Item(item) = found { item.memory() } else { 0 }).sum();
    for _ in 0..=bytes / UNIT_BYTES {
        consume_budget().await;
    }
    found
}
