//! `registrar search`: finds schema versions by names, documentation, tags and owners.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::{note, plain, table};
use crate::subjects::{ProjectFlags, joined_terms, rights};
use crate::views::to_json;
use clap::Args;
use registrar_access::Action;
use registrar_api::FoundVersion;
use registrar_browse::{ListPart, SchemaSearch};
use registrar_client::RegistryClient;
use serde_json::json;
use std::num::NonZeroUsize;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar search field:email tag:PII --latest-only", "registrar search field:email -tag:PII"]))]
pub(crate) struct Search {
    /// Words, or subject:, record:, field:, doc:, tag: or owner: with a value; all must match; a minus negates one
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
    /// Leave out the subjects of Kafka Streams' changelog and repartition topics
    #[arg(long)]
    hide_internal: bool,
    /// Print at most this many: subjects on a terminal, and otherwise versions
    #[arg(long, value_name = "COUNT", default_value = "100")]
    limit: NonZeroUsize,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Search {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let terms = joined_terms(&self.terms)?;
        let client = self.server.open().await?;
        let prefix = self.project.resolver(&client)?.prefix(self.prefix.clone());
        let search = SchemaSearch {
            terms: &terms,
            prefix: prefix.as_deref(),
            with_older: !self.latest_only,
            with_deleted: self.deleted,
            hides_internal: self.hide_internal,
        };

        if self.server.output.is_for_person() {
            self.print_subjects(&client, search).await?;
        } else {
            self.print_versions(&client, search).await?;
        }
        if terms.to_lowercase().split_whitespace().any(|term| term.trim_start_matches('-').starts_with("tag:")) {
            note("a tag counts only in the subject that defines it; `subjects --where` also covers imported types");
        }
        rights::note_if_limited(&client, Action::ReadSubject).await;
        Ok(())
    }

    /// Prints each matching subject once, with the ranges of its matching versions.
    async fn print_subjects(&self, client: &RegistryClient, search: SchemaSearch<'_>) -> Result<(), Failure> {
        let limit = self.limit.get();
        let ListPart { mut items, next } = match search.subjects(client, None, |subjects, _| subjects > limit).await {
            Ok(found) => found,
            // A server without the search gets the error and exit status of a missing feature.
            Err(failure) => return client.extension(search.call()).await.and(Err(failure)),
        };
        let found_count = items.len();
        items.sort_by_cached_key(|found| (!found.defines(search.terms), found.newest.rank(search.terms)));
        items.truncate(limit);

        let rows = items.iter().map(|found| row(&found.newest, found.versions.to_string()));
        let has_range = items.iter().any(|found| found.versions.first() != found.versions.last());
        let heading = if has_range { "VERSIONS" } else { "VERSION" };
        self.server.output.show(&json!([]), &with_headings(heading, rows.collect()))?;
        if found_count > limit {
            let at_least = if next.is_some() { "at least " } else { "" };
            note(&format!("these are {limit} of {at_least}{found_count} subjects; raise --limit to see the others"));
        }
        Ok(())
    }

    /// Prints each matching version, in the registry's order.
    async fn print_versions(&self, client: &RegistryClient, search: SchemaSearch<'_>) -> Result<(), Failure> {
        let limit = self.limit.get();
        let (mut found, mut goes_on) =
            client.first(search.call(), if self.hide_internal { usize::MAX } else { limit }).await?;
        found.retain(|one| search.shows(one));
        goes_on |= found.len() > limit;
        found.truncate(limit);

        let rows = found.iter().map(|one| row(one, one.version.to_string()));
        self.server.output.show(&to_json(&found)?, &with_headings("VERSION", rows.collect()))?;
        if goes_on {
            note("there may be more versions; raise --limit to see them");
        }
        Ok(())
    }
}

/// Returns the table of the results, or nothing if there are none. `versions` is the heading of the second column.
fn with_headings(versions: &str, mut rows: Vec<[String; 6]>) -> String {
    if !rows.is_empty() {
        rows.insert(0, ["SUBJECT", versions, "ID", "TYPE", "MATCHES", "OWNER"].map(String::from));
    }
    table(&rows)
}

fn row(found: &FoundVersion<'_>, versions: String) -> [String; 6] {
    let mut paths: Vec<_> = found.matches.iter().map(|one| json!(one.path)).collect();
    let others = found.match_count.saturating_sub(found.matches.len());
    paths.extend((others > 0).then(|| format!(" and {others} more").into()));
    [
        json!(found.subject),
        versions.into(),
        found.id.into(),
        json!(found.schema_type),
        paths.into(),
        json!(found.owners),
    ]
    .each_ref()
    .map(plain)
}
