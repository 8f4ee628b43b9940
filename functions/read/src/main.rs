//! The Lambda function that serves the reading routes of the API: fetches, lists, lookups and compatibility checks. Its
//! IAM role has no permission to write, and it refuses writes.

use registrar_http::{CodecOptions, RouteSet};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run(RouteSet::ReadsOnly, CodecOptions::default()).await
}
