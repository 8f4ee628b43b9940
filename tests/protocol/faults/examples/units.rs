//! Round trips, units and bytes of each operation of the matrix, with keys and audit. One line of JSON each.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_faults::{Caller, Measured, print, rows};
use registrar_harness::TestTable;
use serde_json::json;

#[tokio::main(flavor = "current_thread")]
async fn main() {
    for row in rows().unwrap().iter().filter(|row| row.is_measured()) {
        let Measured { usage, bytes, .. } = Box::pin(row.measure(TestTable::DynamoDb, Caller::Known.options())).await;
        let warm = if usage.write_units == 0.0 { Box::pin(row.measure_warm()).await } else { usage.clone() };
        let line = json!({
            "name": row.name, "operations": row.operations, "rounds": usage.rounds, "reads": usage.read_units,
            "writes": usage.write_units, "bytes": bytes, "warm": {"rounds": warm.rounds, "reads": warm.read_units},
        });
        print(&line.to_string());
    }
}
