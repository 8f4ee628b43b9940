//! Gathers the tags and rules of two versions, so that `explain` can look for hazards such as an ended encryption.

use super::exposures::{RegistryRules, SchemaRules};
use super::subject_check::{Effect, SubjectCheck};
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::review::history::contract::{RuledSchema, effective_rules, rules_of};
use crate::review::history::subject_state::StoredVersion;
use crate::review::history::versions::History;
use registrar_client::view::{ConfigRules, ScopeConfig};
use registrar_client::{Failure, RegistryClient};
use registrar_explain::exposure::{Exposures, Role, Surroundings};
use registrar_explain::hazards::{
    Contract, Hazard, HazardKind, InheritedRules, Rules, find_hazards, find_newly_encrypted, find_unfindable,
    find_version_conflicts,
};
use registrar_model::{SchemaType, Subject};
use serde_json::json;

/// Returns the risks in a file's change that a registry would accept, such as a field that is no longer
/// encrypted. It takes the metadata and rules from `registrar.toml`, as they were before and after the change.
/// `role` says whether the file's subjects carry records.
pub(crate) fn find_file_hazards(history: &History, role: Role) -> Result<Vec<Hazard>, Failure> {
    let new = &history.new;
    let old = history.earlier.back();
    let new_json = history.settings.complete(json!({}));
    let old_json = history.earlier_settings.as_ref().unwrap_or(&history.settings).complete(json!({}));
    if old_json == new_json && old.is_some_and(|old| old.has_texts_of(new)) {
        return Ok(Vec::new());
    }

    let old_rules = rules_of(&old_json, "the earlier registrar.toml")?;
    let old = old.map(|schema| RuledSchema { schema, rules: &old_rules });
    let rules = effective_rules(&new_json, old.map(|old| old.rules), &ScopeConfig::default())?;

    let subjects: Vec<_> = history.subjects.iter().map(String::as_str).collect();
    let ruled = RuledSchema { schema: new, rules: &rules };
    let mut hazards = compare(&subjects, old, ruled)?;
    if let Some(old) = old.filter(|old| old.rules.has_field_encryption()) {
        hazards.extend(check_dropped_settings(old.rules, &history.settings));
    }

    // Git does not show which rules an older version had, so its tags are judged by those of the latest.
    let older = history.older.iter().chain(&history.earlier).rev().skip(1);
    let older: Vec<_> =
        older.map(|schema| (schema.own.label.clone(), RuledSchema { schema, rules: &old_rules })).collect();
    let (settings, config) = (&history.settings, &ConfigRules::default());
    let mut declared =
        SchemaRules { schema: new, settings, role, config, expected: &rules, surroundings: Surroundings::default() };
    declared.add_foreign(&settings.project_rules.of_entries);
    hazards.extend(declared.find_added(old, &older)?.added);
    Ok(hazards)
}

/// Returns a warning (`Hazard`) if `registrar.toml` no longer has the `rules`, or the `metadata` with tags, that a
/// schema had before. A new version inherits them, so encryption goes on where the files no longer show it.
fn check_dropped_settings(old: &Rules, new: &Settings) -> Option<Hazard> {
    let had_tags = old.metadata.as_ref().is_some_and(|metadata| !metadata.tags.is_empty());
    let key = match (&new.rules, &new.metadata) {
        (None, _) => "rules",
        (_, None) if had_tags => "metadata",
        _ => return None,
    };
    let message = format!(
        "New versions inherit the {key} that registrar.toml no longer has, so from now on only a command that asks the \
         registry can notice that an encryption ends; keep `{key}` in registrar.toml."
    );
    Some(Hazard::of_schema(HazardKind::RulesUnchecked, message))
}

/// What a new version does to the tags and rules of a subject.
pub(crate) struct ContractReview {
    pub(crate) hazards: Vec<Hazard>,
    pub(crate) exposures: Exposures,
    /// The full names of the fields whose encryption begins.
    pub(crate) newly_encrypted: Vec<String>,
    /// The data contract rules of the subject's configuration in the registry, and those that the new version would
    /// get.
    pub(crate) in_registry: RegistryRules,
}

/// Compares the tags and rules that `new` would get with those of the version before it, and with those that are
/// declared. Returns the risks, the exposures, and the newly encrypted fields.
pub(crate) async fn review_contract(check: &SubjectCheck<'_>, new: &LinkedSchema) -> Result<ContractReview, Failure> {
    let SubjectCheck { client, state, settings, .. } = check;
    let subject = &state.asked;
    let latest = state.latest(client).await?.map(StoredVersion::ruled);
    let config = state.config.as_ref().map_err(Failure::clone)?;
    let expected = effective_rules(&settings.complete(json!({})), latest.map(|latest| latest.rules), config)?;
    let in_registry = RegistryRules { config: config.rules()?, expected, latest: None };

    let ruled = RuledSchema { schema: new, rules: &in_registry.expected };
    let old = check.neighbourhood.predecessor.as_ref().map(|schema| RuledSchema { schema, ..ruled }).or(latest);
    let mut hazards = compare(&[subject], old, ruled)?;
    // The topic of a subject that this very command creates has no keys yet.
    if state.latest_number().is_none() {
        hazards.retain(|hazard| hazard.kind != HazardKind::KeyChanged);
    }

    if new.own.schema_type == SchemaType::Avro {
        hazards.extend(find_version_conflicts(*client, subject, &new.registered).await?);
    }
    if let Some(latest) = latest {
        let names_version = matches!(check.effect, Effect::AddsNumbered | Effect::Reverts(_));
        hazards.extend(check_lookups(client, subject, config, latest.rules, ruled, names_version).await?);
    }

    let mut exposures = Box::pin(check.find_exposures(new, old, &in_registry)).await?;
    hazards.append(&mut exposures.added);
    let newly_encrypted = newly_encrypted(latest, ruled)?;
    Ok(ContractReview { hazards, exposures, newly_encrypted, in_registry })
}

/// Returns a warning (`Hazard`) if producers' lookups would stop finding existing versions once `new` is registered. A
/// lookup inherits the metadata and rules of the latest version, which are `old` until then.
async fn check_lookups(
    client: &RegistryClient,
    subject: &str,
    config: &ScopeConfig,
    old: &Rules,
    new: RuledSchema<'_>,
    names_version: bool,
) -> Result<Option<Hazard>, Failure> {
    if *old == Rules::default() {
        return Ok(None);
    }
    // An invalid schema has a report of its own.
    let Ok(schema) = new.schema.parsed() else { return Ok(None) };
    let inherited = |rules| InheritedRules::new(rules, config).map_err(|error| error.to_string());
    let before = inherited(old)?;
    let after = inherited(new.rules)?.of_next_version(names_version);
    Box::pin(find_unfindable(client, &Subject::parse(subject), &before, &after, Some(&schema))).await
}

pub(crate) fn newly_encrypted(old: Option<RuledSchema<'_>>, new: RuledSchema<'_>) -> Result<Vec<String>, Failure> {
    if !new.rules.has_encryption() {
        return Ok(Vec::new());
    }
    let Ok(schema) = new.schema.parsed() else { return Ok(Vec::new()) };
    let old_schema = old.map(|old| old.schema.parsed()).transpose()?;
    let old = old_schema.as_ref().zip(old).map(|(schema, old)| Contract::new(schema, &[]).with_rules(old.rules));
    Ok(find_newly_encrypted(old, Contract::new(&schema, &[]).with_rules(new.rules)))
}

fn compare(subjects: &[&str], old: Option<RuledSchema<'_>>, new: RuledSchema<'_>) -> Result<Vec<Hazard>, Failure> {
    // An invalid schema has a report of its own.
    let Ok(parsed) = new.schema.parsed() else { return Ok(Vec::new()) };
    let new_version = new.schema.version(parsed);
    let new_contract = Contract::new(&new_version.schema, new_version.parts().1).with_rules(new.rules);
    let old_version = old.map(|old| old.schema.parsed().map(|parsed| old.schema.version(parsed))).transpose()?;
    let old_contract = old_version
        .as_ref()
        .zip(old)
        .map(|(version, old)| Contract::new(&version.schema, version.parts().1).with_rules(old.rules));
    let mut hazards = find_hazards(subjects.first().copied(), old_contract, new_contract);
    for subject in subjects.iter().skip(1) {
        let mut further = find_hazards(Some(subject), old_contract, new_contract);
        further.retain(|hazard| hazards.iter().all(|known| known.kind != hazard.kind));
        hazards.extend(further);
    }
    Ok(hazards)
}
