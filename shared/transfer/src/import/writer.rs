//! Carries out the planned writes of an import. After a crash between any two requests, a new plan finishes the work.

use super::conditions::Target;
use super::modes;
use super::preflight::ImportPlan;
use crate::api::{Api, is_odd_schema, soft_delete};
use crate::config;
use crate::entries::{EntryKey, members, text};
use crate::finding::{Finding, FindingKind};
use crate::inventory::{Inventory, SettingKey, SettingKind, shown};
use crate::order::waves;
use crate::version::VersionKey;
use registrar_client::calls::{self, Setting};
use registrar_client::view::NOT_INHERITED;
use registrar_client::view::refuses_setting;
use registrar_client::{Call, Failure, Transport};
use registrar_model::Subject;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Permanently deletes the versions in the plan's `removals` from the target, referrers first.
pub(super) async fn remove(api: &Api, plan: &ImportPlan, target: &Inventory) -> Result<(), Failure> {
    let destination = Target { api, plan, read: target, is_switched: false };
    let remove = async |key: &VersionKey| {
        let id = Some(target.versions[key].id);
        destination.check_mode(&key.subject).await?;
        destination.check_version(key, &[id]).await?;
        api.change_if_present(destination.if_id(key, id, soft_delete(key))).await?;
        api.change_if_present(destination.if_id(key, id, soft_delete(key).flag("permanent", true))).await
    };
    api.workers
        .in_waves("removing", filter_waves(waves(target).iter().rev(), |key| plan.removals.contains(key)), remove)
        .await
        .map(drop)
}

/// Removes from the target the associations that the source has removed or changed. Removing a STRONG one requires
/// `cascadeLifecycle=true`, which does not delete the subject as long as that is in IMPORT mode.
pub(super) async fn dissociate(api: &Api, plan: &ImportPlan, target: &Inventory) -> Result<(), Failure> {
    let destination = Target { api, plan, read: target, is_switched: false };
    for (subject, one) in &plan.dissociations {
        destination.check_mode(subject).await?;
        let call = calls::associations::delete(text(&one["resourceId"]))
            .with("resourceType", text(&one["resourceType"]))
            .with("associationType", text(&one["associationType"]))
            .flag("cascadeLifecycle", one["lifecycle"] == "STRONG");
        api.change_if_present(destination.while_importing(subject, call)).await?;
    }
    Ok(())
}

/// Returns whether the target can undelete versions, which only a registrar can. It tests that by reading the state of
/// `key`, a version that the target has.
pub(super) async fn can_undelete(api: &Api, key: &VersionKey) -> Result<bool, Failure> {
    Ok(api.find_if_supported(calls::state(shown(&key.subject), key.number).flag("deleted", true)).await?.is_some())
}

/// What a target has refused, with one finding for each version or setting.
pub(super) struct RejectedWrites {
    pub(super) versions: Vec<Finding>,
    pub(super) settings: Vec<Finding>,
}

/// Switches the plan's subjects and contexts to IMPORT mode on the target, and calls `on_success` for each. This must
/// precede the plan's writes.
pub(super) async fn switch_modes(api: &Api, plan: &ImportPlan, on_success: impl Fn(&Subject)) -> Result<(), Failure> {
    let switch = async |scope: &Subject| {
        modes::open(api, plan, scope).await?;
        on_success(scope);
        Ok(())
    };
    api.workers.each("switching", &plan.switches, switch).await?;
    Ok(())
}

/// Writes the versions and settings of a plan, and returns those that the target refuses. A refused text or setting
/// does not stop the others. Settings come last, because an alias hides its subject.
pub(super) async fn write(
    api: &Api,
    plan: &ImportPlan,
    source: &Inventory,
    target: &Inventory,
) -> Result<RejectedWrites, Failure> {
    let destination = Target { api, plan, read: target, is_switched: true };

    let versions = write_versions(destination, source).await?;
    let settings = write_settings(destination, source).await?;
    Ok(RejectedWrites { versions, settings })
}

/// Writes the versions of the plan in waves, each after the versions that it refers to. Returns the refused ones.
///
/// Soft deletes follow all versions, because a new version drops a soft-deleted one with its id (rest-api.md §6.1 C15).
async fn write_versions(destination: Target<'_>, source: &Inventory) -> Result<Vec<Finding>, Failure> {
    let Target { api, plan, .. } = destination;
    let early_deletes = early_soft_deletes(plan, source);
    let waves = waves(source);

    let is_copied = |key: &VersionKey| {
        [&plan.writes, &plan.undeletes, &plan.states, &early_deletes].iter().any(|keys| keys.contains(key))
    };
    let copy = async |key: &VersionKey| copy_version(destination, source, key, early_deletes.contains(key)).await;
    let refusals = api.workers.in_waves("copying", filter_waves(waves.iter(), is_copied), copy).await?;

    let late_deletes =
        filter_waves(waves.iter().rev(), |key| plan.soft_deletes.contains(key) && !early_deletes.contains(key));
    api.workers
        .in_waves("soft-deleting", late_deletes, async |key| write_deletion(destination, source, key).await)
        .await?;

    Ok(refusals.into_iter().flatten().collect())
}

/// Returns the versions that the plan soft-deletes although a live version of the source refers to them. They must be
/// soft-deleted before that referrer is written, since the target would refuse it afterwards.
fn early_soft_deletes(plan: &ImportPlan, source: &Inventory) -> BTreeSet<VersionKey> {
    let live_versions = source.versions.iter().filter(|(_, version)| !version.deleted);
    let referenced_keys = live_versions.flat_map(|(key, version)| version.content.targets(key));
    referenced_keys.filter(|key| plan.soft_deletes.contains(key)).collect()
}

/// Makes the planned writes of one version, but its soft delete only with `deletes_early`. Returns a finding if the
/// target refuses its text.
async fn copy_version(
    destination: Target<'_>,
    source: &Inventory,
    key: &VersionKey,
    deletes_early: bool,
) -> Result<Option<Finding>, Failure> {
    let Target { api, plan, .. } = destination;
    let id = Some(source.versions[key].id);
    if plan.writes.contains(key)
        && let Some(why) = write_version(destination, source, key).await?
    {
        return Ok(Some(Finding::text(&key.subject, format!("version {}: {why}", key.number))));
    }
    if plan.undeletes.contains(key) {
        let undelete = calls::undelete(shown(&key.subject), key.number).allowing_plain_text(true);
        api.change(destination.if_id(key, id, undelete)).await?;
    }

    // Only a live version takes a state, so this precedes its soft delete.
    if plan.states.contains(key) {
        write_state(destination, source, key).await?;
    }
    if deletes_early {
        write_deletion(destination, source, key).await?;
    }
    Ok(None)
}

/// Writes the settings of the plan, one kind after the other. Returns the refused ones.
async fn write_settings(destination: Target<'_>, source: &Inventory) -> Result<Vec<Finding>, Failure> {
    let Target { api, plan, .. } = destination;
    let settings_by_kind =
        plan.settings.chunk_by(|left, right| left.0 == right.0).map(|keys| keys.iter().collect()).collect();
    let configure = async |key: &SettingKey| {
        let (kind, scope) = key;
        let refusal = write_setting(destination, key, source).await?;
        Ok(refusal.map(|reason| Finding::new(FindingKind::Setting(*kind), scope, reason)))
    };
    let setting_refusals = api.workers.in_waves("configuring", settings_by_kind, configure).await?;
    Ok(setting_refusals.into_iter().flatten().collect())
}

/// Gives a version the state that it has on the source. A target without states responds with 404, which is ignored
/// here, because the comparison at the end names the difference.
async fn write_state(destination: Target<'_>, source: &Inventory, key: &VersionKey) -> Result<(), Failure> {
    let version = &source.versions[key];
    let state = version.state.name();
    let note = version.note.as_deref().unwrap_or_default();
    let since = history(source, key).and_then(|history| history.get("since"));
    let call = match since {
        Some(since) => restore("state", key, Some(&json!({ "ts": since })), &json!({ "state": state, "note": note })),
        None => {
            calls::set_noted_state(shown(&key.subject), key.number, state, note).allowing_plain_text(true).read_as()
        }
    };
    destination.api.change_if_present(destination.if_id(key, Some(version.id), call)).await
}

fn history<'a>(source: &'a Inventory, key: &VersionKey) -> Option<&'a Value> {
    if source.entries.is_empty() { None } else { source.entries.get(&EntryKey::history_of_version(key)) }
}

fn restore(part: &str, key: &VersionKey, history: Option<&Value>, value: &Value) -> Call<IgnoredAny> {
    let history = history.map(|history| members(history, &["ts", "createTs", "createdBy"]));
    calls::restore(
        json!({ "part": part, "subject": shown(&key.subject), "number": key.number, "history": history, "value": value }),
    )
}

async fn write_deletion(destination: Target<'_>, source: &Inventory, key: &VersionKey) -> Result<(), Failure> {
    let id = Some(source.versions[key].id);
    destination.check_mode(&key.subject).await?;
    destination.check_version(key, &[id]).await?;
    let call = match history(source, key) {
        Some(history) => restore("deletion", key, Some(history), &Value::Null),
        None => soft_delete(key).read_as(),
    };
    destination.api.change_if_present(destination.if_id(key, id, call)).await
}

fn filter_waves<'a>(
    waves: impl Iterator<Item = &'a Vec<&'a VersionKey>>,
    wanted: impl Fn(&VersionKey) -> bool,
) -> Vec<Vec<&'a VersionKey>> {
    waves.map(|wave| wave.iter().copied().filter(|key| wanted(key)).collect()).collect()
}

/// Writes one version to the target, with the source's id and number. Returns the reason if its text is refused.
async fn write_version(
    destination: Target<'_>,
    source: &Inventory,
    key: &VersionKey,
) -> Result<Option<String>, Failure> {
    let version = &source.versions[key];
    let api = destination.api;
    let replaced = destination.read.versions.get(key).map(|found| found.id);
    destination.check_version(key, &[replaced, Some(version.id)]).await?;
    let mut body = json!(version.content);
    (body["id"], body["version"]) = (version.id.into(), key.number.into());
    let history = history(source, key);
    if history.is_some() || source.verbatim.contains(key) {
        return api
            .attempt(destination.if_id(key, replaced, restore("version", key, history, &body)), is_odd_schema)
            .await;
    }
    let call = destination.if_id(key, replaced, calls::register(shown(&key.subject), body)).read_as::<Registered>();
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

/// Writes one context, list of associations or configuration, and returns the reason if the target refuses it. If the
/// source lacks the setting, the target's configuration is removed; a plan removes no other kind of setting here.
async fn write_setting(
    destination: Target<'_>,
    (kind, scope): &SettingKey,
    source: &Inventory,
) -> Result<Option<String>, Failure> {
    let api = destination.api;
    match (kind, source.setting(*kind, scope)) {
        (_, None) => {
            let reset = calls::reset(Setting::Config, scope).allowing_plain_text(true);
            let reset = destination.if_config_unchanged(scope, reset).await?;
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
            let mut request = config::request(config);
            let has_opt_outs = |config: &Value| !config[NOT_INHERITED].is_null();
            if !has_opt_outs(config)
                && destination.read.setting(SettingKind::Config, scope).is_some_and(has_opt_outs)
                && !source.is_part
            {
                request[NOT_INHERITED] = json!([]);
            }
            let update = calls::set(Setting::Config, scope, request).allowing_plain_text(true);
            let conditional_update = destination.if_config_unchanged(scope, update).await?;
            api.attempt(conditional_update, refuses_setting).await
        }
    }
}

/// Creates a subject's associations on the target, and returns the reasons for any that it refuses. It uses no upsert,
/// so it never changes an association that the target has.
async fn associate(
    api: &Api,
    subject: &Subject,
    associations: &[Value],
    source: &Inventory,
) -> Result<Option<String>, Failure> {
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
