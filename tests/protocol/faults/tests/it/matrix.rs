//! Runs the matrix and prints it.
//!
//! `REGISTRAR_FAULTS=TEXT,…` runs only the operations whose names contain one of these texts.
//! `REGISTRAR_FAULTS_TABLE=Embedded` or `DynamoDb` runs them over one kind of table.
//! The sample hits each call of the embedded table with a share of the faults, unless operations are chosen.

use std::process::ExitCode;

use registrar_faults::{Row, gaps, print, rows, run};
use registrar_harness::{TestTable, is_long_run};

/// The sample has one of this many faults.
const SAMPLE: usize = 12;

#[test]
fn no_fault_of_a_call_breaks_an_invariant() -> ExitCode {
    let mut rows = match rows() {
        Ok(rows) => rows,
        Err(error) => {
            print(&error);
            return ExitCode::FAILURE;
        }
    };
    let mut violations = gaps(&rows);
    rows.retain(Row::is_chosen);
    let is_sample = !is_long_run() && std::env::var_os("REGISTRAR_FAULTS").is_none();
    let table = std::env::var("REGISTRAR_FAULTS_TABLE").ok().or_else(|| is_sample.then(|| "Embedded".to_owned()));
    let mut injected = Vec::new();
    for kind in TestTable::ALL.into_iter().filter(|kind| table.as_ref().is_none_or(|name| *name == format!("{kind:?}")))
    {
        let matrix = run(&rows, kind, if is_sample { SAMPLE } else { 1 });
        print(&matrix.table);
        let (faults, operations, wrong) = (matrix.faults, rows.len(), matrix.violations.len());
        print(&format!("proof: {kind:?}: {faults} faults injected over {operations} operations, {wrong} violations"));
        injected.push(faults);
        violations.extend(matrix.violations);
    }
    for violation in &violations {
        print(violation);
    }
    let is_tried = injected.iter().min().is_some_and(|&faults| faults > 0);
    if violations.is_empty() && is_tried { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
