//! Prints the list of all calls with the cases that show them. It must have the calls and parameters of the specification and of
//! the routes.

use registrar_conformance::endpoints::{ours, read, report};
use registrar_conformance::{Result, Suite, exit_code, print};
use std::path::Path;
use std::process::ExitCode;

#[test]
fn each_route_and_parameter_has_a_case() -> ExitCode {
    exit_code(run())
}

fn run() -> Result<()> {
    let suite = Suite::load(None)?;
    let list = read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../spec/endpoints.tsv"))?;
    let endpoints = ours()?;
    let (table, problems) =
        report(&endpoints, &list, &registrar_http::document(serde_json::Map::new())?, suite.cases());
    print(table.trim_end());
    print(&format!("{} calls, {} problems", endpoints.len(), problems.len()));
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}
