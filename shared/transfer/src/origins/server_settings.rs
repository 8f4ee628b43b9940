//! Reads the configurations and modes of any registry, and tells those that are set from the defaults that it shows.

use crate::api::Api;
use crate::config;
use crate::inventory::{Inventory, LEVEL, SettingKind, scope_of};
use registrar_client::Failure;
use registrar_client::calls::{self, Setting};
use registrar_client::view;
use registrar_model::{ContextName, Subject};
use serde_json::{Value, json};

/// Returns the configuration and the mode that apply where nothing is set.
fn defaults() -> [(SettingKind, Value); 2] {
    [(SettingKind::Config, json!({ LEVEL: "BACKWARD" })), (SettingKind::Mode, json!("READWRITE"))]
}

/// Reads the configuration and mode that are set on a subject or context itself, and adds them to `part`.
pub(super) async fn read_own(api: &Api, scope: &Subject, part: &mut Inventory) -> Result<(), Failure> {
    for kind in [SettingKind::Config, SettingKind::Mode] {
        if let Some(FetchedSetting { value, unknown_members }) = setting(api, kind, scope, false).await? {
            part.set(kind, scope.clone(), value).map_err(|why| api.inconsistency(&why))?;
            part.unknown_members.extend(of_scope(scope, unknown_members));
        }
    }
    Ok(())
}

/// A mode or configuration as read from a registry. Of the options that this release does not know, only the names are
/// kept.
struct FetchedSetting {
    value: Value,
    unknown_members: Vec<String>,
}

fn of_scope(scope: &Subject, names: Vec<String>) -> Option<(Subject, Vec<String>)> {
    (!names.is_empty()).then(|| (scope.clone(), names))
}

/// Reads a configuration or a mode. With `in_force`, it returns the inherited one for a scope that has none of its own.
async fn setting(
    api: &Api,
    kind: SettingKind,
    scope: &Subject,
    in_force: bool,
) -> Result<Option<FetchedSetting>, Failure> {
    let call = |setting| if in_force { view::in_force(setting, scope) } else { calls::setting(setting, scope) };
    if kind == SettingKind::Mode {
        let mode = api.find_if_supported(call(Setting::Mode)).await?.and_then(|response| response.get("mode").cloned());
        return Ok(mode.map(|value| FetchedSetting { value, unknown_members: Vec::new() }));
    }
    let response = if in_force { api.find(call(Setting::Config)).await? } else { api.find_own_config(scope).await? };
    Ok(response
        .map(|whole| FetchedSetting { value: config::tidy(&whole), unknown_members: config::unknown_members(&whole) }))
}

/// Adds the configuration and mode of the top level and of `:.__GLOBAL:` to the inventory. Both show a default if
/// nothing is set, so a value counts as set only if it changes what is in force, or if a registrar has it stored.
pub(super) async fn read_top(api: &Api, inventory: &mut Inventory, has_contexts: bool) -> Result<(), Failure> {
    let top = Subject::parse("");
    let global = scope_of(&ContextName::global());
    for (kind, default) in defaults() {
        let inherited = if has_contexts { read_global(api, kind, inventory).await? } else { None };
        let own = setting(api, kind, &top, false).await?;
        let unknown = [(&global, &inherited), (&top, &own)].map(|(scope, response)| {
            response.as_ref().and_then(|response| of_scope(scope, response.unknown_members.clone()))
        });

        let inherited = inherited.map_or_else(|| default.clone(), |response| response.value);
        let own = own.map(|response| response.value);
        let in_force = setting(api, kind, &top, true).await?.map(|response| response.value);

        // Where each option is inherited by itself, what holds is a blend of both.
        let counts = |own: &Value| in_force.as_ref().is_some_and(|in_force| in_force == own || *in_force != inherited);
        let tells_stored = kind == SettingKind::Config && inventory.catalog.is_some();
        if let Some(own) = own.filter(|own| *own != default || inherited != default)
            && (counts(&own) || (tells_stored && has_stored_config(api, &top).await?))
        {
            inventory.set(kind, top.clone(), own)?;
        }
        if inherited != default {
            inventory.set(kind, global.clone(), inherited)?;
        }
        inventory.unknown_members.extend(unknown.into_iter().flatten());
    }

    // Only a registrar has a catalog, and tells what is stored.
    if inventory.catalog.is_none() {
        return Ok(());
    }
    for scope in [top, global] {
        if inventory.setting(SettingKind::Config, &scope).is_some() && !has_stored_config(api, &scope).await? {
            inventory.with_server_level.insert(scope);
        }
    }
    Ok(())
}

/// Asks a registrar whether a configuration is stored for `scope` itself.
async fn has_stored_config(api: &Api, scope: &Subject) -> Result<bool, Failure> {
    Ok(api.find(calls::setting(Setting::Config, scope).flag("stored", true)).await?.is_some())
}

/// Reads the configuration or mode of `:.__GLOBAL:`, which contexts inherit.
async fn read_global(api: &Api, kind: SettingKind, inventory: &Inventory) -> Result<Option<FetchedSetting>, Failure> {
    let global = scope_of(&ContextName::global());
    let own = setting(api, kind, &global, false).await?;
    let has_other_contexts = inventory.settings_of(SettingKind::Context).next().is_some();
    if own.is_some() || kind != SettingKind::Config || !has_other_contexts {
        return Ok(own);
    }

    // Before Confluent 7.9.3, contexts inherit the server's default level, which only a level in force reveals.
    let in_force = setting(api, kind, &global, true).await?;
    let level = in_force.and_then(|config| config.value.get(LEVEL).cloned());
    Ok(level.map(|level| FetchedSetting { value: json!({ LEVEL: level }), unknown_members: Vec::new() }))
}

/// Removes from the inventory the defaults that some products show for a context without settings. Such a default stays
/// only if it is in force although `:.__GLOBAL:` has another value.
pub(super) async fn drop_context_defaults(api: &Api, inventory: &mut Inventory) -> Result<(), Failure> {
    let global = scope_of(&ContextName::global());
    let contexts: Vec<_> = inventory.settings_of(SettingKind::Context).map(|(scope, _)| scope.clone()).collect();

    for scope in contexts {
        for (kind, default) in defaults() {
            if inventory.setting(kind, &scope) != Some(&default) {
                continue;
            }
            let overrides_global = inventory.setting(kind, &global).is_some()
                && setting(api, kind, &scope, true).await?.is_some_and(|in_force| in_force.value == default);
            if !overrides_global {
                inventory.settings.remove(&(kind, scope.clone()));
            }
        }
    }
    Ok(())
}

/// Removes a subject's level NONE from the inventory if another level is in force. Apicurio shows NONE for a subject
/// without a level, and a copy of that would switch the checks off.
pub(super) async fn drop_unset_level(api: &Api, subject: &Subject, part: &mut Inventory) -> Result<(), Failure> {
    let kind = SettingKind::Config;
    if part.has_guids() || part.setting(kind, subject) != Some(&json!({ LEVEL: "NONE" })) {
        return Ok(());
    }
    let in_force = setting(api, kind, subject, true).await?;
    if in_force.is_some_and(|config| config.value[LEVEL] != "NONE") {
        part.settings.remove(&(kind, subject.clone()));
    }
    Ok(())
}

/// Removes each subject's mode that equals the inherited one, if the registry shows a mode for every subject, as
/// Karapace and Apicurio do. Copies of these modes would override the target's top level.
pub(super) fn drop_inherited_modes(inventory: &mut Inventory) {
    let subjects: Vec<Subject> = inventory.subjects().into_iter().cloned().collect();
    if subjects.is_empty()
        || inventory.has_guids()
        || subjects.iter().any(|subject| inventory.own_mode(subject).is_none())
    {
        return;
    }
    for subject in inventory.scopes().into_iter().filter(|scope| !scope.is_context()) {
        if inventory.mode(&subject) == inventory.mode(&scope_of(subject.context())) {
            inventory.settings.remove(&(SettingKind::Mode, subject));
        }
    }
}

/// Removes the level NONE from all subjects if the top level has it too. Without a global rule, Apicurio shows NONE for
/// every subject, and copies of these would override a later top level.
pub(super) fn drop_inherited_none(inventory: &mut Inventory) {
    let none = json!({ LEVEL: "NONE" });
    if inventory.setting(SettingKind::Config, &Subject::parse("")) == Some(&none) {
        inventory.settings.retain(|(_, scope), value| scope.is_context() || *value != none);
    }
}
