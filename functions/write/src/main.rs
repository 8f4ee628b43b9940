//! The Lambda function that serves the writes of the API: registrations, deletes, and changes of configurations and
//! modes. It serves all other routes too.

use registrar_http::{CodecOptions, RouteSet};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run(RouteSet::All, CodecOptions::default()).await
}
