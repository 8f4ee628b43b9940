//! `registrar state`: whether a version is enabled, deprecated or disabled.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::sources::{SubjectName, VersionName};
use clap::Args;
use registrar_client::calls;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar state orders-value --version 1 --set deprecated"]))]
pub(crate) struct State {
    /// Name of the subject
    subject: SubjectName,
    /// A number, or latest; a change needs it
    #[arg(long)]
    version: Option<VersionName>,
    /// Give the version this state
    #[arg(long, value_name = "STATE", ignore_case = true, value_parser = ["enabled", "deprecated", "disabled"], requires = "version")]
    set: Option<String>,
    #[command(flatten)]
    server: ServerFlags,
}

impl State {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let version = self.version.unwrap_or(VersionName::Latest);
        let call = match self.set {
            Some(state) => calls::set_state(self.subject, version, &state.to_uppercase()),
            None => calls::state(self.subject, version),
        };
        self.server.output.members(&self.server.open().await?.extension(call).await?)
    }
}
