//! The function that reads: fetch, list, lookup, compatibility. Its role has no right to write, and it refuses writes.

use registrar_http::{CodecOptions, RouteSet};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run(RouteSet::ReadsOnly, CodecOptions::default()).await
}
