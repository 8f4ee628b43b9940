//! Gathers the tags and rules of two versions, so that `explain` can look for hazards such as an ended encryption.

use super::finding::Finding;
use super::history::History;
use super::locate::locate;
use crate::registered;
use crate::settings::Settings;
use crate::text::LinkedSchema;
use registrar_client::{Error, RegistryClient, Whole, calls};
use registrar_explain::hazards::{Contract, Hazard, Rules, find_hazards, find_version_conflicts};
use registrar_model::SchemaType;
use serde_json::{Value, json};

/// A schema with the metadata and rules that hold for it.
#[derive(Clone, Copy)]
struct RuledSchema<'a> {
    schema: &'a LinkedSchema,
    rules: &'a Rules,
}

/// Returns the hazards of a file as warnings, by the rules of `registrar.toml` before and after the change.
pub(super) fn find_file_hazards(history: &History) -> Result<Vec<Finding>, Error> {
    let new = &history.new;
    let old = history.earlier.back();
    let new_json = history.settings.complete(json!({}));
    let old_json = history.earlier_settings.as_ref().unwrap_or(&history.settings).complete(json!({}));
    if old_json == new_json && old.is_some_and(|old| old.has_texts_of(new)) {
        return Ok(Vec::new());
    }
    // Invalid rules were never pushed, and their repair must pass.
    let old_rules = Rules::from_json(&old_json).ok();
    let old = old.zip(old_rules.as_ref()).map(|(schema, rules)| RuledSchema { schema, rules });
    let rules = match effective_rules(&new_json, old, &Value::Null) {
        Ok(rules) => rules,
        Err(error) => return Ok(vec![Finding { is_warning: true, ..Finding::new("NOT_CHECKED", error.message) }]),
    };
    let subjects: Vec<_> = history.subjects.iter().map(String::as_str).collect();
    Ok(into_warnings(compare(&subjects, old, RuledSchema { schema: new, rules: &rules })?, new))
}

/// Returns the hazards of a schema as warnings, against the latest version of a subject.
pub async fn find_subject_hazards(
    client: &RegistryClient,
    subject: &str,
    new: &LinkedSchema,
    settings: &Settings,
) -> Result<Vec<Finding>, Error> {
    let latest = read_latest(client, subject).await?;
    let old = latest.as_ref().map(|(schema, rules)| RuledSchema { schema, rules });
    let config = registered::config(client, subject).await?;
    let rules = effective_rules(&settings.complete(json!({})), old, &config)?;
    let mut hazards = compare(&[subject], old, RuledSchema { schema: new, rules: &rules })?;
    if new.own.schema_type == SchemaType::Avro {
        hazards.extend(find_version_conflicts(&client.typed(), subject, &new.registered).await?);
    }
    Ok(into_warnings(hazards, new))
}

async fn read_latest(client: &RegistryClient, subject: &str) -> Result<Option<(LinkedSchema, Rules)>, Error> {
    let Some(latest) = registered::latest(client, subject).await? else { return Ok(None) };
    let Whole { typed, json } = client.schema(calls::version(subject, latest.version).read_as()).await?;
    let label = format!("subject:{subject}@{}", latest.version);
    let rules = Rules::from_json(&json).map_err(|error| format!("the rules of {label} cannot be read: {error}"))?;
    Ok(Some((registered::linked(client, typed, label).await?, rules)))
}

fn effective_rules(given: &Value, old: Option<RuledSchema<'_>>, config: &Value) -> Result<Rules, Error> {
    let rules = Rules::from_json(given).and_then(|rules| rules.effective(old.map(|old| old.rules), config));
    rules.map_err(|error| format!("the metadata and rules cannot be read, so they are not checked: {error}").into())
}

fn compare(subjects: &[&str], old: Option<RuledSchema<'_>>, new: RuledSchema<'_>) -> Result<Vec<Hazard>, Error> {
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

fn into_warnings(hazards: Vec<Hazard>, schema: &LinkedSchema) -> Vec<Finding> {
    let mut warnings: Vec<_> = hazards.into_iter().map(Finding::hazard).collect();
    locate(warnings.iter_mut(), schema);
    warnings
}
