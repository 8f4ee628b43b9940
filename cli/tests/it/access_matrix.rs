//! Tests the access decisions in `tests/conformance/access.json`, on `serve` and through each kind of Lambda event.

use crate::entry_points::{LAMBDA, is_chosen, serve};
use registrar_conformance::entry::{EntryPoint, Gateway};
use registrar_conformance::{exit_code, matrix, print};
use std::process::ExitCode;

#[test]
fn each_caller_gets_the_verdict_of_the_matrix() -> ExitCode {
    let serve = serve();
    let others: [&dyn EntryPoint; 4] = [&Gateway::Iam, &Gateway::UserPool, &Gateway::OwnAuthorizer, &serve];
    let all = LAMBDA.iter().map(|lambda| lambda as &dyn EntryPoint).chain(others);
    let chosen: Vec<_> = all.filter(|entry| is_chosen(*entry)).collect();
    if chosen.is_empty() {
        print("left out: REGISTRAR_ENTRY names no entry point of the access matrix");
        return ExitCode::SUCCESS;
    }
    exit_code(matrix::check(&chosen).map(|report| print(&format!("proof: {report}"))))
}
