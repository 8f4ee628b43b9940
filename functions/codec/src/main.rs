//! The Lambda function that serves `/x/encode`, `/x/decode` and `/x/infer`. It is the read-only function with the
//! message codecs added.

use registrar_http::RouteSet;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run(RouteSet::ReadsOnly, registrar_http_codecs::ON).await
}
