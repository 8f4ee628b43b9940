//! `registrar contexts`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use clap::Args;
use registrar_client::calls;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar contexts --url http://localhost:8081"]))]
pub(crate) struct Contexts {
    #[command(flatten)]
    server: ServerFlags,
}

impl Contexts {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        self.server.output.list(self.server.open().await?.list(calls::contexts()).await?)
    }
}
