//! `registrar referrers`: lists the schemas that refer to a version, or the subjects that import any version of a
//! subject. In a pipe, the schemas' ids go to stdout and their subjects to stderr.

use crate::client::ServerFlags;
use crate::failure::Failure;
use crate::help::online;
use crate::output::{Output, note};
use crate::review::hints;
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, VersionName, rights};
use clap::Args;
use registrar_access::Action;
use registrar_browse::{ImporterOwners, OwnerCount, importers_call, latest_imports, read_list_if_offered};
use registrar_client::{RegistryClient, calls};
use registrar_explain::affected::referring_versions;
use registrar_model::Subject;
use serde_json::json;

/// The most referring schemas whose subjects are looked up in a registry that lists only their ids. Each takes two
/// requests, so the others show only their ids.
const MAX_LOOKED_UP_IDS: usize = 200;
const COLUMNS: [(&str, &str); 3] = [("SUBJECT", "subject"), ("VERSION", "version"), ("ID", "id")];

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar referrers money --version 1", "registrar referrers money --importers"]))]
pub(crate) struct Referrers {
    /// Name of the subject, or SUBJECT@VERSION
    subject: SubjectArgument,
    /// A number, or latest [default: latest]
    #[arg(long)]
    version: Option<VersionName>,
    /// Include soft-deleted versions
    #[arg(long)]
    deleted: bool,
    /// List each subject whose latest version imports this subject, or the named version of it, whether it is behind or current, and its owner
    #[arg(long, conflicts_with = "deleted")]
    importers: bool,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

impl Referrers {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?.uncounted();
        let (subject, version) = self.project.resolver(&client)?.versioned(&self.subject, self.version).await?;
        if self.importers {
            return self.print_importers(&client, &subject, version).await;
        }

        let version = version.unwrap_or_default();
        let call = calls::referenced_by(&subject, version).flag("deleted", self.deleted);
        let ids = subject.or_suggest(&client, client.list(call).await).await?;
        if self.server.output.is_for_person() && ids.is_empty() {
            let text =
                format!("nothing that you may read refers to {subject}@{version}; --version names another version");
            return self.server.output.show(&json!(ids), &text);
        }
        if self.server.output.is_for_person() {
            let call = importers_call(&subject, Some(&version.to_string()), self.deleted);
            match read_list_if_offered(&client, call, |_, _| false).await? {
                Some(referrers) => Output::Table.rows(&referrers.items, COLUMNS)?,
                None => print_table(&client, &Subject::parse(subject.as_str()), &ids, self.deleted).await?,
            }
        } else {
            self.server.output.list(ids)?;
            hints::name_referrers(&client, &subject.to_string(), Some(version.to_string()), self.deleted).await;
        }
        rights::note_if_limited(&client, Action::ReadSubject).await;
        Ok(())
    }

    /// Prints the subjects whose latest version imports `subject`, or only its `version`. Those that are behind come
    /// first, and stderr gets the counts, also by owner.
    async fn print_importers(
        &self,
        client: &RegistryClient,
        subject: &SubjectName,
        version: Option<VersionName>,
    ) -> Result<(), Failure> {
        let summary = subject.or_suggest(client, client.extension(calls::summary(subject)).await).await?;
        let latest = summary.latest_version.or(summary.versions.last().copied()).unwrap_or_default();
        let call = calls::subject_lists::importers(subject).with_each("version", version.map(|one| one.to_string()));
        let (importers, _) = client.first(call, usize::MAX).await?;

        let status = latest_imports(&importers, latest);
        let owners = ImporterOwners::read(client, &[&status.behind[..], &status.current].concat()).await?;
        let mut rows = Vec::new();
        for (label, group) in [("behind", &status.behind), ("current", &status.current)] {
            rows.extend(group.iter().map(|one| {
                json!({"subject": one.subject, "version": one.version, "id": one.id, "importedVersion": one.imported_version, "status": label, "owners": owners.of(one)})
            }));
        }
        let columns = [
            ("SUBJECT", "subject"),
            ("VERSION", "version"),
            ("IMPORTS", "importedVersion"),
            ("STATUS", "status"),
            ("OWNER", "owners"),
        ];
        self.server.output.rows(&rows, columns)?;
        note(&format!(
            "{status}, among the direct importers that you may read; the latest version of {} is {latest}",
            summary.subject
        ));

        let counts = owners.count(&status);
        if counts.iter().any(|count| count.owner.is_some()) {
            for OwnerCount { owner, current, behind } in counts {
                note(&format!("{}: {current} current, {behind} behind", owner.unwrap_or("without an owner")));
            }
        }
        Ok(())
    }
}

/// Prints a table of the schema `ids` that refer to a version of `target`, each with its subjects and versions. After
/// `MAX_LOOKED_UP_IDS` ids, or after a failed lookup, the remaining ids are printed alone.
async fn print_table(
    client: &RegistryClient,
    target: &Subject,
    ids: &[u32],
    with_deleted: bool,
) -> Result<(), Failure> {
    let mut rows = Vec::new();
    let mut lookup_limit = MAX_LOOKED_UP_IDS;
    for (index, &id) in ids.iter().enumerate() {
        let mut referrers = Vec::new();
        // The list repeats an id for each context in which it refers to the target. One lookup is enough.
        if index < lookup_limit && !ids[..index].contains(&id) {
            let lookup = referring_versions(client, target, id, with_deleted).await;
            if lookup.is_err() {
                lookup_limit = index;
            }
            referrers = hints::or_noted("the referring subjects", lookup);
        }

        if referrers.is_empty() {
            rows.push(json!({"id": id}));
        }
        for (subject, version) in &referrers {
            rows.push(json!({"subject": subject.to_string(), "version": version, "id": id}));
        }
    }

    Output::Table.rows(&rows, COLUMNS)?;
    if ids.len() > lookup_limit {
        note(&format!("only the subjects of the first {lookup_limit} ids were looked up"));
    } else if rows.iter().any(|row| row["subject"].is_null()) {
        note("an id without a subject is in another context, or you may not read it");
    }
    Ok(())
}
