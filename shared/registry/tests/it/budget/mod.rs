//! Measures the database cost of each operation on each kind of table, prints the results, and fails if an operation
//! exceeds its budget.

#![expect(clippy::unwrap_used, clippy::print_stdout, reason = "a test fails by panicking and prints its figures")]

mod at_scale;
mod content_rules;
mod drafts;
mod key_registry;
mod large_history;
mod long_history;
mod rows;
mod search;
mod states;
mod surface;

use std::process::ExitCode;

use registrar_harness::{InMemory, TestTable, Usage, instant_runtime};

/// The size of each measured schema; the budget holds for schemas of up to 1 KB.
const TEXT_BYTES: usize = 1_000;

/// The budget of a row.
#[derive(Clone, Copy)]
struct Budget {
    rounds: usize,
    read_units: f64,
    write_units: f64,
}

const fn budget(rounds: usize, read_units: f64, write_units: f64) -> Budget {
    Budget { rounds, read_units, write_units }
}

/// One measured operation.
struct Row {
    operation: String,
    budget: Budget,
    usage: Usage,
}

impl Row {
    fn is_over(&self) -> bool {
        self.usage.rounds > self.budget.rounds
            || self.usage.read_units > self.budget.read_units
            || self.usage.write_units > self.budget.write_units
    }
}

/// A registry, and the rows measured over it.
struct Bench {
    at: InMemory,
    rows: Vec<Row>,
}

impl Bench {
    async fn new(table: TestTable) -> Self {
        Self { at: table.registry(instant_runtime(1)).await, rows: Vec::new() }
    }

    /// Measures one operation.
    async fn row<T>(&mut self, operation: &str, budget: Budget, work: impl Future<Output = T>) -> T {
        self.at.meter.take();
        let done = work.await;
        self.rows.push(Row { operation: operation.to_owned(), budget, usage: self.at.meter.take() });
        done
    }
}

#[test]
fn no_operation_exceeds_its_budget() -> ExitCode {
    // Concurrent calls share one thread, so that the counts do not depend on the machine.
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let over = TestTable::ALL.map(|table| report(table, &runtime.block_on(rows::measure(table))));
    if over.contains(&true) { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

/// Prints the rows, and returns whether a row is over its budget.
fn report(table: TestTable, rows: &[Row]) -> bool {
    println!("{:<66} {:>11} {:>15} {:>13}  calls", "operation (measured / budget)", "rounds", "RRU", "WRU");
    for row in rows {
        let Row { operation, budget, usage } = row;
        println!(
            "{operation:<66} {:>5} / {:<3} {:>7} / {:<5} {:>5} / {:<5} {}{}",
            usage.rounds,
            budget.rounds,
            usage.read_units,
            budget.read_units,
            usage.write_units,
            budget.write_units,
            calls(usage),
            if row.is_over() { "  OVER BUDGET" } else { "" },
        );
    }
    let over = rows.iter().filter(|row| row.is_over()).count();
    println!("budget, {table:?}: {} rows, {over} over", rows.len());
    over > 0
}

fn calls(usage: &Usage) -> String {
    usage.calls.iter().map(|(operation, times)| format!("{times} {operation:?}")).collect::<Vec<_>>().join(", ")
}
