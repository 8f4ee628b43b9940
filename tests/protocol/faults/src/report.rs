//! Runs the whole matrix and prints it.

use std::fmt::Write;

use registrar_harness::TestTable;

use crate::hit::Hit;
use crate::parallel;
use crate::row::Row;
use crate::strike::{Undisturbed, strike};

/// The result of a run.
#[derive(Debug, Default)]
pub struct Matrix {
    /// A line for each operation. A cell has the number of calls that were hit, and how many went well.
    pub table: String,
    /// A text for each violation.
    pub violations: Vec<String>,
    /// Faults that were injected.
    pub faults: usize,
}

struct Job<'a> {
    row: usize,
    of: &'a Row,
    normal: &'a Undisturbed,
    hit: Hit,
    call: usize,
}

/// Hits every call of every row with every event that can happen to it; with `one_in` above 1, with only such a share of the
/// events. The share moves on with each call and each row, so that all events occur.
pub fn run(rows: &[Row], kind: TestTable, one_in: usize) -> Matrix {
    let normal = parallel::each(rows, |row| Undisturbed::of(row, kind));
    let mut matrix = Matrix {
        violations: normal.iter().filter_map(|normal| normal.as_ref().err().cloned()).collect(),
        ..Matrix::default()
    };
    let hits = Hit::all(kind);
    let mut jobs = Vec::new();
    for (row, (of, normal)) in rows.iter().zip(&normal).enumerate() {
        let Ok(normal) = normal else { continue };
        for (call, name) in normal.calls.iter().enumerate() {
            let possible = hits.iter().filter(|hit| hit.can_strike(*name) && !(of.scans && hit.cuts_a_page()));
            let striking = possible.skip((row + call) % one_in).step_by(one_in);
            jobs.extend(striking.map(|&hit| Job { row, of, normal, hit, call }));
        }
    }
    let verdicts = parallel::each(&jobs, |job| strike(job.of, job.normal, job.hit, job.call + 1));
    matrix.faults = jobs.len();
    for (job, verdict) in jobs.iter().zip(&verdicts) {
        if let Err(why) = verdict {
            let call = &job.normal.calls[job.call];
            matrix.violations.push(format!(
                "{}, {} at call {} ({call:?}) over {kind:?}: {why}",
                job.of.name,
                job.hit.name(),
                job.call + 1
            ));
        }
    }
    let went: Vec<_> = jobs.iter().zip(verdicts.iter().map(Result::is_ok)).collect();
    matrix.table = table(rows, &normal, &hits, &went);
    matrix
}

fn table(rows: &[Row], normal: &[Result<Undisturbed, String>], hits: &[Hit], went: &[(&Job<'_>, bool)]) -> String {
    let width = rows.iter().map(|row| row.name.len()).max().unwrap_or_default();
    let mut table = format!("{:<width$}", "operation (calls hit / gone well)");
    // Writing to a string does not fail.
    for hit in hits {
        let _ = write!(table, " {:>5}", hit.name());
    }
    table.push_str("  calls\n");
    for (number, (row, normal)) in rows.iter().zip(normal).enumerate() {
        let _ = write!(table, "{:<width$}", row.name);
        for hit in hits {
            let (mut well, mut all) = (0, 0);
            for (_, is_well) in went.iter().filter(|(job, _)| job.row == number && job.hit == *hit) {
                all += 1;
                well += usize::from(*is_well);
            }
            let cell = if all == 0 { "-".to_owned() } else { format!("{all}/{well}") };
            let _ = write!(table, " {cell:>0$}", hit.name().len().max(5));
        }
        let calls = normal.as_ref().map(|normal| format!("{:?}", normal.calls)).unwrap_or_default();
        let _ = writeln!(table, "  {calls}");
    }
    table
}
