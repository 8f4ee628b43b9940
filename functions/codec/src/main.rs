//! The function of `/x/encode`, `/x/decode` and `/x/infer`: the read function with the codecs.

use registrar_http::RouteSet;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run(RouteSet::ReadsOnly, registrar_http_codecs::ON).await
}
