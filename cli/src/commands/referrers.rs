//! `registrar referrers`: the ids of the schemas that refer to a version.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::sources::{SubjectName, VersionName};
use clap::Args;
use registrar_client::calls;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar referrers money --version 1"]))]
pub(crate) struct Referrers {
    /// Name of the subject
    subject: SubjectName,
    /// A number, or latest
    #[arg(long, default_value = "latest")]
    version: VersionName,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Referrers {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let call = calls::referenced_by(self.subject, self.version).flag("deleted", self.deleted);
        self.server.output.list(self.server.open().await?.list(call).await?)
    }
}
