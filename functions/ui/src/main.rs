//! The Lambda function that serves the web UI at `/ui`, and no route of the API.

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), lambda_runtime::Error> {
    registrar_lambda::set_commit(option_env!("REGISTRAR_COMMIT"));
    registrar_lambda::run_pages(registrar_pages::PAGES).await
}
