//! Finds what a registry would refuse of a folder of schemas, so that `apply` does not stop half-way.

use super::is_applied;
use crate::api::Api;
use crate::finding::{Finding, FindingKind};
use crate::inventory::{Inventory, LEVEL, SettingKind};
use crate::version::VersionKey;
use crate::{config, soundness};
use registrar_bodies::config::ConfigError;
use registrar_bodies::content::content_of;
use registrar_bodies::read::{Body, BodyError, parse};
use registrar_client::Failure;
use registrar_client::calls::Setting;
use registrar_client::{Transport, view};
use registrar_formats::Schema;
use registrar_formats::succession::reserved_fields;
use registrar_model::{Level, Metadata, Mode, Subject, Update};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Returns the faults of the folder's versions and configurations that show without a registry.
pub(super) fn of_folder(folder: &Inventory) -> Vec<Finding> {
    let mut faults = soundness::check(folder);
    faults.retain(|fault| fault.kind != FindingKind::Id);

    for key in folder.versions.keys().filter(|key| is_applied(folder, key)) {
        faults.extend(read_version(folder, key).err());
        faults.extend(unusable_targets(folder, key));
    }

    for (scope, config) in folder.settings_of(SettingKind::Config) {
        if let Err(why) = check_config(config) {
            faults.push(Finding::new(FindingKind::Setting(SettingKind::Config), scope, format!("subject.json: {why}")));
        }
    }
    faults
}

fn unusable_targets<'a>(folder: &'a Inventory, key: &'a VersionKey) -> impl Iterator<Item = Finding> {
    let targets = folder.versions[key].content.targets(key);
    targets.filter(|target| folder.versions.contains_key(target) && !is_applied(folder, target)).map(|target| {
        let number = key.number;
        let message =
            format!("version {number} refers to {target}, which is disabled, soft-deleted or hidden by an alias");
        Finding::new(FindingKind::Reference, &key.subject, message)
    })
}

/// Reads a version's text, metadata and rules as a registry does, and returns its schema and metadata.
fn read_version(folder: &Inventory, key: &VersionKey) -> Result<(Schema, Option<Metadata>), Finding> {
    let schema = soundness::parsed(folder, key)?;
    let invalid = |why| Finding::text(&key.subject, format!("version {} in subject.json: {why}", key.number));
    let content = content_of(&json!(folder.versions[key].content).to_string()).map_err(invalid)?;
    Ok((schema, content.metadata))
}

/// Returns why a version that is to be registered breaks the reserved fields of its metadata, if the folder's
/// configuration has `validateFields`. The registry cannot be asked before it has that configuration.
pub(super) fn reserved_field(folder: &Inventory, key: &VersionKey) -> Option<String> {
    if folder.setting(SettingKind::Config, &key.subject)?["validateFields"] != true {
        return None;
    }
    let mut earlier =
        folder.versions_of(&key.subject).map(|(one, _)| one).filter(|one| *one < key && is_applied(folder, one));
    let old = earlier.next_back().and_then(|one| read_version(folder, one).ok()?.1);
    let (schema, own) = read_version(folder, key).ok()?;
    reserved_fields(&schema, own.as_ref().or(old.as_ref()), old.as_ref()).into_iter().next()
}

/// Reads a configuration as a registry does, and checks its rules.
fn check_config(config: &Value) -> Result<(), String> {
    let request = config::request(config).to_string();
    let Body::Present(body) = parse(request.as_bytes()).map_err(|BodyError(why)| why)? else { return Ok(()) };
    let update = registrar_bodies::config::read(body.root()).map_err(|error| match error {
        ConfigError::Body(BodyError(why)) => why,
        ConfigError::UnknownLevel => {
            let levels: Vec<_> = Level::ALL.iter().map(|level| level.name()).collect();
            format!("{} is no level; the levels are {}", config[LEVEL], levels.join(", "))
        }
    })?;

    // A registry would store no policy, and say nothing.
    if update.policy == Update::Clear && !config["compatibilityPolicy"].is_null() {
        return Err(format!("{} is no compatibilityPolicy", config["compatibilityPolicy"]));
    }
    for (name, rules) in [("defaultRuleSet", &update.default_rule_set), ("overrideRuleSet", &update.override_rule_set)]
    {
        if let Update::Set(rules) = rules {
            rules.validate().map_err(|error| format!("{name}: {error}"))?;
        }
    }
    Ok(())
}

/// Returns a refusal for each subject or context whose mode in the registry forbids a step of the plan.
pub(super) async fn of_modes(api: &Api, plan: &[Finding]) -> Result<Vec<Finding>, Failure> {
    let mut registers = BTreeMap::<_, bool>::new();
    for step in plan {
        *registers.entry(&step.subject).or_default() |= step.version.is_some();
    }

    let check = async |(scope, registers): (&Subject, bool)| {
        let call = view::in_force(Setting::Mode, scope);
        let response = api.respond(&call).await?;
        // Some products have no modes, and a caller may be allowed to write but not to read them.
        if response.status().is_client_error() || view::is_unsupported(&response) {
            return Ok(None);
        }
        let mode = api.read(&call, &response)?["mode"].as_str().and_then(Mode::parse);
        let refusing = mode.filter(|mode| mode.is_read_only() || (registers && mode.takes_ids()));
        let message = |mode: Mode| format!("it is in {} mode in the registry", mode.name());
        Ok(refusing.map(|mode| Finding::new(FindingKind::Setting(SettingKind::Mode), scope, message(mode))))
    };
    Ok(api.workers.each("reading modes", registers, check).await?.into_iter().flatten().collect())
}
