//! Selects the entry points that a test run uses, such as `serve` or Lambda events, by `REGISTRAR_ENTRY` and
//! `REGISTRAR_BIN`.

use registrar_conformance::entry::{EntryPoint, EventSource, Lambda, Serve};
use registrar_harness::is_long_run;
use std::path::PathBuf;

/// The service in the process, a function over a DynamoDB imitation, and the program over a folder.
const SAMPLE: [&str; 3] = ["service", "lambda_rest_api", "serve"];

pub(crate) const LAMBDA: [Lambda; 3] =
    [Lambda(EventSource::RestApi), Lambda(EventSource::FunctionUrl), Lambda(EventSource::LoadBalancer)];

/// Without `REGISTRAR_ENTRY`, a long run has every entry point, and any other run has those of the sample.
pub(crate) fn is_chosen(entry: &dyn EntryPoint) -> bool {
    match std::env::var("REGISTRAR_ENTRY") {
        Ok(chosen) if !chosen.is_empty() => chosen.split(',').any(|key| key == entry.key()),
        _ => is_long_run() || SAMPLE.contains(&entry.key()),
    }
}

/// Whether this run takes only a sample, because it is not long and chooses no entry points.
pub(crate) fn is_sample() -> bool {
    !is_long_run() && std::env::var_os("REGISTRAR_ENTRY").is_none()
}

/// The program that cargo has built for this test, or the one that the environment names.
pub(crate) fn serve() -> Serve {
    let binary = std::env::var_os("REGISTRAR_BIN").unwrap_or_else(|| env!("CARGO_BIN_EXE_registrar").into());
    Serve::new(&PathBuf::from(binary))
}
