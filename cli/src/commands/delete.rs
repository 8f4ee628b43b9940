//! `registrar delete`: deletes a subject or some of its versions.

use crate::batch::deletes::{self, Deletion};
use crate::batch::{BatchFlags, SELECTING_FLAGS};
use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::flags::{AcceptFlag, AliasFlag};
use crate::help::online;
use crate::output::{note, plain};
use crate::review::hints;
use crate::review::writing::clear_exposures;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, VersionName, no_effect, producers};
use clap::Args;
use registrar_client::{Call, RegistryClient, Transport, calls};
use registrar_explain::exposure::LatestChange;
use registrar_model::Subject;
use registrar_text::shell_word;
use serde_json::{Value, json};
use std::io::{IsTerminal, Write};
use std::num::NonZeroUsize;

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar delete orders-value --version 2", "registrar delete orders-value --permanent --yes", "registrar delete --subject 'joiner-v1-*'"]))]
pub(crate) struct Delete {
    /// Name of the subject, or SUBJECT@VERSION
    #[arg(required_unless_present_any = SELECTING_FLAGS, conflicts_with_all = SELECTING_FLAGS)]
    subject: Option<SubjectArgument>,
    /// A number, or latest [default: all versions]
    #[arg(long, conflicts_with_all = SELECTING_FLAGS)]
    version: Option<VersionName>,
    /// Soft-delete all versions but the newest COUNT, except those that other schemas refer to
    #[arg(long, value_name = "COUNT", conflicts_with_all = ["version", "permanent"].into_iter().chain(SELECTING_FLAGS))]
    keep_last: Option<NonZeroUsize>,
    /// Delete permanently after the soft delete; records with these ids may become unreadable
    #[arg(long)]
    permanent: bool,
    /// Do not ask before a permanent delete, or with --keep-last
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    batch: BatchFlags,
    #[command(flatten)]
    alias: AliasFlag,
    #[command(flatten)]
    accept: AcceptFlag,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Delete {
    /// Deletes a subject, one of its versions, or with `--keep-last` its older versions. It first warns of the clients
    /// that this affects.
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let (Some(given), false) = (&self.subject, self.batch.is_given()?) else {
            let deletion = if self.permanent { Deletion::Permanent } else { Deletion::Soft };
            let subjects = self.batch.select_with_deleted(&client, &self.project).await?;
            let plan = Box::pin(deletes::plan(&client, &subjects, deletion)).await?;
            return plan.run(&self.accept.approvals(), self.server.output).await;
        };

        let (subject, version) = self.project.resolver(&client)?.managing().versioned(given, self.version).await?;
        let subject = &subject;
        no_effect::refuse_pattern(&client, subject.as_str()).await?;
        self.check_version_in_name(subject, version)?;
        self.alias.check(&client, subject).await?;

        if let Some(count) = self.keep_last {
            return self.prune(&client, subject, count.get()).await;
        }

        let version = match version {
            // After the soft delete, `latest` would be another version.
            Some(latest @ VersionName::Latest) => {
                Some(client.call(calls::version(subject, latest).whole()).await?.typed.version)
            }
            Some(VersionName::Number(number)) => Some(number.get()),
            None => None,
        };
        let (call, target) = match version {
            Some(version) => {
                (calls::delete_version(subject, version).read_as::<Value>(), format!("version {version} of {subject}"))
            }
            None => (calls::delete_subject(subject).read_as(), format!("all versions of {subject}")),
        };

        super::usage::warn_of_recent_use(&client, subject, version.as_slice()).await;
        let change = Box::pin(LatestChange::by_removal(&client, &Subject::parse(subject.as_str()), version)).await?;
        clear_exposures(&change.exposures, &self.accept.approvals(), self.server.output)?;
        producers::report(&change);
        if self.permanent && !self.yes {
            confirm("a permanent delete", &format!("Permanently delete {target}? Records may become unreadable."))?;
        }

        let delete_result = self.send_deletes(&client, change.permit(call)).await;
        if delete_result.as_ref().is_err_and(|failure| failure.exit() == Exit::Failed) {
            let version_name = version.map(|number| number.to_string());
            hints::name_referrers(&client, &subject.to_string(), version_name, self.permanent).await;
        }

        let response = subject.or_suggest(&client, delete_result).await?;
        self.print_deleted(subject, response, version.is_none())
    }

    /// Prints the deleted versions, which the `response` has as one number or as a list. After the soft delete of a
    /// whole subject, it also says how to undo that if the output is a terminal.
    fn print_deleted(&self, subject: &SubjectName, response: Value, is_whole_subject: bool) -> Result<(), Failure> {
        let versions = if response.is_array() { response } else { json!([response]) };
        if is_whole_subject && !self.permanent && self.server.output.is_for_person() {
            note(&format!(
                "to bring these versions back, run: {}",
                no_effect::command("undelete", &[subject.as_str()])
            ));
        }

        let outcome = if self.permanent { "permanently deleted" } else { "soft-deleted" };
        let text = format!("{outcome}: {subject}, version {}", plain(&versions));
        self.server.output.show(&json!({"subject": subject, "versions": versions, "permanent": self.permanent}), &text)
    }

    /// Sends the soft delete, and with `--permanent` the permanent delete after it. Returns the last response.
    async fn send_deletes(&self, client: &RegistryClient, call: Call<Value>) -> Result<Value, Failure> {
        let soft_delete = client.call(call.clone()).await;
        // The soft delete fails with "not found" if it was done earlier. The permanent delete can still follow.
        let has_failed = soft_delete.as_ref().is_err_and(|failure| failure.exit() != Exit::NotFound);
        if !self.permanent || has_failed {
            return soft_delete;
        }

        let progress = if soft_delete.is_ok() { "only the soft delete is done: " } else { "" };
        let permanent_delete = client.call(call.flag("permanent", true)).await;
        permanent_delete.map_err(|failure| failure.kind.because(format!("{progress}{failure}")))
    }

    /// Refuses the form `SUBJECT@VERSION` with `--permanent` or `--keep-last`. Once a subject called `a@1` is
    /// permanently deleted, repeating the command would otherwise delete version 1 of `a`.
    fn check_version_in_name(&self, subject: &SubjectName, version: Option<VersionName>) -> Result<(), Failure> {
        match version {
            Some(version) if self.version.is_none() && (self.permanent || self.keep_last.is_some()) => {
                Err(Exit::NotFound.because(format!(
                    "no subject is called {subject}@{version}; to delete one version, write `{} --version {version}`",
                    shell_word(subject.as_str())
                )))
            }
            _ => Ok(()),
        }
    }

    /// Soft-deletes all versions but the newest `keep_count`, except those that another schema refers to. The version
    /// that clients get as the latest stays, even if the newer ones are disabled.
    async fn prune(&self, client: &RegistryClient, subject: &SubjectName, keep_count: usize) -> Result<(), Failure> {
        let latest = client.call(calls::version(subject, "latest").whole()).await?.typed.version;
        let mut older_versions = client.list(calls::versions(subject)).await?;
        older_versions.sort_unstable();
        older_versions.truncate(older_versions.len().saturating_sub(keep_count));

        let mut versions = Vec::new();
        for version in older_versions.into_iter().filter(|&version| version != latest) {
            if client.call(calls::referenced_by(subject, version)).await?.is_empty() {
                versions.push(version);
            } else {
                note(&format!("version {version} stays, because another schema refers to it"));
            }
        }

        let result = json!({"subject": subject, "versions": versions, "permanent": false});
        if versions.is_empty() {
            return self.server.output.show(&result, "nothing to delete");
        }

        super::usage::warn_of_recent_use(client, subject, &versions).await;
        let target = format!("{subject}, version {}", plain(&result["versions"]));
        note(&format!("to soft-delete: {target}"));
        note(
            "warning: new versions will no longer be compared with these, so their records lose that guard; a producer \
             of one gets error 40403 at its next start, or registers its old schema as the latest",
        );
        if !self.yes {
            confirm("--keep-last", "Delete them?")?;
        }

        for version in versions {
            let deleted = client.call(calls::delete_version(subject, version)).await;
            deleted.map_err(|why| {
                why.kind.because(format!("version {version} and the later ones are not deleted: {why}"))
            })?;
        }
        self.server.output.show(&result, &format!("soft-deleted: {target}"))
    }
}

fn confirm(what: &str, question: &str) -> Result<(), Failure> {
    if !std::io::stdin().is_terminal() {
        return Err(Exit::Usage.because(format!("{what} needs --yes if there is no terminal to ask on")));
    }
    let question = registrar_text::printable_line(question);
    let mut response = String::new();
    write!(std::io::stderr(), "{question} [y/N] ")
        .and_then(|()| std::io::stdin().read_line(&mut response))
        .map_err(|error| format!("cannot ask: {error}"))?;
    if matches!(response.trim().to_lowercase().as_str(), "y" | "yes") {
        Ok(())
    } else {
        Err("nothing is deleted".into())
    }
}
