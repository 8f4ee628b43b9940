//! `registrar apply`: registers the versions of an exported folder that a registry lacks.

use super::import::Import;
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::WorkerFlags;
use crate::help::online;
use crate::output::{listed, note};
use crate::review::hints;
use crate::subjects::{encryption, reach};
use crate::terminal::Terminal;
use clap::Args;
use registrar_client::{RegistryClient, Reporter};
use registrar_explain::REGISTRY_FLAGS;
use registrar_model::{ContextName, Subject};
use registrar_schema_files::review::{AddedVersions, SuccessiveVersions};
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
    /// Runs `registrar apply`. It prints the versions and settings of the folder that the registry lacks, and warns of
    /// new versions that lose data. It then writes them, unless this is a dry run or any of them is refused. With
    /// `--keep-ids`, it runs an import of the folder instead.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        if self.keep_ids {
            return Box::pin(Import::of_folder(self.folder, self.dry_run, self.workers, self.server).run()).await;
        }

        let folder = SchemaFolder::read(&self.folder, registrar_schema_files::read_alone, &self.only)?;
        let api = self.workers.open(&self.server.destination()?).await?;
        let application = FolderApply::new(&api, &folder, Terminal::Normal.given_flags(&REGISTRY_FLAGS));

        let plan = application.plan().await?;
        let refused_count = FolderApply::refusals(&plan);
        let reverted_subjects = application.older().await?;
        let summary =
            listed(&reverted_subjects, &format!("changes: {}, refused: {refused_count}", plan.len() - refused_count));
        let json = json!({ "plan": plan, "refused": refused_count, "older": reverted_subjects });
        self.server.output.print(&json, &listed(&plan, &summary))?;

        let nothing_written = || Exit::Finding.because("nothing is written");
        if !FolderApply::can_review(&plan) {
            return Err(nothing_written());
        }

        if let Some(url_context) = api.client().url_context() {
            note_scope_outside_url_context(&application.scopes(), &url_context);
        }
        let mut reviews = Box::pin(application.review(async |client, subject| {
            let question = format!("whether {} loses data", subject.name);
            hints::or_noted(&question, review_subject(client, subject).await)
        }))
        .await?;
        reviews.sort_by(|left, right| left.subject.cmp(&right.subject));
        for line in reviews.iter().flat_map(|review| &review.warnings) {
            note(line);
        }
        for review in &reviews {
            review.versions.report_unapplied_rules(&Terminal::Normal);
        }

        if refused_count > 0 {
            return Err(nothing_written());
        }
        let config_changes = application.take_config_changes();
        if self.dry_run {
            Box::pin(encryption::report_applied(api.client(), &config_changes)).await;
            reviews.iter().for_each(SubjectReview::note_planned_encryption);
            return Ok(());
        }

        // Versions that are written before a failure stay, so report their encryption before returning the error.
        let write_result = application.write(&plan).await;
        for review in &reviews {
            review.report_stored_encryption(&application.registered(&review.subject));
        }
        write_result?;

        Box::pin(encryption::report_applied(api.client(), &config_changes)).await;
        for (scope, config) in application.planned_configs(&plan) {
            reach::note_missed_by_applied(api.client(), scope, config).await;
        }
        Ok(())
    }
}

/// The versions that `apply` will add to one subject, with the warnings about them.
#[derive(Default)]
struct SubjectReview {
    subject: String,
    /// One warning line for each risk in the new versions, such as a change that makes consumers lose field values.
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

/// Compares each planned version of a subject with the versions before it, and collects the warnings.
async fn review_subject(client: &RegistryClient, subject: PlannedSubject<'_>) -> Result<SubjectReview, Failure> {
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

/// Prints a note if a subject or context of the folder is in a named context other than the one in the registry's URL.
/// Such a subject keeps its own context. The note names only the first.
fn note_scope_outside_url_context(scopes: &[Subject], url_context: &ContextName) {
    let outside_scope = scopes.iter().find(|scope| !scope.context().is_default() && scope.context() != url_context);
    if let Some(scope) = outside_scope {
        note(&format!(
            "{scope} keeps its own context, so it does not reach {} of the URL; to promote schemas, use `registrar push --env`",
            url_context.as_str()
        ));
    }
}
