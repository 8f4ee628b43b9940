//! The function that writes: registration, deletion, config and mode. It serves every route.

use registrar_http::{CodecOptions, RouteSet};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run(RouteSet::All, CodecOptions::default()).await
}
