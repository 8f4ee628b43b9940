//! Fuzz targets of the server, and all targets together.
//!
//! The targets of the schema languages are in `tests/fuzz/format_targets`, which compiles without the server. A broken
//! rule is a panic. `docs/internals/verification.md#fuzzing` says how to run them with libFuzzer; [`mutations`] runs them without.

mod answer;
mod bodies;
mod features;
pub mod mutations;
mod nothing;
mod router;
mod sequences;
mod spelling;
mod table;

pub use bodies::bodies;
pub use features::{content_rules, messages, pages, search};
pub use router::router;
pub use sequences::sequences;
pub use table::table;

/// A target: its name, which is also the folder of its kept inputs, and its function.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// The targets of the server.
pub const OF_THE_SERVER: [FuzzTarget; 8] = [
    ("router", router),
    ("bodies", bodies),
    ("sequences", sequences),
    ("table", table),
    ("pages", pages),
    ("messages", messages),
    ("content_rules", content_rules),
    ("search", search),
];

/// All targets.
pub fn targets() -> Vec<FuzzTarget> {
    registrar_fuzz_formats::TARGETS.into_iter().chain(OF_THE_SERVER).collect()
}

/// The separator between the parts of one input: the record separator of ASCII.
const SEPARATOR: u8 = 0x1e;

/// The parts of an input.
fn parts(data: &[u8]) -> impl Iterator<Item = &[u8]> {
    data.split(|&byte| byte == SEPARATOR)
}

/// Runs a future that waits for nothing outside of this process.
fn block_on<T>(future: impl Future<Output = T>) -> T {
    thread_local! {
        static RUNTIME: tokio::runtime::Runtime = match tokio::runtime::Builder::new_current_thread().build() {
            Ok(runtime) => runtime,
            Err(error) => panic!("{error}"),
        };
    }
    RUNTIME.with(|runtime| runtime.block_on(future))
}
