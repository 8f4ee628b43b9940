//! Finds who is affected by a change to a schema version: the subjects that refer to it, and the clients that have
//! recently fetched it.

use crate::registry::{RegistryAccess, users_of, visible};
use registrar_api::{SchemaString, SubjectUsage, VersionUsage};
use registrar_browse::{ImportingSubject, by_subject, importers_call, read_list_if_offered};
use registrar_client::{calls, view, whole_usage};
use registrar_formats::Schema;
use registrar_formats::advice::can_read;
use registrar_model::Subject;
use std::collections::BTreeSet;
use std::time::{SystemTime, UNIX_EPOCH};

/// What disabling a version does to the subjects that import it. It follows the sentence that names those subjects.
pub const DISABLED_IMPORT: &str = "While that version is disabled, some clients, such as KafkaJS and Redpanda Console, can no \
                                   longer decode the records of those subjects.";
const MAX_NAMED: usize = 30;
/// How many referrers are named if there are more than `MAX_NAMED`.
const SAMPLE: usize = 5;

/// Returns sentences that count and name the subjects which refer to a version of `subject`. Without a `version`, each
/// of the newest `MAX_NAMED` versions that have referrers gets a sentence.
pub async fn referrers<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    version: Option<String>,
    with_deleted: bool,
) -> Result<Vec<String>, R::Error> {
    let call = importers_call(subject, version.as_deref(), with_deleted);
    let is_enough = |items: &[_], _| items.len() >= R::MAX_COUNTED_REFERRERS;
    let Some(importers) = read_list_if_offered(registry, call, is_enough).await? else {
        return referrers_by_ids(registry, subject, version, with_deleted).await;
    };

    let by_version: Vec<_> =
        importers.items.chunk_by(|one, next| one.imported_version == next.imported_version).collect();
    let mut sentences = Vec::new();
    for (index, of_version) in by_version.iter().rev().take(MAX_NAMED).enumerate() {
        let label = version_label(version.as_deref().unwrap_or(&of_version[0].imported_version.to_string()));
        // The list is sorted by the imported version, so only the referrers of the highest one can be incomplete.
        let is_whole = importers.next.is_none() || index > 0;
        sentences.push(name_referrers(&by_subject(*of_version), is_whole, &format!("{label} of {subject}")));
    }

    if by_version.len() > MAX_NAMED {
        sentences.push(format!("{} older versions have referrers too.", by_version.len() - MAX_NAMED));
    }
    if importers.next.is_some() && (version.is_none() || sentences.is_empty()) {
        sentences.push("Not all referrers were read, so there may be others.".to_owned());
    }
    Ok(sentences)
}

/// Returns the sentence that names the `referrers` of the version called `target`, or counts them and names a few.
fn name_referrers(referrers: &[ImportingSubject], is_whole: bool, target: &str) -> String {
    let name = |one: &ImportingSubject| format!("{} ({} {})", one.subject, one.versions.noun(), one.versions);
    let names = |count| referrers.iter().take(count).map(name).collect::<Vec<_>>().join(", ");
    match referrers.len() {
        count if !is_whole => format!("At least {count} subjects refer to {target}, among them {}.", names(SAMPLE)),
        1 => format!("1 subject refers to {target}: {}.", names(1)),
        count @ ..=MAX_NAMED => format!("{count} subjects refer to {target}: {}.", names(count)),
        count => format!("{count} subjects refer to {target}, among them {}.", names(SAMPLE)),
    }
}

fn version_label(version: &str) -> String {
    if version == "latest" { "the latest version".to_owned() } else { format!("version {version}") }
}

/// Names the referrers as [`referrers`] does, for a registry that lists only their ids. Each id takes two requests, so
/// those after the first `MAX_NAMED` are only counted.
async fn referrers_by_ids<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    version: Option<String>,
    with_deleted: bool,
) -> Result<Vec<String>, R::Error> {
    let versions: Vec<_> = match version {
        Some(version) => vec![version],
        None => visible(registry, calls::versions(subject)).await?.iter().flatten().rev().map(u32::to_string).collect(),
    };

    let mut sentences = Vec::new();
    for version in versions.iter().take(MAX_NAMED) {
        let referrer_ids = visible(registry, calls::referenced_by(subject, version).flag("deleted", with_deleted))
            .await?
            .unwrap_or_default();
        let mut names = Vec::new();
        let mut unnamed_count = referrer_ids.len();
        for &id in referrer_ids.iter().take(MAX_NAMED) {
            let referrer_versions = referring_versions(registry, subject, id, with_deleted).await?;
            if !referrer_versions.is_empty() {
                names.extend(
                    referrer_versions.iter().map(|(referrer, number)| format!("{referrer} (version {number})")),
                );
                unnamed_count -= 1;
            }
        }

        if unnamed_count > 0 {
            names.push(format!("{unnamed_count} more schemas"));
        }
        if !names.is_empty() {
            sentences.push(format!("These refer to {} of {subject}: {}.", version_label(version), names.join(", ")));
        }
    }

    if versions.len() > MAX_NAMED {
        sentences.push(format!("Only the referrers of the newest {MAX_NAMED} versions were looked for."));
    }
    Ok(sentences)
}

/// Returns the subjects and versions that have the schema `id`, which refers to `target`. The result is empty for a
/// referrer in another context, because its id means another schema in the context of `target`.
pub async fn referring_versions<R: RegistryAccess>(
    registry: &R,
    target: &Subject,
    id: u32,
    with_deleted: bool,
) -> Result<Vec<(Subject, u32)>, R::Error> {
    let users = users_of(registry, target.context(), id, with_deleted).await?;
    let Some((user, version)) = users.first() else { return Ok(users) };
    let found = visible(registry, calls::version(user, version).flag("deleted", true)).await?;
    let refers =
        found.iter().flat_map(|one| &one.references).any(|one| Subject::parse(&one.subject).name() == target.name());
    Ok(if refers { users } else { Vec::new() })
}

/// Returns sentences on who is affected if `new` is registered: the subjects that refer to the latest version, and the
/// recently fetched versions that `new` cannot read or that are `harmed`, with their users. At most `MAX_NAMED` versions
/// are compared, and none if the registry does not show the subject's usage to the caller.
pub async fn by_change<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    new: &Schema,
    harmed: &BTreeSet<u32>,
) -> Result<Vec<String>, R::Error> {
    let mut sentences = referrers(registry, subject, Some("latest".to_owned()), false).await?;
    let recent_versions = recently_used(registry, subject).await?;
    if recent_versions.is_empty() {
        return Ok(sentences);
    }

    let config = visible(registry, view::config_in_force(subject)).await?.unwrap_or_default();
    let policy = config.checks().policy;

    if recent_versions.len() > MAX_NAMED {
        sentences.push(format!("Only {MAX_NAMED} of the {} versions in use were compared.", recent_versions.len()));
    }

    for (version, by_users) in recent_versions.into_iter().take(MAX_NAMED) {
        let stored: SchemaString<'static> =
            registry.call(calls::version(subject, version).flag("deleted", true).read_as()).await?;
        let old = registry.parse(subject, stored).await?;
        if !can_read(policy, new, &old) {
            sentences.push(format!(
                "The new schema cannot read version {version}, which was used in the last {} days{by_users}.",
                SubjectUsage::RECENT_DAYS
            ));
        } else if harmed.contains(&version) {
            sentences.push(use_of_harmed(version, &by_users));
        }
    }
    Ok(sentences)
}

/// Returns a sentence for each of the `harmed` versions that was recently fetched, with its users as far as the caller
/// may see them.
pub async fn users_of_harmed<R: RegistryAccess>(
    registry: &R,
    subject: &Subject,
    harmed: &BTreeSet<u32>,
) -> Result<Vec<String>, R::Error> {
    let mut used = recently_used(registry, subject).await?;
    used.retain(|(version, _)| harmed.contains(version));
    let mut sentences: Vec<_> =
        used.iter().take(MAX_NAMED).map(|(version, users)| use_of_harmed(*version, users)).collect();
    if used.len() > MAX_NAMED {
        sentences.push(format!("{} more of the harmed versions are in use.", used.len() - MAX_NAMED));
    }
    Ok(sentences)
}

fn use_of_harmed(version: u32, by_users: &str) -> String {
    format!("This harms version {version}, which was used in the last {} days{by_users}.", SubjectUsage::RECENT_DAYS)
}

/// Returns the recently fetched versions of a subject, each with the words that name its users. There are none if the
/// registry does not show the subject's usage to the caller.
async fn recently_used<R: RegistryAccess>(registry: &R, subject: &Subject) -> Result<Vec<(u32, String)>, R::Error> {
    if visible(registry, calls::usage(subject).with("limit", 1)).await?.is_none() {
        return Ok(Vec::new());
    }
    let usage = whole_usage(registry, subject, None).await?;
    let now_millis =
        SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis().try_into().unwrap_or(u64::MAX);
    let described =
        |used: &VersionUsage<'_>| (used.version, describe_recent_users(used, now_millis, usage.hidden_users_clause()));
    Ok(usage.recently_fetched(now_millis).into_iter().map(described).collect())
}

/// Returns " by " followed by the principals that have recently used a version, or nothing if none is known.
fn describe_recent_users(used: &VersionUsage<'_>, now: u64, hidden_clause: &str) -> String {
    let recent = used.users.iter().flatten().filter(|user| SubjectUsage::is_recent(user.last_day, now));
    let names: BTreeSet<_> = recent.map(|user| format!("{} ({})", user.principal, user.way())).collect();
    if names.is_empty() {
        return String::new();
    }
    format!(" by {}{hidden_clause}", Vec::from_iter(names).join(", "))
}
