//! `registrar get`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::lines;
use crate::sources::{SubjectName, VersionName};
use clap::Args;
use registrar_client::{Whole, calls};
use std::io::IsTerminal;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar get orders-value --version 2", "registrar get --id 7 --output json"]))]
pub(crate) struct Get {
    /// Name of the subject; with --id it chooses the context
    #[arg(required_unless_present_any = ["id", "guid"])]
    subject: Option<SubjectName>,
    /// A number, or latest
    #[arg(long, default_value = "latest", conflicts_with_all = ["id", "guid"])]
    version: VersionName,
    /// Find the schema by the id that records carry
    #[arg(long)]
    id: Option<u32>,
    /// Find the schema by its guid
    #[arg(long, conflicts_with_all = ["id", "subject"])]
    guid: Option<String>,
    /// Also find a soft-deleted version
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    server: ServerFlags,
}

impl Get {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let call = match (self.subject, self.id) {
            (subject, Some(id)) => calls::schema_by_id(id).with_each("subject", subject),
            (Some(subject), None) => calls::version(subject, self.version).with("deleted", self.deleted).read_as(),
            (None, None) => calls::schema_by_guid(self.guid.unwrap_or_default()),
        };
        let Whole { typed, json } = self.server.open().await?.schema(call).await?;
        // A file gets the exact text; a terminal must not obey it.
        if std::io::stdout().is_terminal() {
            return self.server.output.show(&json, &lines(typed.schema.lines()));
        }
        self.server.output.show(&json, typed.schema.strip_suffix('\n').unwrap_or(&typed.schema))
    }
}
