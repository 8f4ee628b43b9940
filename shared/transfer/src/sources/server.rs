//! Reads any Confluent-compatible registry over its API.
//!
//! The lists of subjects and of their versions say what exists, since every registry has them. `GET /schemas` only saves
//! calls, and shows what an alias hides: a registry may lack it, or leave versions out of it.

use crate::api::{Api, all_versions, by_id, live_versions};
use crate::inventory::{Inventory, LEVEL, SettingKind, scope_of, shown};
use crate::version::{NamedVersion, StoredVersion, VersionKey};
use registrar_client::calls::{self, Setting};
use registrar_client::{Failure, Whole};
use registrar_model::{ContextName, Subject};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Reads everything. No list has the scopes that have only settings, so `also` may name some.
pub(crate) async fn read(api: &Api, also: &BTreeSet<Subject>) -> Result<Inventory, Failure> {
    Box::pin(read_without(api, also, &|_| false)).await
}

/// Reads everything but the skipped scopes, which the registry may fail to answer.
pub(crate) async fn read_without(
    api: &Api,
    also: &BTreeSet<Subject>,
    skips: &dyn Fn(&Subject) -> bool,
) -> Result<Inventory, Failure> {
    let names = api.list(calls::subjects().flag("deleted", true)).await?;
    let names = names.ok_or_else(|| api.fault("GET /subjects is unknown; check the URL"))?;
    let subjects: BTreeSet<_> = names.iter().map(|name| Subject::parse(name)).collect();
    let (listed, aliases) = listed_schemas(api).await?;
    let mut inventory = Inventory { highest_ids: listed.highest_ids.clone(), ..Inventory::default() };
    let has_contexts = read_contexts(api, &mut inventory).await?;
    let mut scopes = inventory.scopes();
    scopes.extend(subjects.iter().chain(also).chain(&aliases).chain(listed.subjects()).cloned());
    scopes.extend(scopes.iter().map(|scope| scope_of(scope.context())).collect::<Vec<_>>());
    scopes.retain(|scope| !skips(scope));
    let read = async |scope| read_scope(api, scope, subjects.contains(scope), &listed).await;
    for part in api.workers.each("reading", &scopes, read).await? {
        inventory.settings.extend(part.settings);
        for (key, version) in part.versions {
            inventory.insert(key, version);
        }
    }
    read_top(api, &mut inventory, has_contexts).await?;
    drop_inherited_modes(&mut inventory);
    read_associations(api, &mut inventory).await?;
    read_highest_ids(api, &mut inventory).await?;
    Ok(inventory)
}

/// Returns the versions and the aliases that `GET /schemas` shows.
async fn listed_schemas(api: &Api) -> Result<(Inventory, BTreeSet<Subject>), Failure> {
    let (mut listed, mut aliases) = (Inventory::default(), BTreeSet::new());
    let call = calls::schemas().flag("deleted", true).flag("aliases", true).with("subjectPrefix", ":*:");
    for entry in api.list_of_schemas(call).await? {
        aliases.extend(entry["aliases"].as_array().into_iter().flatten().filter_map(Value::as_str).map(Subject::parse));
        // An entry of another shape is read by its own path.
        if let Ok(named) = Whole::deserialize(entry).and_then(NamedVersion::answered) {
            listed.insert(named.key(), named.stored);
        }
    }
    Ok((listed, aliases))
}

/// Returns whether the registry knows contexts.
async fn read_contexts(api: &Api, inventory: &mut Inventory) -> Result<bool, Failure> {
    let Some(names) = api.list(calls::contexts()).await? else { return Ok(false) };
    let contexts = names.iter().filter_map(|name| ContextName::parse_lenient(name));
    for context in contexts.filter(|context| !context.is_default()) {
        let found =
            api.find_if_supported(calls::context(context.as_str()).read_as::<Value>()).await?.unwrap_or_default();
        let record = found.get("description").map_or(json!({}), |text| json!({ "description": text }));
        inventory.set(SettingKind::Context, scope_of(&context), record)?;
    }
    Ok(true)
}

async fn read_scope(api: &Api, scope: &Subject, is_listed: bool, listed: &Inventory) -> Result<Inventory, Failure> {
    let mut part = Inventory::default();
    if !scope.context().is_global() && *scope != Subject::parse("") {
        for kind in [SettingKind::Config, SettingKind::Mode] {
            if let Some(value) = setting(api, kind, scope, false).await? {
                part.set(kind, scope.clone(), value)?;
            }
        }
    }
    part.versions.extend(listed.versions_of(scope).map(|(key, version)| (key.clone(), version.clone())));
    if scope.is_context() || part.is_alias(scope) {
        // A list without guids is of a registry that does not mark soft-deleted versions in it.
        if is_listed && part.versions.values().all(|version| version.guid.is_none()) {
            return Err(api.fault(&format!(
                "an alias or an empty name hides the versions of {}; import a topic dump",
                shown(scope)
            )));
        }
        return Ok(part);
    }
    part.versions.retain(|_, version| version.guid.is_some());
    let numbers: Vec<_> = part.versions.keys().map(|key| key.number).collect();
    if part.versions.is_empty() || api.find(all_versions(scope)).await? != Some(numbers) {
        part.versions = read_versions(api, scope).await?;
    }
    if is_listed && part.versions.is_empty() {
        return Err(
            api.fault(&format!("{scope} is listed and shows no version; try again, skip it, or import a topic dump"))
        );
    }
    drop_unset_level(api, scope, &mut part).await?;
    Ok(part)
}

/// Registries with guids answer 404 for a setting that a subject only inherits.
fn has_guids(inventory: &Inventory) -> bool {
    inventory.versions.values().any(|version| version.guid.is_some())
}

/// Apicurio answers NONE for a subject without a level. A copy of that would switch the checks off.
async fn drop_unset_level(api: &Api, subject: &Subject, part: &mut Inventory) -> Result<(), Failure> {
    let kind = SettingKind::Config;
    if has_guids(part) || part.setting(kind, subject) != Some(&json!({ LEVEL: "NONE" })) {
        return Ok(());
    }
    let in_force = setting(api, kind, subject, true).await?;
    if in_force.is_some_and(|config| config[LEVEL] != "NONE") {
        part.settings.remove(&(kind, subject.clone()));
    }
    Ok(())
}

/// Karapace and Apicurio answer a mode for every subject. Copies of these would override the target's top level.
fn drop_inherited_modes(inventory: &mut Inventory) {
    let subjects: Vec<Subject> = inventory.subjects().into_iter().cloned().collect();
    if has_guids(inventory) || subjects.iter().any(|subject| inventory.own_mode(subject).is_none()) {
        return;
    }
    for subject in subjects {
        if inventory.mode(&subject) == inventory.mode(&scope_of(subject.context())) {
            inventory.settings.remove(&(SettingKind::Mode, subject));
        }
    }
}

async fn read_versions(api: &Api, subject: &Subject) -> Result<BTreeMap<VersionKey, StoredVersion>, Failure> {
    // In the other order, a version that is registered between the calls would seem soft-deleted.
    let all = api.numbers(all_versions(subject)).await?;
    let live = if all.is_empty() { BTreeSet::new() } else { api.numbers(live_versions(subject)).await? };
    let mut versions = BTreeMap::new();
    for number in all {
        let key = VersionKey::new(subject, number);
        let found = api.version(&key).await?;
        let found = found
            .ok_or_else(|| api.fault(&format!("{key} is listed and not found; try again, or skip its subject")))?;
        versions.insert(key, StoredVersion { deleted: !live.contains(&number), ..found.stored });
    }
    Ok(versions)
}

/// Reads a configuration or a mode. With `in_force`, a scope without its own answers what it inherits.
async fn setting(api: &Api, kind: SettingKind, scope: &Subject, in_force: bool) -> Result<Option<Value>, Failure> {
    let call = |setting| calls::setting(setting, scope).flag("defaultToGlobal", in_force);
    if kind == SettingKind::Mode {
        return Ok(api.find_if_supported(call(Setting::Mode)).await?.and_then(|answer| answer.get("mode").cloned()));
    }
    Ok(api.find(call(Setting::Config)).await?.as_ref().map(crate::config::tidy))
}

/// The top level and `:.__GLOBAL:` answer a default if nothing is set. An answer counts as set if it changes what holds.
async fn read_top(api: &Api, inventory: &mut Inventory, has_contexts: bool) -> Result<(), Failure> {
    let (top, global) = (Subject::parse(""), scope_of(&ContextName::global()));
    for (kind, default) in
        [(SettingKind::Config, json!({ LEVEL: "BACKWARD" })), (SettingKind::Mode, json!("READWRITE"))]
    {
        let inherited = if has_contexts { setting(api, kind, &global, false).await? } else { None };
        let inherited = inherited.unwrap_or_else(|| default.clone());
        let own = setting(api, kind, &top, false).await?;
        let in_force = setting(api, kind, &top, true).await?;
        if let Some(own) = own.filter(|own| Some(own) == in_force.as_ref() && (*own != default || inherited != default))
        {
            inventory.set(kind, top.clone(), own)?;
        }
        if inherited != default {
            inventory.set(kind, global.clone(), inherited)?;
        }
    }
    Ok(())
}

async fn read_associations(api: &Api, inventory: &mut Inventory) -> Result<(), Failure> {
    const KEPT: [&str; 6] =
        ["resourceId", "resourceName", "resourceNamespace", "resourceType", "associationType", "lifecycle"];
    let mut by_subject: BTreeMap<Subject, Vec<Value>> = BTreeMap::new();
    for entry in api.list(calls::associations().read_as::<Vec<Value>>()).await?.unwrap_or_default() {
        let subject = entry["subject"].as_str().ok_or_else(|| api.fault("an association has no subject"))?;
        by_subject
            .entry(Subject::parse(subject))
            .or_default()
            .push(KEPT.into_iter().map(|name| (name, entry[name].clone())).collect());
    }
    for (subject, mut associations) in by_subject {
        associations.sort_by_cached_key(Value::to_string);
        inventory.set(SettingKind::Associations, subject, associations.into())?;
    }
    Ok(())
}

async fn read_highest_ids(api: &Api, inventory: &mut Inventory) -> Result<(), Failure> {
    for (context, id) in inventory.highest_ids.clone() {
        let answer = api.find_if_supported(by_id(&context, id, true).whole()).await?;
        match answer.and_then(|answer| answer.typed.max_id) {
            Some(highest) => inventory.raise(&context, highest),
            None => inventory.notes.extend([format!(
                "the registry does not say whether context {} ever had an id above {id}; REGISTRAR_ID_RANGE keeps a copy from giving one out again",
                context.as_str()
            )]),
        }
    }
    Ok(())
}
