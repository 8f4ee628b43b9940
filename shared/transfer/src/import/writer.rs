//! Makes the writes of a plan. After a crash between any two calls, a new plan finishes the work.

use super::conditions::Target;
use super::modes;
use super::preflight::ImportPlan;
use crate::api::{Api, is_odd_schema, refuses_setting, soft_delete};
use crate::config;
use crate::entries::{EntryKey, members, text};
use crate::finding::{Finding, FindingKind};
use crate::inventory::{Inventory, SettingKey, SettingKind, shown};
use crate::order::waves;
use crate::version::VersionKey;
use registrar_client::calls::{self, Setting};
use registrar_client::{Call, Error, Transport};
use registrar_model::Subject;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Deletes the removals permanently, referrers first.
pub(super) async fn remove(api: &Api, plan: &ImportPlan, target: &Inventory) -> Result<(), Error> {
    let to = Target { api, plan, read: target, is_switched: false };
    let remove = async |key: &VersionKey| {
        let id = Some(target.versions[key].id);
        to.check_mode(&key.subject).await?;
        to.check_version(key, &[id]).await?;
        api.change_if_present(to.if_id(key, id, soft_delete(key))).await?;
        api.change_if_present(to.if_id(key, id, soft_delete(key).flag("permanent", true))).await
    };
    api.workers
        .in_waves("removing", only(waves(target).iter().rev(), |key| plan.removals.contains(key)), remove)
        .await
        .map(drop)
}

/// Removes the associations that the source no longer has. A STRONG one needs the cascade, which deletes no subject in
/// IMPORT.
pub(super) async fn dissociate(api: &Api, plan: &ImportPlan, target: &Inventory) -> Result<(), Error> {
    let to = Target { api, plan, read: target, is_switched: false };
    for (subject, one) in &plan.dissociations {
        to.check_mode(subject).await?;
        let call = calls::associations::delete(text(&one["resourceId"]))
            .with("resourceType", text(&one["resourceType"]))
            .with("associationType", text(&one["associationType"]))
            .flag("cascadeLifecycle", one["lifecycle"] == "STRONG");
        api.change_if_present(to.while_importing(subject, call)).await?;
    }
    Ok(())
}

/// Returns whether the registry has the calls for states and undeletes, which are registrar's own. `key` is a version
/// that it has.
pub(super) async fn can_undelete(api: &Api, key: &VersionKey) -> Result<bool, Error> {
    Ok(api.find_if_supported(calls::state(shown(&key.subject), key.number).flag("deleted", true)).await?.is_some())
}

/// What a target has refused, with one finding for each version or setting.
pub(super) struct RejectedWrites {
    pub(super) versions: Vec<Finding>,
    pub(super) settings: Vec<Finding>,
}

/// Writes versions and settings. A version that the target refuses for its text, or a setting that it refuses, does not
/// stop the others.
///
/// Soft deletes follow all versions, because a new version drops a soft-deleted one with its id (rest-api.md §6.1 C15).
/// But a version with a live referrer can only be deleted before that referrer is written. Settings come last: an alias
/// hides its subject. A state follows its version at once, since only a live version takes one.
pub(super) async fn write(
    api: &Api,
    plan: &ImportPlan,
    source: &Inventory,
    target: &Inventory,
) -> Result<RejectedWrites, Error> {
    api.workers.each("switching", &plan.switches, async |scope| modes::open(api, plan, scope).await).await?;
    let to = Target { api, plan, read: target, is_switched: true };

    // A version with a live referrer cannot be soft-deleted, so these are deleted before their referrers are written.
    let live = source.versions.iter().filter(|(_, version)| !version.deleted);
    let early: BTreeSet<_> = live
        .flat_map(|(key, version)| version.content.targets(key))
        .filter(|key| plan.soft_deletes.contains(key))
        .collect();

    let copy = async |key: &VersionKey| {
        let id = Some(source.versions[key].id);
        if plan.writes.contains(key)
            && let Some(why) = write_version(to, source, key).await?
        {
            return Ok(Some(Finding::text(&key.subject, format!("version {}: {why}", key.number))));
        }
        if plan.undeletes.contains(key) {
            api.change(to.if_id(key, id, calls::undelete(shown(&key.subject), key.number))).await?;
        }
        if plan.states.contains(key) {
            // A target without states answers 404. The comparison at the end then names the difference.
            let state = source.versions[key].state.name();
            let since = history(source, key).and_then(|history| history.get("since"));
            let call = match since {
                Some(since) => restore("state", key, Some(&json!({ "ts": since })), &json!({ "state": state })),
                None => calls::set_state(shown(&key.subject), key.number, state).read_as(),
            };
            api.change_if_present(to.if_id(key, id, call)).await?;
        }
        if early.contains(key) {
            write_deletion(to, source, key).await?;
        }
        Ok(None)
    };

    let waves = waves(source);
    let is_copied =
        |key: &VersionKey| [&plan.writes, &plan.undeletes, &plan.states, &early].iter().any(|keys| keys.contains(key));
    let refused = api.workers.in_waves("copying", only(waves.iter(), is_copied), copy).await?;

    let late = only(waves.iter().rev(), |key| plan.soft_deletes.contains(key) && !early.contains(key));
    api.workers.in_waves("soft-deleting", late, async |key| write_deletion(to, source, key).await).await?;

    let by_kind = plan.settings.chunk_by(|left, right| left.0 == right.0).map(|keys| keys.iter().collect()).collect();
    let configure = async |key: &SettingKey| {
        Ok(write_setting(to, key, source).await?.map(|why| Finding::new(FindingKind::Setting(key.0), &key.1, why)))
    };
    let settings = api.workers.in_waves("configuring", by_kind, configure).await?;

    Ok(RejectedWrites {
        versions: refused.into_iter().flatten().collect(),
        settings: settings.into_iter().flatten().collect(),
    })
}

fn history<'a>(source: &'a Inventory, key: &VersionKey) -> Option<&'a Value> {
    if source.entries.is_empty() { None } else { source.entries.get(&EntryKey::history_of_version(key)) }
}

fn restore(part: &str, key: &VersionKey, history: Option<&Value>, value: &Value) -> Call<IgnoredAny> {
    let history = history.map(|history| members(history, &["ts", "createdBy"]));
    calls::restore(
        json!({ "part": part, "subject": shown(&key.subject), "number": key.number, "history": history, "value": value }),
    )
}

async fn write_deletion(to: Target<'_>, source: &Inventory, key: &VersionKey) -> Result<(), Error> {
    let id = Some(source.versions[key].id);
    to.check_mode(&key.subject).await?;
    to.check_version(key, &[id]).await?;
    let call = match history(source, key) {
        Some(history) => restore("deletion", key, Some(history), &Value::Null),
        None => soft_delete(key).read_as(),
    };
    to.api.change_if_present(to.if_id(key, id, call)).await
}

fn only<'a>(
    waves: impl Iterator<Item = &'a Vec<&'a VersionKey>>,
    wanted: impl Fn(&VersionKey) -> bool,
) -> Vec<Vec<&'a VersionKey>> {
    waves.map(|wave| wave.iter().copied().filter(|key| wanted(key)).collect()).collect()
}

/// Returns the reason if the target refuses the text.
async fn write_version(to: Target<'_>, source: &Inventory, key: &VersionKey) -> Result<Option<String>, Error> {
    let version = &source.versions[key];
    let api = to.api;
    let replaced = to.read.versions.get(key).map(|found| found.id);
    to.check_version(key, &[replaced, Some(version.id)]).await?;
    let mut body = json!(version.content);
    (body["id"], body["version"]) = (version.id.into(), key.number.into());
    let history = history(source, key);
    if history.is_some() || source.verbatim.contains(key) {
        return api.attempt(to.if_id(key, replaced, restore("version", key, history, &body)), is_odd_schema).await;
    }
    let call = to.if_id(key, replaced, calls::register(shown(&key.subject), body)).read_as::<Registered>();
    let response = api.respond(&call).await?;
    if !response.status().is_success() && is_odd_schema(&response) {
        return Ok(Some(api.refused(&call.method, &call.path, &response).message));
    }
    let Registered { id } = api.read(&call, &response)?;
    if id != version.id {
        return Err(api.fault(&format!("{key} got id {id} instead of {}", version.id)));
    }
    Ok(None)
}

#[derive(serde::Deserialize)]
struct Registered {
    id: u32,
}

/// Returns the reason if the target refuses the value. Modes are written elsewhere, and of the other settings a plan
/// removes only configurations.
async fn write_setting(
    to: Target<'_>,
    (kind, scope): &SettingKey,
    source: &Inventory,
) -> Result<Option<String>, Error> {
    let api = to.api;
    match (kind, source.setting(*kind, scope)) {
        (_, None) => {
            let reset = to.if_config_unchanged(scope, calls::reset(Setting::Config, scope)).await?;
            api.change_if_present(reset).await?;
            Ok(None)
        }
        (SettingKind::Context, Some(record)) => {
            let body = json!({ "name": scope.context().as_str(), "description": record["description"] });
            // A version creates its context, also in a registry that lacks the call.
            let exists =
                api.list(calls::contexts()).await?.is_some_and(|names| names.iter().any(|name| body["name"] == *name));
            if exists && body["description"].is_null() {
                Ok(None)
            } else {
                api.attempt(calls::create_context(body), refuses_setting).await
            }
        }
        (_, Some(Value::Array(associations))) => associate(api, scope, associations, source).await,
        (_, Some(config)) => {
            api.attempt(
                to.if_config_unchanged(scope, calls::set(Setting::Config, scope, config::request(config))).await?,
                refuses_setting,
            )
            .await
        }
    }
}

/// Uses the call that creates: unlike an upsert, it never changes an association of the target.
async fn associate(
    api: &Api,
    subject: &Subject,
    associations: &[Value],
    source: &Inventory,
) -> Result<Option<String>, Error> {
    let mut reasons = Vec::new();
    for one in associations {
        let mut body: Value = ["resourceId", "resourceName", "resourceNamespace", "resourceType"]
            .into_iter()
            .map(|name| (name, one[name].clone()))
            .collect();
        body["associations"] = json!([{ "subject": subject.to_string(), "associationType": one["associationType"], "lifecycle": one["lifecycle"] }]);
        let call = match source.entries.get(&EntryKey::history_of_association(subject, one)) {
            Some(history) => calls::restore(json!({ "part": "association", "history": history, "value": body })),
            None => calls::associate(body),
        };
        let why = api.attempt(call, refuses_setting).await?;
        reasons.extend(why.map(|why| format!("the resource {}: {why}", one["resourceId"])));
    }
    Ok((!reasons.is_empty()).then(|| reasons.join("; ")))
}
