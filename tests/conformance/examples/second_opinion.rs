//! The cases over `registrar serve` on another DynamoDB. Each answer must be that of the service in the process.
//!
//! `REGISTRAR_CASES_ENDPOINTS` names the endpoints, separated by commas, and `REGISTRAR_BIN` the program; without them
//! no case runs. `REGISTRAR_CASES` chooses cases by the beginnings of their ids. With `REGISTRAR_ACCESS_MATRIX` the access matrix runs
//! instead of the cases.

use registrar_conformance::entry::ServeTable;
use registrar_conformance::{Result, Suite, exit_code, matrix, print};
use std::path::PathBuf;
use std::process::ExitCode;

fn main() -> ExitCode {
    exit_code(run())
}

fn run() -> Result<()> {
    let (Ok(endpoints), Some(binary)) = (std::env::var(ENDPOINTS), std::env::var_os("REGISTRAR_BIN")) else {
        print("left out: no endpoints of another DynamoDB");
        return Ok(());
    };
    let serve = ServeTable::new(&PathBuf::from(binary), &endpoints);
    if std::env::var_os("REGISTRAR_ACCESS_MATRIX").is_some() {
        return matrix::check(&[&serve]).map(|report| print(&format!("proof: {report}")));
    }
    let suite = Suite::load(std::env::var("REGISTRAR_CASES").ok().as_deref())?;
    let (_, answers) = suite.reference();
    let mut outcome = suite.run(&serve, &answers);
    print(&outcome.report());
    if outcome.is_good() { Ok(()) } else { Err("not as with the embedded database".to_owned()) }
}

/// Not the variable that moves the harness's tables there: the reference stays in the process.
const ENDPOINTS: &str = "REGISTRAR_CASES_ENDPOINTS";
