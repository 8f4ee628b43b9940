//! Who depends on a version.

use crate::CheckConfig;
use crate::registry::{Registry, users_of, visible};
use registrar_api::{SchemaString, SubjectUsage, VersionUsage};
use registrar_client::{calls, whole_usage};
use registrar_formats::{ProtobufRules, Schema, compatibility_with};
use registrar_model::Subject;
use std::collections::BTreeSet;
use std::time::{SystemTime, UNIX_EPOCH};

const MAX_NAMED: usize = 30;

/// Names the subjects that refer to a version, or without one to the newest live versions.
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

    let mut all = Vec::new();
    for version in versions.iter().take(MAX_NAMED) {
        let ids = visible(registry, calls::referenced_by(subject, version).flag("deleted", with_deleted))
            .await?
            .unwrap_or_default();
        let mut names = Vec::new();
        let mut unnamed = ids.len();
        for &id in ids.iter().take(MAX_NAMED) {
            let users = referring_versions(registry, subject, id, with_deleted).await?;
            if !users.is_empty() {
                names.extend(users.iter().map(|(user, number)| format!("{user} (version {number})")));
                unnamed -= 1;
            }
        }

        if unnamed > 0 {
            names.push(format!("{unnamed} more schemas"));
        }
        let which = if version == "latest" { "the latest version".to_owned() } else { format!("version {version}") };
        if !names.is_empty() {
            all.push(format!("These refer to {which} of {subject}: {}.", names.join(", ")));
        }
    }

    if versions.len() > MAX_NAMED {
        all.push(format!("Only the referrers of the newest {MAX_NAMED} versions were looked for."));
    }
    Ok(all)
}

/// Returns the versions behind an id that refers to `target`. A referrer in another context has none: its id means
/// another schema here.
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

/// Names the referrers of the latest version, and who has recently used a version that `new` cannot read.
pub async fn by_change<R: Registry>(registry: &R, subject: &Subject, new: &Schema) -> Result<Vec<String>, R::Error> {
    let mut all = referrers(registry, subject, Some("latest".to_owned()), false).await?;
    if visible(registry, calls::usage(subject).with("limit", 1)).await?.is_none() {
        return Ok(all);
    }

    let config = visible(registry, calls::setting(calls::Setting::Config, subject).flag("defaultToGlobal", true))
        .await?
        .unwrap_or_default();
    let policy = CheckConfig::read(&config).policy;

    let usage = whole_usage(registry, subject, None).await?;
    let now =
        SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis().try_into().unwrap_or(u64::MAX);
    let recent: Vec<_> = usage.recently_fetched(now).into_iter().map(|used| (used.version, users(used, now))).collect();
    if recent.len() > MAX_NAMED {
        all.push(format!("Only {MAX_NAMED} of the {} versions in use were compared.", recent.len()));
    }

    for (version, by) in recent.into_iter().take(MAX_NAMED) {
        let stored: SchemaString<'static> =
            registry.call(calls::version(subject, version).flag("deleted", true).read_as()).await?;
        let old = registry.parse(subject, stored).await?;
        if old.schema_type() != new.schema_type()
            || !compatibility_with(policy, ProtobufRules::default(), new, &old).is_empty()
        {
            all.push(format!(
                "The new schema cannot read version {version}, which was used in the last {} days{by}.",
                SubjectUsage::RECENT_DAYS
            ));
        }
    }
    Ok(all)
}

fn users(used: &VersionUsage<'_>, now: u64) -> String {
    let recent = used.users.iter().flatten().filter(|user| SubjectUsage::is_recent(user.last_day, now));
    let names: BTreeSet<_> = recent.map(|user| format!("{} ({})", user.principal, user.kind)).collect();
    if names.is_empty() { String::new() } else { format!(" by {}", Vec::from_iter(names).join(", ")) }
}
