//! `registrar versions`: lists the versions of a subject.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::subjects::{ProjectFlags, SubjectArgument};
use clap::Args;
use registrar_client::{Transport, calls};
use serde_json::json;

/// How many of a subject's newest versions a terminal shows with their id, state and time. Each takes a request, so
/// older versions are listed by their numbers alone.
const DESCRIBED: usize = 30;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar versions orders-value --deleted"]))]
pub(crate) struct Versions {
    /// Name of the subject
    subject: SubjectArgument,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Versions {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let subject = self.project.resolver(&client)?.subject(&self.subject).await?;
        let call = calls::versions(&subject).with("deleted", self.deleted);
        let output = self.server.output;
        let numbers = subject.or_suggest(&client, client.list(call).await).await?;
        if !output.is_for_person() {
            return output.list(numbers);
        }
        let (older, newer) = numbers.split_at(numbers.len().saturating_sub(DESCRIBED));
        let mut rows: Vec<_> = older.iter().map(|number| json!({"version": number})).collect();
        for number in newer {
            let found = client.call(calls::version(&subject, number).flag("deleted", true).whole()).await?.json;
            let state = found["state"].as_str().unwrap_or(if found["deleted"] == true { "DELETED" } else { "ENABLED" });
            rows.push(json!({"version": number, "id": found["id"], "state": state, "ts": found["ts"]}));
        }
        output.rows(&rows, [("VERSION", "version"), ("ID", "id"), ("STATE", "state"), ("CHANGED", "ts")])
    }
}
