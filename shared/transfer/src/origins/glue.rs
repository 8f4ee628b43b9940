//! Reads an AWS Glue schema registry. Its versions have UUIDs, so the import gives them ids.

use crate::inventory::{Inventory, LEVEL, SettingKind};
use crate::version::{Content, StoredState, StoredVersion, VersionKey};
use registrar_client::{AwsReader, Failure, Workers};
use registrar_model::Subject;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashMap};

/// The UUID by which AWS Glue identifies each schema version.
pub(crate) type Uuids = BTreeMap<VersionKey, String>;

/// Reads all schemas of a Glue registry, and the UUID of each version. Every id is 0 until [`assign_ids`].
pub(crate) async fn read(
    glue: &AwsReader,
    registry: &str,
    suffix: &str,
    workers: Workers,
) -> Result<(Inventory, Uuids), Failure> {
    let schemas = list(glue, "AWSGlue.ListSchemas", json!({ "RegistryId": { "RegistryName": registry } })).await?;
    let read = async |entry: Value| read_schema(glue, registry, member(&entry, "SchemaName")?, suffix).await;
    let mut inventory = Inventory::default();
    let mut uuids = Uuids::new();
    for (part, named) in workers.each("reading", schemas, read).await? {
        part.left_out.iter().for_each(|(what, &count)| inventory.leave_out(what, count));
        inventory.versions.extend(part.versions);
        inventory.settings.extend(part.settings);
        inventory.notes.extend(part.notes);
        uuids.extend(named);
    }
    Ok((inventory, uuids))
}

/// Reads one schema of Glue as a subject, with its compatibility level and its available versions. Returns that subject
/// as an inventory in which every id is still 0, and Glue's UUID of each version.
async fn read_schema(
    glue: &AwsReader,
    registry: &str,
    name: &str,
    suffix: &str,
) -> Result<(Inventory, Uuids), Failure> {
    let request = json!({ "SchemaId": { "RegistryName": registry, "SchemaName": name } });
    let schema = glue.call("AWSGlue.GetSchema", &request).await?;
    let subject = Subject::parse(&format!("{name}{suffix}"));
    let mut inventory = Inventory::default();
    let mut uuids = Uuids::new();

    let has_description = schema["Description"].as_str().is_some_and(|text| !text.is_empty());
    inventory.leave_out("descriptions", usize::from(has_description));
    match member::<&str>(&schema, "Compatibility")? {
        "DISABLED" => inventory.set(SettingKind::Mode, subject.clone(), json!("READONLY"))?,
        level => {
            inventory.set(
                SettingKind::Config,
                subject.clone(),
                json!({ LEVEL: level.replace("_ALL", "_TRANSITIVE") }),
            )?;
            if let Some(checkpoint) = schema["SchemaCheckpoint"].as_u64()
                && checkpoint > 1
                && level.ends_with("_ALL")
            {
                inventory.leave_out("checkpoints", 1);
                inventory.notes.insert(format!(
                    "{subject}: Glue compares new versions only with those from {checkpoint} on, and registrar with all of them"
                ));
            }
        }
    }

    for entry in list(glue, "AWSGlue.ListSchemaVersions", request).await? {
        let key = VersionKey::new(&subject, member(&entry, "VersionNumber")?);
        if entry["Status"] != "AVAILABLE" {
            inventory.notes.insert(format!("{key} is left out: its status is {}", entry["Status"]));
            inventory.leave_out("versions that are not AVAILABLE", 1);
            continue;
        }

        let uuid: String = member(&entry, "SchemaVersionId")?;
        let version = glue.call("AWSGlue.GetSchemaVersion", &json!({ "SchemaVersionId": uuid })).await?;
        let content = Content {
            schema_type: member(&schema, "DataFormat")?,
            schema: member(&version, "SchemaDefinition")?,
            ..Content::default()
        };
        inventory.insert(
            key.clone(),
            StoredVersion { id: 0, guid: None, deleted: false, state: StoredState::default(), note: None, content },
        );
        uuids.insert(key, uuid);
    }
    Ok((inventory, uuids))
}

async fn list(glue: &AwsReader, target: &str, mut request: Value) -> Result<Vec<Value>, Failure> {
    let mut entries = Vec::new();
    request["MaxResults"] = json!(100);
    loop {
        let page = glue.call(target, &request).await?;
        entries.extend(member::<Vec<Value>>(&page, "Schemas")?);
        let Some(token) = page["NextToken"].as_str().filter(|token| !token.is_empty()) else { return Ok(entries) };
        request["NextToken"] = token.into();
    }
}

fn member<'a, T: Deserialize<'a>>(answer: &'a Value, name: &str) -> Result<T, String> {
    T::deserialize(&answer[name]).map_err(|error| format!("{name} in a response of Glue is not understood: {error}"))
}

/// Gives each version from Glue the id that its schema has on the target, or else a new one of at least `lowest`. So a
/// second import finds the ids of the first.
pub(crate) fn assign_ids(source: &mut Inventory, target: &Inventory, lowest: u32) {
    let mut known: HashMap<_, _> =
        target.versions.iter().map(|(key, found)| ((key.subject.context(), &found.content), found.id)).collect();
    let mut highest_ids = target.highest_ids.clone();
    for (key, StoredVersion { id, content, .. }) in &mut source.versions {
        let context = key.subject.context();
        let draw = || {
            let highest = highest_ids.entry(context.clone()).or_default();
            *highest = highest.saturating_add(1).max(lowest);
            *highest
        };
        *id = match target.versions.get(key).filter(|found| found.content == *content) {
            Some(found) => found.id,
            None => *known.entry((context, content)).or_insert_with(draw),
        };
    }
}
