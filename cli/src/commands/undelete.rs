//! `registrar undelete`: restores a soft-deleted version or subject.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::AcceptFlag;
use crate::help::online;
use crate::output::{note, plain};
use crate::review::hints;
use crate::review::writing::{clear_objections, why_refused};
use crate::subjects::producers;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, VersionName};
use crate::terminal::Terminal;
use clap::Args;
use registrar_api::VersionState;
use registrar_client::calls;
use registrar_client::{RegistryClient, Transport, UndeleteStopped, deleted_with_subject, undelete_versions};
use registrar_explain::assess::find_returning_misreadings;
use registrar_explain::exposure::LatestChange;
use registrar_explain::judge::{Objections, Problem};
use registrar_model::Subject;
use registrar_schema_files::review::explain_undelete;
use serde_json::json;

const NEEDS_NUMBER: &str = "undelete needs the number of a version: pass --version, or SUBJECT@VERSION; \
                            `registrar versions SUBJECT --deleted` lists them";

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar undelete orders-value", "registrar undelete orders-value@2"]))]
pub(crate) struct Undelete {
    /// Name of the subject, or SUBJECT@VERSION
    subject: SubjectArgument,
    /// Number of the soft-deleted version [default: all that the last delete of the whole subject has taken]
    #[arg(long)]
    version: Option<VersionName>,
    /// Skip the checks for breaks and misread values
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    accept: AcceptFlag,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Undelete {
    /// Restores one soft-deleted version. Without a version, it restores all that were deleted with the subject.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let (subject, version) =
            self.project.resolver(&client)?.managing().versioned(&self.subject, self.version).await?;
        let summary_call = deleted_with_subject(subject.as_str());

        match version {
            Some(VersionName::Latest) => Err(Exit::Usage.because(NEEDS_NUMBER)),
            Some(VersionName::Number(version)) => {
                let was_live =
                    client.call(summary_call).await.is_ok_and(|response| response.versions.contains(&version.get()));
                let misreadings =
                    Box::pin(find_returning_misreadings(&client, subject.as_str(), &[version.get()])).await?;
                let change = self.clear(&client, &subject, &[version.get()], misreadings).await?;

                let call =
                    calls::undelete(&subject, version).flag("force", self.force).read_as::<VersionState<'static>>();
                let state = Self::explain_failure(
                    &client,
                    &subject,
                    version.get(),
                    client.extension(change.permit(call)).await,
                )
                .await?;

                producers::report(&change);
                if was_live {
                    note(&format!(
                        "nothing changes, because version {version} is not deleted; `registrar state` enables a disabled one"
                    ));
                }
                self.server.output.members(&state)
            }
            None => {
                let summary = client.extension(summary_call).await;
                let summary = subject.or_suggest_deleted(&client, &["--state", "deleted"], summary).await?;
                // Without this confirmation, the list may have versions that were deleted one by one.
                summary.deleted_with_subject.ok_or_else(|| Failure::of_old_server("deletedWithSubject"))?;
                self.undelete_all(&client, &subject, &summary.deleted_versions).await
            }
        }
    }

    async fn undelete_all(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        versions: &[u32],
    ) -> Result<(), Failure> {
        if versions.is_empty() {
            return Err(Exit::Usage.because(format!("{subject} is not deleted as a whole, so {NEEDS_NUMBER}")));
        }

        let mut change = self.clear(client, subject, versions, Vec::new()).await?;
        if let Err(UndeleteStopped { version, left, error }) =
            undelete_versions(client, subject.as_str(), versions, self.force).await
        {
            let failed = Self::explain_failure(client, subject, version, Err(error)).await;
            return failed
                .map_err(|why| why.kind.because(format!("{why}; still deleted: version {}", plain(&json!(left)))));
        }
        if let Some(&newest) = versions.iter().max() {
            let warning = Box::pin(LatestChange::since(client, &Subject::parse(subject.as_str()), newest)).await;
            change.warning = change.warning.or(hints::or_noted(producers::ENCRYPTION, warning));
        }
        producers::report(&change);

        let text = format!("undeleted: {subject}, version {}", plain(&json!(versions)));
        self.server.output.show(&json!({"subject": subject, "versions": versions}), &text)
    }

    /// Predicts what the return of `versions` does to encryption, and fails if an exposure or one of the
    /// `misreadings` has no approval.
    async fn clear(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        versions: &[u32],
        misreadings: Vec<Problem>,
    ) -> Result<LatestChange, Failure> {
        let change = Box::pin(LatestChange::by_undelete(client, &Subject::parse(subject.as_str()), versions)).await?;
        let approvals = self.accept.approvals_with(self.force);
        clear_objections(&Objections::decide(&change.exposures, misreadings, &approvals), self.server.output)?;
        Ok(change)
    }

    async fn explain_failure<T>(
        client: &RegistryClient,
        subject: &SubjectName,
        version: u32,
        result: Result<T, Failure>,
    ) -> Result<T, Failure> {
        match result {
            Err(refusal) if refusal.exit() == Exit::Finding => {
                let report = hints::or_noted(
                    "the causes",
                    explain_undelete(client, subject.as_str(), version, &Terminal::Normal).await,
                );
                let report = report.filter(|report| !report.findings.is_empty()).inspect(hints::note_report);
                let why = report.as_ref().map_or(refusal.message.as_str(), |report| why_refused(report));
                Err(refusal.kind.because(format!("{why}; --force undeletes version {version} all the same")))
            }
            result => subject.or_suggest_deleted(client, &["--deleted"], result).await,
        }
    }
}
