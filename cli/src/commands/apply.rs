//! `registrar apply`: registers what a folder has and a registry lacks.

use super::import::Import;
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::WorkerFlags;
use crate::help::online;
use crate::output::{listed, note};
use crate::review::hints;
use clap::Args;
use registrar_client::{Error, RegistryClient};
use registrar_sources::review::SuccessiveVersions;
use registrar_transfer::{FolderApply, PlannedSubject, SchemaFolder};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar apply schemas --dry-run --url http://localhost:8081"]))]
pub(crate) struct Apply {
    /// A folder for each subject, with files such as v1.avsc, as `registrar export --folder` writes them
    folder: PathBuf,
    /// Print the plan, and write nothing
    #[arg(long)]
    dry_run: bool,
    /// Restore the folder with its ids, version numbers and modes, as `registrar import --from-folder` does
    #[arg(long)]
    keep_ids: bool,
    /// Take only these subjects and the versions that they refer to; `*` stands for any text within one context, and `:*:*` is every subject
    #[arg(long, alias = "subject", value_name = "GLOB", conflicts_with = "keep_ids")]
    only: Vec<String>,
    #[command(flatten)]
    workers: WorkerFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Apply {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        if self.keep_ids {
            return Box::pin(Import::of_folder(self.folder, self.dry_run, self.workers, self.server).run()).await;
        }
        let folder = SchemaFolder::read(&self.folder, registrar_sources::read_alone, &self.only)?;
        let api = self.workers.open(&self.server.destination()?).await?;
        let application = FolderApply::new(&api, &folder);
        let plan = application.plan().await?;
        let refused = FolderApply::refusals(&plan);
        let older = application.older().await?;
        let summary = listed(&older, &format!("changes: {}, refused: {refused}", plan.len() - refused));
        self.server
            .output
            .print(&json!({ "plan": plan, "refused": refused, "older": older }), &listed(&plan, &summary))?;
        let refusal = || Exit::Finding.because("nothing is written");
        if !FolderApply::can_review(&plan) {
            return Err(refusal());
        }

        if let Some(context) = api.client().url_context()
            && let Some(other) =
                application.scopes().iter().find(|scope| !scope.context().is_default() && *scope.context() != context)
        {
            note(&format!(
                "{other} keeps its own context, so it does not reach {} of the URL; to promote schemas, use `registrar push --env`",
                context.as_str()
            ));
        }
        let mut warnings = Box::pin(application.review(async |client, subject| {
            let what = format!("whether {} loses data", subject.name);
            hints::or_noted(&what, find_warnings(client, subject).await)
        }))
        .await?;
        warnings.sort();
        for line in warnings.iter().flatten() {
            note(line);
        }

        if refused > 0 {
            return Err(refusal());
        }
        if self.dry_run { Ok(()) } else { Ok(application.write(&plan).await?) }
    }
}

/// Returns a line for each loss and hazard of the new versions of a subject.
async fn find_warnings(client: &RegistryClient, subject: PlannedSubject<'_>) -> Result<Vec<String>, Error> {
    let mut versions = SuccessiveVersions::read(client, &subject.name, subject.config).await?;
    let mut lines = Vec::new();
    for version in subject.versions {
        let warnings = versions.add_request(&version.body, version.referenced).await?;
        for line in hints::warning_lines(&warnings) {
            lines.push(format!("{} v{}: {line}", subject.name, version.number));
        }
    }
    lines.extend(versions.encryption_note().map(|line| format!("{}: {line}", subject.name)));
    Ok(lines)
}
