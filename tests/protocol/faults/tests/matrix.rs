//! Runs the matrix and prints it.
//!
//! `REGISTRAR_FAULTS=TEXT,…` runs only the operations whose names contain one of these texts.

use std::process::ExitCode;

use registrar_faults::{gaps, print, rows, run};
use registrar_harness::TestTable;

fn main() -> ExitCode {
    let mut rows = match rows() {
        Ok(rows) => rows,
        Err(error) => {
            print(&error);
            return ExitCode::FAILURE;
        }
    };
    let only = std::env::var("REGISTRAR_FAULTS").ok();
    let mut violations = if only.is_none() { gaps(&rows) } else { Vec::new() };
    rows.retain(|row| only.as_ref().is_none_or(|texts| texts.split(',').any(|text| row.name.contains(text))));
    let mut is_tried = true;
    for kind in TestTable::ALL {
        let matrix = run(&rows, kind);
        print(&matrix.table);
        let (faults, operations, wrong) = (matrix.faults, rows.len(), matrix.violations.len());
        print(&format!("proof: {kind:?}: {faults} faults injected over {operations} operations, {wrong} violations"));
        is_tried &= faults > 0;
        violations.extend(matrix.violations);
    }
    for violation in &violations {
        print(violation);
    }
    if violations.is_empty() && is_tried { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
