//! `registrar undelete`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::sources::SubjectName;
use clap::Args;
use registrar_api::VersionState;
use registrar_client::calls;
use std::num::NonZeroU32;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar undelete orders-value --version 2"]))]
pub(crate) struct Undelete {
    /// Name of the subject
    subject: SubjectName,
    /// Number of the soft-deleted version
    #[arg(long)]
    version: NonZeroU32,
    /// Skip the compatibility check
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Undelete {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let call = calls::undelete(self.subject, self.version).flag("force", self.force).read_as::<VersionState<'_>>();
        self.server.output.members(&self.server.open().await?.extension(call).await?)
    }
}
