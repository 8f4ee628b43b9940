//! `registrar summary`: shows the versions of a subject, their states, and its settings and owners.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::subjects::{ProjectFlags, SubjectArgument};
use clap::Args;
use registrar_client::calls;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar summary orders-value"]))]
pub(crate) struct Summary {
    /// Name of the subject
    subject: SubjectArgument,
    /// Also find a subject that has only soft-deleted versions
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Summary {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let subject = self.project.resolver(&client)?.subject(&self.subject).await?;
        let call = calls::summary(&subject).flag("deleted", self.deleted);
        self.server.output.members(&subject.or_suggest(&client, client.extension(call).await).await?)
    }
}
