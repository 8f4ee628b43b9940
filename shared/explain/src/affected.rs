//! Finds who is affected by a change to a schema version: the subjects that refer to it, and the clients that have
//! recently fetched it.

use crate::registry::{Registry, users_of, visible};
use registrar_api::{SchemaString, SubjectUsage, VersionUsage};
use registrar_client::{calls, view, whole_usage};
use registrar_formats::{ProtobufRules, Schema, compatibility_with};
use registrar_model::Subject;
use std::collections::BTreeSet;
use std::time::{SystemTime, UNIX_EPOCH};

const MAX_NAMED: usize = 30;

/// Returns sentences that name the subjects which refer to a version of `subject`. Without a `version`, it looks at the
/// newest `MAX_NAMED` live versions, and each that has referrers gets a sentence. Referrers that cannot be named are
/// counted.
pub async fn referrers<R: Registry>(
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
        let version_label =
            if version == "latest" { "the latest version".to_owned() } else { format!("version {version}") };
        if !names.is_empty() {
            sentences.push(format!("These refer to {version_label} of {subject}: {}.", names.join(", ")));
        }
    }

    if versions.len() > MAX_NAMED {
        sentences.push(format!("Only the referrers of the newest {MAX_NAMED} versions were looked for."));
    }
    Ok(sentences)
}

/// Returns the subjects and versions that have the schema `id`, which refers to `target`. The result is empty for a
/// referrer in another context, because its id means another schema in the context of `target`.
pub async fn referring_versions<R: Registry>(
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
/// recently fetched versions that `new` cannot read, with their users. At most `MAX_NAMED` versions are compared, and
/// none if the registry does not show the subject's usage to the caller.
pub async fn by_change<R: Registry>(registry: &R, subject: &Subject, new: &Schema) -> Result<Vec<String>, R::Error> {
    let mut sentences = referrers(registry, subject, Some("latest".to_owned()), false).await?;
    if visible(registry, calls::usage(subject).with("limit", 1)).await?.is_none() {
        return Ok(sentences);
    }

    let config = visible(registry, view::config_in_force(subject)).await?.unwrap_or_default();
    let policy = config.checks().policy;

    let usage = whole_usage(registry, subject, None).await?;
    let now_millis =
        SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis().try_into().unwrap_or(u64::MAX);
    let recent_versions: Vec<_> = usage
        .recently_fetched(now_millis)
        .into_iter()
        .map(|used| (used.version, describe_recent_users(used, now_millis)))
        .collect();
    if recent_versions.len() > MAX_NAMED {
        sentences.push(format!("Only {MAX_NAMED} of the {} versions in use were compared.", recent_versions.len()));
    }

    for (version, by_users) in recent_versions.into_iter().take(MAX_NAMED) {
        let stored: SchemaString<'static> =
            registry.call(calls::version(subject, version).flag("deleted", true).read_as()).await?;
        let old = registry.parse(subject, stored).await?;
        if old.schema_type() != new.schema_type()
            || !compatibility_with(policy, ProtobufRules::default(), new, &old).is_empty()
        {
            sentences.push(format!(
                "The new schema cannot read version {version}, which was used in the last {} days{by_users}.",
                SubjectUsage::RECENT_DAYS
            ));
        }
    }
    Ok(sentences)
}

/// Returns " by " followed by the principals that have recently used a version, or nothing if none is known.
fn describe_recent_users(used: &VersionUsage<'_>, now: u64) -> String {
    let recent = used.users.iter().flatten().filter(|user| SubjectUsage::is_recent(user.last_day, now));
    let names: BTreeSet<_> = recent.map(|user| format!("{} ({})", user.principal, user.kind)).collect();
    if names.is_empty() { String::new() } else { format!(" by {}", Vec::from_iter(names).join(", ")) }
}
