//! `registrar health`: checks that the registry responds and accepts the credentials.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use clap::Args;
use registrar_client::{Transport, calls};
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
        self.server.open().await?.call(calls::subjects().with("limit", 1)).await?;
        self.server.output.show(&json!({"healthy": true}), "healthy")
    }
}
