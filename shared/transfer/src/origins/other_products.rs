//! Corrects for the ways in which other vendors' registries present their data differently from Confluent's.

use super::server::{ReadOptions, read_without};
use crate::api::{Api, by_id};
use crate::inventory::{Inventory, SettingKind};
use crate::version::{Content, VersionKey};
use registrar_client::{Failure, calls};
use registrar_model::{ContextName, Subject};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const VERSION_PROPERTY: &str = "/properties/confluent:version";

/// The contexts whose subjects a registry of another vendor lists only at `/contexts/NAME/subjects`, and not at
/// `/subjects`.
#[derive(Default)]
pub(super) struct ContextsByPath {
    pub(super) contexts: BTreeSet<ContextName>,
    /// The subjects that a registry lists at `/contexts/NAME/subjects` without a context in their names. It then omits
    /// the context on every route.
    pub(super) unqualified: BTreeSet<Subject>,
}

impl ContextsByPath {
    /// Finds the contexts whose subjects the registry lists only at `/contexts/NAME/subjects`. It asks each context of
    /// the inventory that has no subject in `listed`.
    pub(super) async fn find(api: &Api, listed: &BTreeSet<Subject>, inventory: &Inventory) -> Result<Self, Failure> {
        let mut found = Self::default();
        for (scope, _) in inventory.settings_of(SettingKind::Context) {
            let context = scope.context();
            if context.is_global() || listed.iter().any(|subject| subject.context() == context) {
                continue;
            }

            let names = api.within(context).list(calls::subjects().flag("deleted", true)).await?;
            for name in names.unwrap_or_default() {
                found.contexts.insert(context.clone());
                if Subject::parse(&name).context().is_default() {
                    found.unqualified.insert(Subject::new(context.clone(), &name));
                }
            }
        }
        Ok(found)
    }

    /// Reads each context that the registry shows only below `/contexts/NAME`, and adds its versions and settings to
    /// the inventory.
    pub(super) async fn read(
        &self,
        api: &Api,
        skips: &dyn Fn(&Subject) -> bool,
        inventory: &mut Inventory,
    ) -> Result<(), Failure> {
        for context in &self.contexts {
            let inner = api.within(context);
            let moved = |subject: &Subject| Subject::new(context.clone(), subject.name());
            let reading = ReadOptions { skips_catalog: true, is_one_context: true, ..ReadOptions::default() };
            let mut part =
                Box::pin(read_without(&inner, &BTreeSet::new(), &|subject| skips(&moved(subject)), reading)).await?;

            for (key, version) in part.versions {
                inventory.insert(VersionKey::new(&moved(&key.subject), key.number), version);
            }
            inventory
                .settings
                .extend(part.settings.into_iter().map(|((kind, scope), value)| ((kind, moved(&scope)), value)));
            inventory
                .unknown_members
                .extend(part.unknown_members.into_iter().map(|(scope, names)| (moved(&scope), names)));
            inventory.skipped.extend(part.skipped.iter().map(moved));
            inventory.notes.append(&mut part.notes);
            part.highest_ids.into_values().for_each(|id| inventory.raise(context, id));
        }
        Ok(())
    }
}

/// Corrects each version to the content that the registry returns for its id, since that is what consumers get.
///
/// The two can differ in other products. A registry may add the property `confluent:version` to each version that it
/// shows, or give one id to texts that differ in `doc`. Only these two differences are corrected.
pub(super) async fn take_contents_of_ids(api: &Api, inventory: &mut Inventory) -> Result<(), Failure> {
    let doubtful_ids = ids_with_doubtful_content(inventory);
    let read = async |(context, id): (ContextName, u32)| {
        let response = api.find(by_id(&context, id, false).whole()).await?;
        let content =
            response.map(Content::answered).transpose().map_err(|error| api.fault(&format!("id {id}: {error}")))?;
        Ok(content.map(|content| ((context, id), content)))
    };
    let mut contents_by_id: BTreeMap<_, _> =
        api.workers.each("reading ids", doubtful_ids, read).await?.into_iter().flatten().collect();
    contents_by_id.values_mut().for_each(Content::tidy);

    for (key, version) in &mut inventory.versions {
        let Some(id_content) = contents_by_id.get(&(key.subject.context().clone(), version.id)) else { continue };
        let version_content = &mut version.content;
        if has_version_property(version_content) && !has_version_property(id_content) {
            remove_version_property(version_content);
        }
        if version_content.schema != id_content.schema
            && without_docs(version_content).is_some_and(|text| Some(text) == without_docs(id_content))
        {
            version_content.schema.clone_from(&id_content.schema);
            inventory.notes.insert(format!("{key} gets the `doc` that the source shows for its id {}", version.id));
        }
    }
    Ok(())
}

/// Returns the ids whose versions differ in content, or have a `confluent:version` that the registry may have added.
fn ids_with_doubtful_content(inventory: &Inventory) -> BTreeSet<(ContextName, u32)> {
    let mut first_contents = BTreeMap::new();
    let mut ids = BTreeSet::new();
    for (key, version) in &inventory.versions {
        let id = (key.subject.context().clone(), version.id);
        let differs = *first_contents.entry(id.clone()).or_insert(&version.content) != &version.content;
        // A guid covers the metadata, so a matching one shows that the property was registered.
        if differs || (has_version_property(&version.content) && version.content.guid().ok() != version.guid) {
            ids.insert(id);
        }
    }
    ids
}

fn has_version_property(content: &Content) -> bool {
    content.metadata.as_ref().is_some_and(|metadata| metadata.pointer(VERSION_PROPERTY).is_some())
}

fn remove_version_property(content: &mut Content) {
    if let Some(properties) = content.metadata.as_mut().and_then(|metadata| metadata["properties"].as_object_mut()) {
        properties.remove("confluent:version");
    }
    content.tidy();
    content.metadata.take_if(|metadata| metadata.as_object().is_some_and(serde_json::Map::is_empty));
}

fn without_docs(content: &Content) -> Option<Value> {
    if content.schema_type != "AVRO" {
        return None;
    }
    let mut schema: Value = serde_json::from_str(&content.schema).ok()?;
    let mut open = vec![&mut schema];
    while let Some(value) = open.pop() {
        match value {
            Value::Array(items) => open.extend(items),
            Value::Object(members) => {
                members.remove("doc");
                open.extend(members.iter_mut().filter(|(name, _)| *name != "default").map(|(_, value)| value));
            }
            _ => {}
        }
    }
    Some(schema)
}
