//! `registrar apply`: registers what a folder has and a registry lacks.

use super::import::Import;
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::WorkerFlags;
use crate::help::online;
use crate::output::{listed, note};
use crate::review::hints;
use crate::subjects::reach;
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::{Error, RegistryClient, Reporter};
use registrar_explain::REGISTRY_FLAGS;
use registrar_sources::review::{AddedVersions, SuccessiveVersions};
use registrar_transfer::{FolderApply, PlannedSubject, SchemaFolder};
use serde_json::{Value, json};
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
        let application = FolderApply::new(&api, &folder, Terminal::Normal.given_flags(&REGISTRY_FLAGS));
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
        let mut reviews = Box::pin(application.review(async |client, subject| {
            let what = format!("whether {} loses data", subject.name);
            hints::or_noted(&what, review_subject(client, subject).await)
        }))
        .await?;
        reviews.sort_by(|left, right| left.subject.cmp(&right.subject));
        for line in reviews.iter().flat_map(|review| &review.warnings) {
            note(line);
        }

        if refused > 0 {
            return Err(refusal());
        }
        if self.dry_run {
            reviews.iter().for_each(SubjectReview::note_planned_encryption);
            return Ok(());
        }

        // After a failure too, the versions that are written stay.
        let written = application.write(&plan).await;
        for review in &reviews {
            review.report_stored_encryption(&application.registered(&review.subject));
        }
        written?;

        for (scope, config) in application.planned_configs(&plan) {
            reach::note_missed_by_applied(api.client(), scope, config).await;
        }
        Ok(())
    }
}

/// The new versions of one subject.
#[derive(Default)]
struct SubjectReview {
    subject: String,
    /// A line for each loss and hazard.
    warnings: Vec<String>,
    versions: AddedVersions,
}

impl SubjectReview {
    fn note_planned_encryption(&self) {
        let subject = &self.subject;
        if let Some(line) = hints::or_noted(&format!("what {subject} will encrypt"), self.versions.encryption_note()) {
            note(&format!("{subject}: {line}"));
        }
    }

    fn report_stored_encryption(&self, stored: &[Value]) {
        let subject = &self.subject;
        let change = hints::or_noted(&format!("what {subject} encrypts"), self.versions.stored_encryption(stored));
        if let Some(line) = change.warning {
            note(&format!("{subject}: warning: {line}"));
        }
        if let Some(line) = change.note {
            note(&format!("{subject}: {line}"));
        }
    }
}

async fn review_subject(client: &RegistryClient, subject: PlannedSubject<'_>) -> Result<SubjectReview, Error> {
    let mut versions = SuccessiveVersions::read(client, &subject.name, subject.config).await?;
    let mut lines = Vec::new();
    for version in subject.versions {
        let warnings = versions.add_request(&version.body, version.referenced).await?;
        for line in hints::warning_lines(&warnings) {
            lines.push(format!("{} v{}: {line}", subject.name, version.number));
        }
    }
    let versions = versions.finish();
    Ok(SubjectReview { subject: subject.name, warnings: lines, versions })
}
