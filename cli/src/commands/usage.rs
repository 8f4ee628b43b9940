//! `registrar usage` and `registrar unused`, which show when versions were last fetched and which are unused. It also
//! has the warning before a recently fetched version is deleted.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::{note, plain, table};
use crate::subjects::recent::{self, day, now, users};
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName, rights};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use registrar_access::{Action, AuthMethod};
use registrar_api::{SchemaUse, VersionUsage};
use registrar_client::{RegistryClient, Transport, calls, whole_usage};
use registrar_http::DAY_MILLIS;
use serde_json::{Value, json};

const SHARED_ID: &str =
    "a fetch by a shared id has named no subject, and may belong to any subject with the same schema";
const SIDE_BY_SIDE: usize = 8;
const CAVEAT: &str =
    "clients cache schemas and old records keep their ids, so a version without a fetch may still be in use";

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar usage orders-value", "registrar usage --principal key:checkout"]))]
pub(crate) struct Usage {
    /// Name of the subject
    #[arg(required_unless_present = "principal")]
    subject: Option<SubjectArgument>,
    /// List what this principal has fetched, such as key:checkout; a name without a source is that of an API key
    #[arg(long, value_name = "NAME", conflicts_with = "subject")]
    principal: Option<String>,
    #[command(flatten)]
    project: ProjectFlags,
    #[command(flatten)]
    server: ServerFlags,
}

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar unused --days 90", "registrar unused --days 30 --prefix orders-"]))]
pub(crate) struct Unused {
    /// List versions not fetched today or in this many days before; usage must have been recorded for that long
    #[arg(long, value_name = "N")]
    days: u32,
    /// Only subjects that start with this; :.team: is a context, :*: all contexts
    #[arg(long, default_value = ":*:")]
    prefix: String,
    #[command(flatten)]
    server: ServerFlags,
}

impl Usage {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let Some(given) = &self.subject else {
            return self.print_uses(&client, self.principal.as_deref().unwrap_or_default()).await;
        };
        let subject = self.project.resolver(&client)?.subject(given).await?;
        let usage = whole_usage(&client, &subject, None).await.map_err(explain_missing_usage)?;

        let mut rows = vec![["VERSION", "ID", "STATE", "LAST FETCHED", "BY"].map(String::from)];
        rows.extend(usage.versions.iter().map(|used| {
            [json!(used.version), json!(used.id), state(used), day(used.last_day), json!(users(used))]
                .each_ref()
                .map(plain)
        }));
        self.server.output.show(&json!(usage), &table(&rows))?;
        note(&format!("recorded since {}; {CAVEAT}", plain(&day(usage.since))));
        if usage.users_hidden == Some(true) {
            note("others than you are named only if you may read the audit of every subject with that schema");
        }
        if usage.versions.iter().flat_map(|used| used.users.iter().flatten()).any(|user| user.shared) {
            note(SHARED_ID);
        }
        Ok(())
    }

    /// Prints the versions that the principal called `name` has fetched.
    async fn print_uses(&self, client: &RegistryClient, name: &str) -> Result<(), Failure> {
        let principal = if AuthMethod::of(name).is_some() { name.to_owned() } else { format!("key:{name}") };
        let mut usage = client.extension(calls::principal_usage(&principal)).await.map_err(explain_missing_usage)?;
        usage.uses.sort_by_cached_key(|used| used.versions.first().map(|first| (first.subject.clone(), first.version)));

        let headings = ["SUBJECT", "VERSION", "LATEST", "ID", "STATE", "USE", "LAST FETCHED"].map(String::from);
        let rows: Vec<_> = std::iter::once(headings).chain(usage.uses.iter().filter_map(row_of_use)).collect();
        self.server.output.show(&json!(usage), &table(&rows))?;

        note(&format!("these are the fetches of {principal}, recorded since {}; {CAVEAT}", plain(&day(usage.since))));
        if usage.uses.is_empty() {
            note(&format!("no fetch that you may see is recorded for {principal}; check the spelling of that name"));
        }
        if usage.uses.iter().any(|used| used.subject_count > 1) {
            note(SHARED_ID);
        }
        if usage.partial {
            note("warning: the principal has more fetches than the registry lists");
        }
        rights::note_if_limited(client, Action::ReadAudit).await;
        Ok(())
    }
}

/// Returns the row of one fetch. It names a single subject only if no other one can be meant.
fn row_of_use(used: &SchemaUse) -> Option<[String; 7]> {
    let first = used.versions.first()?;
    let kind = if used.subject.is_some() { used.kind.clone() } else { format!("{}, by id", used.kind) };
    let mut cells = [
        json!(first.subject),
        json!(first.version),
        json!(first.latest_version),
        json!(first.id),
        json!(first.state),
        json!(kind),
        day(Some(used.last_day)),
    ];
    if used.subject_count > 1 {
        cells[0] = format!("(an id shared by {} subjects, such as {})", used.subject_count, first.subject).into();
        [cells[1], cells[2], cells[4]] = [Value::Null, Value::Null, Value::Null];
    }
    Some(cells.each_ref().map(plain))
}

impl Unused {
    pub(crate) async fn run(self) -> Result<(), Failure> {
        let client = self.server.open().await?;
        let from = now().saturating_sub(u64::from(self.days) * DAY_MILLIS);
        let subjects = client.list(calls::subjects().flag("deleted", true).with("subjectPrefix", &self.prefix)).await?;
        let found = stream::iter(&subjects).map(|subject| self.find_unused_versions(&client, subject, from));
        let found: Vec<Value> = found.buffered(SIDE_BY_SIDE).try_concat().await?;
        let mut rows = vec![["SUBJECT", "VERSION", "ID", "STATE", "LAST FETCHED"].map(String::from)];
        rows.extend(found.iter().map(|one| {
            [&one["subject"], &one["version"], &one["id"], &one["state"], &day(one["lastDay"].as_u64())].map(plain)
        }));
        self.server.output.show(&found.into(), &table(&rows))?;
        note(CAVEAT);
        Ok(())
    }

    /// Returns the versions of a subject that nobody has fetched since the day of `cutoff_millis` began, and that no
    /// schema refers to. A version that was written after the cutoff has had no time to be fetched, so it is left out.
    /// It fails if the registry has not recorded usage for the whole period.
    async fn find_unused_versions(
        &self,
        client: &RegistryClient,
        subject: &str,
        cutoff_millis: u64,
    ) -> Result<Vec<Value>, Failure> {
        let usage = match whole_usage(client, &subject, None).await {
            // It was deleted since the list was read.
            Err(failure) if failure.exit() == Exit::NotFound => return Ok(Vec::new()),
            usage => usage.map_err(explain_missing_usage)?,
        };

        if usage.subject != subject {
            note(&format!("{subject} is left out, because it is an alias"));
            return Ok(Vec::new());
        }

        // Recording must cover the whole period. Its first day does not count, because it lacks the first hours.
        if usage.since.is_none_or(|since| since.saturating_add(DAY_MILLIS) > cutoff_millis) {
            let since = match usage.since {
                Some(since) => format!("begins on {}", plain(&day(Some(since)))),
                None => "has not begun".to_owned(),
            };
            return Err(format!("usage recording {since}, so it does not cover {} days", self.days).into());
        }

        let mut unused = Vec::new();
        let is_idle = |version_usage: &&VersionUsage<'_>| {
            version_usage.ts <= cutoff_millis
                && version_usage.last_day.is_none_or(|day| day + DAY_MILLIS <= cutoff_millis)
        };
        for version_usage in usage.versions.iter().filter(is_idle) {
            let referrers = calls::referenced_by(subject, version_usage.version).flag("deleted", true).with("limit", 1);
            if client.call(referrers).await?.is_empty() {
                let VersionUsage { version, id, last_day, .. } = version_usage;
                unused.push(json!({"subject": subject, "version": version, "id": id, "state": state(version_usage), "lastDay": last_day}));
            }
        }
        Ok(unused)
    }
}

/// Warns if clients have recently fetched versions of `subject` that are about to be deleted. `versions` must be
/// sorted, and an empty list means all versions. There is no warning if the registry records no usage.
pub(super) async fn warn_of_recent_use(client: &RegistryClient, subject: &SubjectName, versions: &[u32]) {
    match recent::recent_use(client, subject.as_str(), versions).await {
        Ok(sentences) => sentences.iter().for_each(|sentence| note(&format!("warning: {sentence}"))),
        Err(failure) if failure.exit() == Exit::Unavailable => note(&format!("recent use is unknown: {failure}")),
        Err(_) => {}
    }
}

/// Rewords the error for an unknown usage route, because a registrar without `REGISTRAR_USAGE` responds in the same way
/// as another product.
fn explain_missing_usage(failure: Failure) -> Failure {
    if failure.exit() != Exit::NeedsRegistrar {
        return failure;
    }
    failure
        .kind
        .because("the server records no usage; that needs a registrar with REGISTRAR_USAGE=true (on AWS, Usage)")
}

fn state(used: &VersionUsage<'_>) -> Value {
    if used.deleted { json!("DELETED") } else { json!(used.state) }
}
