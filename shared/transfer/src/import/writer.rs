//! Makes the writes of a plan. After a crash between any two calls, a new plan finishes the work.

use super::modes;
use super::preflight::ImportPlan;
use crate::api::{Api, soft_delete};
use crate::config;
use crate::inventory::{Inventory, SettingKey, SettingKind, shown};
use crate::order::waves;
use crate::version::VersionKey;
use registrar_client::calls::{self, Setting};
use registrar_client::{Failure, Transport};
use registrar_model::Subject;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Deletes the removals permanently, referrers first.
pub(super) async fn remove(api: &Api, plan: &ImportPlan, target: &Inventory) -> Result<(), Failure> {
    let remove = async |key| {
        api.change_if_present(soft_delete(key)).await?;
        api.change_if_present(soft_delete(key).flag("permanent", true)).await
    };
    api.workers
        .in_waves("removing", only(waves(target).iter().rev(), |key| plan.removals.contains(key)), remove)
        .await
        .map(drop)
}

/// Returns whether the registry has the calls for states and undeletes, which are registrar's own. `key` is a version that it has.
pub(super) async fn can_undelete(api: &Api, key: &VersionKey) -> Result<bool, Failure> {
    Ok(api.find_if_supported(calls::state(shown(&key.subject), key.number).flag("deleted", true)).await?.is_some())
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
    let copy = async |key: &VersionKey| {
        if plan.writes.contains(key) {
            write_version(api, plan, source, key).await?;
        }
        if plan.undeletes.contains(key) {
            api.change(calls::undelete(shown(&key.subject), key.number)).await?;
        }
        if plan.states.contains(key) {
            // A target without states answers 404. The comparison at the end then names the difference.
            let state = source.versions[key].state.name();
            api.change_if_present(calls::set_state(shown(&key.subject), key.number, state)).await?;
        }
        if early.contains(key) { api.change_if_present(soft_delete(key)).await } else { Ok(()) }
    };
    let waves = waves(source);
    let is_copied =
        |key: &VersionKey| [&plan.writes, &plan.undeletes, &plan.states, &early].iter().any(|keys| keys.contains(key));
    api.workers.in_waves("copying", only(waves.iter(), is_copied), copy).await?;
    let late = only(waves.iter().rev(), |key| plan.soft_deletes.contains(key) && !early.contains(key));
    api.workers.in_waves("soft-deleting", late, async |key| api.change_if_present(soft_delete(key)).await).await?;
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
        && api.version(key).await?.is_some_and(|found| found.stored.id != version.id)
    {
        return Err(api.fault(&format!("another writer has registered {key}")));
    }
    let mut body = json!(version.content);
    (body["id"], body["version"]) = (version.id.into(), key.number.into());
    let id = api.call(calls::register(shown(&key.subject), body).whole()).await?.typed.id;
    if id != version.id {
        return Err(api.fault(&format!("{key} got id {id} instead of {}", version.id)));
    }
    Ok(())
}

/// Modes are written elsewhere, and of the other settings a plan removes only configurations.
async fn write_setting(api: &Api, (kind, scope): &SettingKey, value: Option<&Value>) -> Result<(), Failure> {
    match (kind, value) {
        (_, None) => api.change_if_present(calls::reset(Setting::Config, scope)).await,
        (SettingKind::Context, Some(record)) => {
            let body = json!({ "name": scope.context().as_str(), "description": record["description"] });
            // A version creates its context, also in a registry that lacks the call.
            let exists =
                api.list(calls::contexts()).await?.is_some_and(|names| names.iter().any(|name| body["name"] == *name));
            if exists && body["description"].is_null() { Ok(()) } else { api.change(calls::create_context(body)).await }
        }
        (_, Some(Value::Array(associations))) => associate(api, scope, associations).await,
        (_, Some(config)) => api.change(calls::set(Setting::Config, scope, config::request(config))).await,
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
        api.change(calls::associate(body)).await?;
    }
    Ok(())
}
