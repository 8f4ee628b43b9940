//! `registrar usage` and `registrar unused`, which show when versions were last fetched and which are unused. It also
//! has the warning before a recently fetched version is deleted.

use crate::client::ServerFlags;
use crate::failure::{Exit, Failure};
use crate::help::online;
use crate::output::{date_time, note, plain, table};
use crate::subjects::{ProjectFlags, SubjectArgument, SubjectName};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use registrar_api::{SubjectUsage, VersionUsage};
use registrar_client::{RegistryClient, Transport, calls, whole_usage};
use registrar_http::DAY_MILLIS;
use serde_json::{Value, json};
use std::time::{SystemTime, UNIX_EPOCH};

const SIDE_BY_SIDE: usize = 8;
const WARNED_VERSIONS: usize = 5;
const CAVEAT: &str =
    "clients cache schemas and old records keep their ids, so a version without a fetch may still be in use";

#[derive(Debug, Args)]
#[command(after_help = online(&["registrar usage orders-value"]))]
pub(crate) struct Usage {
    /// Name of the subject
    subject: SubjectArgument,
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
        let subject = self.project.resolver(&client)?.subject(&self.subject).await?;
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
        Ok(())
    }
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
    let only = if let [version] = versions { Some(*version) } else { None };
    let usage = match whole_usage(client, subject, only).await {
        Ok(usage) => usage,
        Err(failure) if failure.exit() == Exit::Unavailable => {
            return note(&format!("recent use is unknown: {failure}"));
        }
        Err(_) => return,
    };
    let mut recent = usage.recently_fetched(now());
    recent.retain(|used| versions.is_empty() || versions.binary_search(&used.version).is_ok());
    for used in recent.iter().take(WARNED_VERSIONS) {
        let names = Some(users(used).join(", ")).filter(|names| !names.is_empty());
        let by = names.map(|names| format!(" by {names}{}", usage.hidden_users_clause()));
        let version = used.version;
        let id = used.id;
        let day = plain(&day(used.last_day));
        note(&format!("warning: version {version} (id {id}) was last fetched on {day}{}", by.unwrap_or_default()));
    }
    if recent.len() > WARNED_VERSIONS {
        let more = recent.len() - WARNED_VERSIONS;
        let days = SubjectUsage::RECENT_DAYS;
        note(&format!("warning: {more} more versions were fetched in the last {days} days"));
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

fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis().try_into().unwrap_or(u64::MAX)
}

fn day(millis: Option<u64>) -> Value {
    json!(millis.and_then(date_time).as_ref().and_then(|time| time.split('T').next()))
}

fn state(used: &VersionUsage<'_>) -> Value {
    if used.deleted { json!("DELETED") } else { json!(used.state) }
}

/// Returns who fetched a version on the last day on which it was fetched, each as the principal with the kind of fetch
/// in parentheses.
fn users(used: &VersionUsage<'_>) -> Vec<String> {
    let last = used.users.iter().flatten().filter(|user| Some(user.last_day) == used.last_day);
    last.map(|user| format!("{} ({})", user.principal, user.kind)).collect()
}
