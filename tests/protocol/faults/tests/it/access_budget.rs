//! What audit and keys add to each operation of the matrix (`docs/reference/cost.md`).

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::process::ExitCode;

use registrar_faults::{Caller, Row, print, rows};
use registrar_harness::TestTable::{DynamoDb, Embedded};
use registrar_harness::{Usage, is_long_run};

/// Two items of up to 1 KB, in a transaction.
const EVENT_UNITS: f64 = 4.0;
/// The most round trips and read units that an event takes to find the owner in a small version, and in one of 700 KB.
const OWNER_READ: (usize, f64) = (1, 1.0);
const OWNER_READ_IN_CHUNKS: (usize, f64) = (3, 200.0);
/// One copy of the key and one of the epoch.
const ACCESS_UNITS: f64 = 2.0;
/// The sample has one of this many operations. A long run measures all.
const SAMPLE: usize = 12;
const PUBLIC: [&str; 3] = ["/live", "/health", "/ready"];

#[tokio::test]
async fn keys_and_audit_cost_what_the_manual_says() -> ExitCode {
    let mut rows = rows().unwrap();
    rows.retain(|row| row.is_measured() && row.caller == Caller::Anonymous);
    rows.retain(Row::is_chosen);
    let rows: Vec<_> = rows.into_iter().step_by(if is_long_run() { 1 } else { SAMPLE }).collect();
    let mut wrong = 0;
    for row in &rows {
        for (what, added, budget) in Box::pin(additions(row)).await {
            if added != budget {
                print(&format!("{}, {what}: {added:?} rounds, read and write units, not {budget:?}", row.name));
                wrong += 1;
            }
        }
    }
    print(&format!("proof: keys and audit: {} operations measured, {wrong} off their budgets", rows.len()));
    if wrong == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Round trips, read units and write units.
type Cost = (usize, f64, f64);

/// Returns for each setting its name, its cost and its budget.
async fn additions(row: &Row) -> [(&'static str, Cost, Cost); 4] {
    let (open, closed) = (Caller::Anonymous.options(), Caller::Known.options());
    let (mut bare, mut cached) = (open.clone(), closed.clone());
    bare.audit.days = 0;
    cached.auth.cache_seconds = 60;
    let of = async |kind, options| Box::pin(row.measure(kind, options)).await.usage;
    let audited = row.measure(DynamoDb, open.clone()).await;
    let unaudited = of(DynamoDb, bare).await;
    let event_count = f64::from(u32::try_from(audited.events).unwrap());
    let (most_rounds, most_reads) = owner_read(row);
    let events = (
        audited.usage.rounds.saturating_sub(unaudited.rounds).min(most_rounds * audited.events),
        (audited.usage.read_units - unaudited.read_units).clamp(0.0, most_reads * event_count),
        EVENT_UNITS * event_count,
    );
    let is_public = PUBLIC.contains(&row.ask.request().uri().path());
    // The key is read before a write or a scan, and beside any other read.
    let rounds = usize::from(!audited.reads_first || row.scans);
    let access = if is_public { Cost::default() } else { (rounds, ACCESS_UNITS, 0.0) };
    let cost = |usage: &Usage| plus(usage, Cost::default());
    [
        ("audit", cost(&audited.usage), plus(&unaudited, events)),
        ("keys", cost(&of(DynamoDb, closed.clone()).await), plus(&audited.usage, access)),
        ("cached keys", cost(&of(DynamoDb, cached).await), cost(&audited.usage)),
        ("keys over a folder", cost(&of(Embedded, closed).await), cost(&of(Embedded, open).await)),
    ]
}

/// Returns the most that an event may read to name the subject's owner. A registration has the version at hand.
fn owner_read(row: &Row) -> (usize, f64) {
    if row.operations == ["register"] {
        (0, 0.0)
    } else if row.name.contains("chunks") {
        OWNER_READ_IN_CHUNKS
    } else {
        OWNER_READ
    }
}

fn plus(usage: &Usage, (rounds, reads, writes): Cost) -> Cost {
    (usage.rounds + rounds, usage.read_units + reads, usage.write_units + writes)
}
