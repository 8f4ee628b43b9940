//! `registrar pull`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::{lines, table};
use crate::sources::{SubjectName, VersionName, parse_version};
use clap::Args;
use registrar_sources::pull;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar pull orders-value payments-value@3 --to schemas"]))]
pub(crate) struct Pull {
    /// The subjects, each at its latest version unless another is named
    #[arg(required = true, value_name = "SUBJECT[@VERSION]", value_parser = parse_version)]
    subjects: Vec<(SubjectName, VersionName)>,
    /// The folder to write to
    #[arg(long, value_name = "DIR", default_value = ".")]
    to: PathBuf,
    /// Overwrite schema files whose content differs
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Pull {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let mut pull = pull::Pull::new(&client);
        for (subject, version) in &self.subjects {
            pull.add(&subject.to_string(), &version.to_string()).await?;
        }
        let files = pull.write(&self.to, self.replace)?;
        let rows: Vec<_> = files.iter().map(|one| [lines([&one.file]), lines([&one.source])]).collect();
        self.server.output.show(&json!(files), &table(&rows))
    }
}
