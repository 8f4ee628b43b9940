//! Makes the writes of a plan. After a crash between any two calls, a new plan finishes the work.

use super::modes;
use super::preflight::ImportPlan;
use crate::failure::Failure;
use crate::transfer::api::{Api, setting_path, version_path, versions_path};
use crate::transfer::config;
use crate::transfer::inventory::{Inventory, SettingKey, SettingKind};
use crate::transfer::order::waves;
use crate::transfer::sources::server::read_version;
use crate::transfer::version::VersionKey;
use hyper::Method;
use registrar_model::Subject;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Deletes the removals permanently, referrers first.
pub(super) async fn remove(api: &Api, plan: &ImportPlan, target: &Inventory) -> Result<(), Failure> {
    let remove = async |key| {
        api.delete(&version_path(key)).await?;
        api.delete(&format!("{}?permanent=true", version_path(key))).await
    };
    api.workers
        .in_waves("removing", only(waves(target).iter().rev(), |key| plan.removals.contains(key)), remove)
        .await
        .map(drop)
}

/// Returns whether the registry has the calls for states and undeletes, which are registrar's own. `key` is a version that it has.
pub(super) async fn can_undelete(api: &Api, key: &VersionKey) -> Result<bool, Failure> {
    Ok(api.find_if_supported(&format!("{}/state?deleted=true", version_path(key))).await?.is_some())
}

/// Writes versions and settings.
///
/// Soft deletes follow all versions, because a new version drops a soft-deleted one with its id (rest-api.md §6.1 C15). But a
/// version with a live referrer can only be deleted before that referrer is written. Settings come last: an alias hides its subject.
/// A state follows its version at once, since only a live version takes one.
pub(super) async fn write(api: &Api, plan: &ImportPlan, source: &Inventory) -> Result<(), Failure> {
    api.workers.each("switching", &plan.switches, async |subject| modes::switch(api, subject).await).await?;
    let live = source.versions.iter().filter(|(_, version)| !version.deleted);
    let early: BTreeSet<_> = live
        .flat_map(|(key, version)| version.content.targets(key))
        .filter(|key| plan.soft_deletes.contains(key))
        .collect();
    let copy = async |key| {
        if plan.writes.contains(key) {
            write_version(api, plan, source, key).await?;
        }
        if plan.undeletes.contains(key) {
            api.change(Method::POST, &format!("{}/undelete", version_path(key)), json!({})).await?;
        }
        if plan.states.contains(key) {
            // A target without states answers 404. The comparison at the end then names the difference.
            let body = json!({ "state": source.versions[key].state });
            api.ask(Method::PUT, &format!("{}/state", version_path(key)), Some(&body)).await?;
        }
        if early.contains(key) { api.delete(&version_path(key)).await } else { Ok(()) }
    };
    let waves = waves(source);
    let is_copied =
        |key: &VersionKey| [&plan.writes, &plan.undeletes, &plan.states, &early].iter().any(|keys| keys.contains(key));
    api.workers.in_waves("copying", only(waves.iter(), is_copied), copy).await?;
    let late = only(waves.iter().rev(), |key| plan.soft_deletes.contains(key) && !early.contains(key));
    api.workers.in_waves("soft-deleting", late, async |key| api.delete(&version_path(key)).await).await?;
    let by_kind = plan.settings.chunk_by(|left, right| left.0 == right.0).map(|keys| keys.iter().collect()).collect();
    api.workers
        .in_waves("configuring", by_kind, async |key| write_setting(api, key, source.settings.get(key)).await)
        .await
        .map(drop)
}

fn only<'a>(
    waves: impl Iterator<Item = &'a Vec<&'a VersionKey>>,
    wanted: impl Fn(&VersionKey) -> bool,
) -> Vec<Vec<&'a VersionKey>> {
    waves.map(|wave| wave.iter().copied().filter(|key| wanted(key)).collect()).collect()
}

async fn write_version(api: &Api, plan: &ImportPlan, source: &Inventory, key: &VersionKey) -> Result<(), Failure> {
    let version = &source.versions[key];
    // IMPORT writes over a version, and this subject has been open to other importers since the target was read.
    if !plan.switches.contains(&key.subject)
        && read_version(api, key).await?.is_some_and(|found| found.stored.id != version.id)
    {
        return Err(api.fault(&format!("another writer has registered {key}")));
    }
    let mut body = json!(version.content);
    (body["id"], body["version"]) = (version.id.into(), key.number.into());
    let answer = api.change(Method::POST, &versions_path(&key.subject), body).await?;
    if answer["id"] != version.id {
        return Err(api.fault(&format!("{key} got id {} instead of {}", answer["id"], version.id)));
    }
    Ok(())
}

async fn write_setting(api: &Api, (kind, scope): &SettingKey, value: Option<&Value>) -> Result<(), Failure> {
    match (kind, value) {
        (_, None) => api.delete(&setting_path(*kind, scope)).await,
        (SettingKind::Context, Some(record)) => {
            let body = json!({ "name": scope.context().as_str(), "description": record["description"] });
            // A version creates its context, also in a registry that lacks the call.
            let exists = api.list("/contexts").await?.is_some_and(|names| names.contains(&body["name"]));
            if exists && body["description"].is_null() {
                Ok(())
            } else {
                api.change(Method::POST, "/contexts", body).await.map(drop)
            }
        }
        (_, Some(Value::Array(associations))) => associate(api, scope, associations).await,
        (_, Some(config)) => {
            api.change(Method::PUT, &setting_path(*kind, scope), config::request(config)).await.map(drop)
        }
    }
}

/// Uses the call that creates: unlike an upsert, it never changes an association of the target.
async fn associate(api: &Api, subject: &Subject, associations: &[Value]) -> Result<(), Failure> {
    for one in associations {
        let mut body: Value = ["resourceId", "resourceName", "resourceNamespace", "resourceType"]
            .into_iter()
            .map(|name| (name, one[name].clone()))
            .collect();
        body["associations"] = json!([{ "subject": subject.to_string(), "associationType": one["associationType"], "lifecycle": one["lifecycle"] }]);
        api.change(Method::POST, "/associations", body).await?;
    }
    Ok(())
}
