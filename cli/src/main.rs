//! The program `registrar`. Its commands are in this package's library.

use std::process::ExitCode;

/// The program's allocator. That of the C library is slower, and keeps freed memory for each thread, so memory would
/// grow with the number of processors.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    registrar_http::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar::main()
}
