//! Letting other requests run. A read that is answered at once never makes its request wait, so a request of many reads
//! would keep its thread to the end.

use registrar_store::table::ReadOutcome;
use tokio::task::coop::consume_budget;

/// The bytes of items that count as one unit of tokio's task budget. A task yields after 128 units, or 512 KB at most.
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
