//! `registrar health`: checks that the registry responds, accepts the credentials, and has room for writes.

use crate::client::ServerFlags;
use crate::doctor_checks::write_problem;
use crate::failure::Failure;
use crate::help::online;
use clap::Args;
use registrar_client::{ErrorKind, Transport, calls};
use serde_json::json;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar health --url http://localhost:8081"]))]
pub(crate) struct Health {
    #[command(flatten)]
    server: ServerFlags,
}

impl Health {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        // Every registry has this call, and it needs the storage and the credentials.
        let client = self.server.open().await?;
        let list = calls::subjects().with("limit", 1);
        let response = client.respond(&list).await?;
        client.read(&list, &response)?;

        // Each response of a registrar has a request id. A server without one is not asked for a route that it lacks.
        if response.headers().contains_key("x-request-id")
            && let Some(problem) = write_problem(&client.respond(&calls::ready()).await?)
        {
            return Err(ErrorKind::Unavailable.because(problem));
        }
        self.server.output.show(&json!({"healthy": true}), "healthy")
    }
}
