//! Says who has recently fetched the versions of a subject.

use crate::failure::Failure;
use crate::output::{date_time, plain};
use registrar_api::{SubjectUsage, VersionUsage};
use registrar_client::{RegistryClient, whole_usage};
use serde_json::{Value, json};
use std::time::{SystemTime, UNIX_EPOCH};

const WARNED_VERSIONS: usize = 5;

/// Returns a sentence for each of the `versions` that clients have recently fetched. They must be sorted, and an empty
/// list means all versions.
pub(crate) async fn recent_use(
    client: &RegistryClient,
    subject: &str,
    versions: &[u32],
) -> Result<Vec<String>, Failure> {
    let only = if let [version] = versions { Some(*version) } else { None };
    let usage = whole_usage(client, &subject, only).await?;
    let mut recent = usage.recently_fetched(now());
    recent.retain(|used| versions.is_empty() || versions.binary_search(&used.version).is_ok());

    let mut sentences = Vec::new();
    for used in recent.iter().take(WARNED_VERSIONS) {
        let names = Some(users(used).join(", ")).filter(|names| !names.is_empty());
        let by = names.map(|names| format!(" by {names}{}", usage.hidden_users_clause())).unwrap_or_default();
        let day = plain(&day(used.last_day));
        sentences.push(format!("version {} (id {}) was last fetched on {day}{by}", used.version, used.id));
    }
    if recent.len() > WARNED_VERSIONS {
        let more = recent.len() - WARNED_VERSIONS;
        sentences.push(format!("{more} more versions were fetched in the last {} days", SubjectUsage::RECENT_DAYS));
    }
    Ok(sentences)
}

pub(crate) fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis().try_into().unwrap_or(u64::MAX)
}

pub(crate) fn day(millis: Option<u64>) -> Value {
    json!(millis.and_then(date_time).as_ref().and_then(|time| time.split('T').next()))
}

/// Returns who fetched a version on the last day on which it was fetched, each as the principal with the kind of fetch
/// in parentheses.
pub(crate) fn users(used: &VersionUsage<'_>) -> Vec<String> {
    let last = used.users.iter().flatten().filter(|user| Some(user.last_day) == used.last_day);
    last.map(|user| format!("{} ({})", user.principal, user.way())).collect()
}
