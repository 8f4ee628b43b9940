//! `registrar search`.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::{note, plain, table};
use crate::subjects::ProjectFlags;
use crate::views::to_json;
use clap::Args;
use registrar_client::calls;
use serde_json::Value;
use std::num::NonZeroUsize;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar search field:email tag:PII --latest-only"]))]
pub(crate) struct Search {
    /// Words, or subject:, record:, field:, doc:, tag: or owner: with a value; all must match
    #[arg(required = true)]
    terms: Vec<String>,
    /// Only subjects that start with this; :.team: is a context, :*: all contexts
    #[arg(long)]
    prefix: Option<String>,
    /// Only the latest version of each subject
    #[arg(long)]
    latest_only: bool,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    /// Print at most this many
    #[arg(long, value_name = "COUNT", default_value = "100")]
    limit: NonZeroUsize,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Search {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let call = calls::search(&self.terms.join(" "))
            .with_each("subjectPrefix", self.project.resolver(&client)?.prefix(self.prefix))
            .flag("latestOnly", self.latest_only)
            .flag("deleted", self.deleted);
        let (mut found, goes_on) = client.first(call, self.limit.get()).await?;
        let json = to_json(&found)?;
        if self.server.output.is_for_person() {
            found.sort_by_cached_key(|one| one.rank(&self.terms.join(" ")));
        }
        let headings = (!found.is_empty()).then(|| ["SUBJECT", "VERSION", "ID", "TYPE", "MATCHES"].map(String::from));
        let rows: Vec<_> =
            headings.into_iter().chain(to_json(&found)?.as_array().into_iter().flatten().map(row)).collect();
        self.server.output.show(&json, &table(&rows))?;
        if goes_on {
            note("there may be more versions; raise --limit to see them");
        }
        Ok(())
    }
}

fn row(found: &Value) -> [String; 5] {
    let matches = found["matches"].as_array().map(Vec::as_slice).unwrap_or_default();
    let mut paths: Vec<_> = matches.iter().map(|one| one.get("path").unwrap_or(&one["kind"]).clone()).collect();
    let others = found["matchCount"].as_u64().unwrap_or(0).saturating_sub(matches.len() as u64);
    paths.extend((others > 0).then(|| format!(" and {others} more").into()));
    [&found["subject"], &found["version"], &found["id"], &found["schemaType"], &paths.into()].map(plain)
}
