//! `registrar versions`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::sources::SubjectName;
use clap::Args;
use registrar_client::calls;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar versions orders-value --deleted"]))]
pub(crate) struct Versions {
    /// Name of the subject
    subject: SubjectName,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Versions {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let call = calls::versions(self.subject).with("deleted", self.deleted);
        self.server.output.list(self.server.open().await?.list(call).await?)
    }
}
