//! `registrar versions`: lists the versions of a subject.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::note;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use registrar_client::{RegistryClient, Transport, calls};
use serde_json::{Value, json};

/// How many of a subject's newest versions a terminal shows with their id, state and time. Each takes a request, so
/// older versions are listed by their numbers alone.
const DESCRIBED: usize = 30;
const SIDE_BY_SIDE: usize = 8;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar versions orders-value --deleted", "registrar versions orders-value --details"]))]
pub(crate) struct Versions {
    /// Name of the subject
    subject: SubjectArgument,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    /// Print a table with the id, state, date and author of every version
    #[arg(long)]
    details: bool,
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
        if !self.details && !output.is_for_person() {
            return output.list(numbers);
        }

        let undescribed = if self.details { 0 } else { numbers.len().saturating_sub(DESCRIBED) };
        let (older, newer) = numbers.split_at(undescribed);
        let mut rows: Vec<_> = older.iter().map(|number| json!({"version": number})).collect();
        // Reading a version for this table is no use of its schema.
        let client = client.uncounted();
        let described = stream::iter(newer).map(|number| describe(&client, &subject, *number));
        rows.extend(described.buffered(SIDE_BY_SIDE).try_collect::<Vec<_>>().await?);
        let columns = [
            ("VERSION", "version"),
            ("ID", "id"),
            ("STATE", "state"),
            ("CHANGED", "ts"),
            ("AUTHOR", "createdBy"),
            ("NOTE", "note"),
        ];
        output.rows(&rows, columns)?;
        if !older.is_empty() {
            note(&format!("only the newest {DESCRIBED} versions are described; --details describes all"));
        }
        Ok(())
    }
}

/// Reads the row of the table for one version.
async fn describe(client: &RegistryClient, subject: &SubjectName, number: u32) -> Result<Value, Failure> {
    let found =
        client.call(calls::version(subject, number).flag("deleted", true).flag("createdBy", true).whole()).await?.json;
    let state = if found["deleted"] == true { "DELETED" } else { found["state"].as_str().unwrap_or("ENABLED") };
    Ok(json!({
        "version": number, "id": found["id"], "state": state, "ts": found["ts"], "createdBy": found["createdBy"],
        "note": found["stateNote"],
    }))
}
