//! Gathers the tags and rules of two versions, so that `explain` can look for hazards such as an ended encryption.

use super::exposures::SchemaRules;
use crate::project::config::settings::Settings;
use crate::review::history::contract::{RuledSchema, effective_rules, rules_of};
use crate::review::history::versions::History;
use registrar_client::Failure;
use registrar_client::view::{ConfigRules, ScopeConfig};
use registrar_explain::exposure::{Role, Surroundings};
use registrar_explain::hazards::{Contract, Hazard, HazardKind, Rules, find_hazards, find_newly_encrypted};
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

pub(crate) fn newly_encrypted(old: Option<RuledSchema<'_>>, new: RuledSchema<'_>) -> Result<Vec<String>, Failure> {
    if !new.rules.has_encryption() {
        return Ok(Vec::new());
    }
    let Ok(schema) = new.schema.parsed() else { return Ok(Vec::new()) };
    let old_schema = old.map(|old| old.schema.parsed()).transpose()?;
    let old = old_schema.as_ref().zip(old).map(|(schema, old)| Contract::new(schema, &[]).with_rules(old.rules));
    Ok(find_newly_encrypted(old, Contract::new(&schema, &[]).with_rules(new.rules)))
}

pub(super) fn compare(
    subjects: &[&str],
    old: Option<RuledSchema<'_>>,
    new: RuledSchema<'_>,
) -> Result<Vec<Hazard>, Failure> {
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
