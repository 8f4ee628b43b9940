//! Reads single subjects of a registry, for an incremental copy that knows which have changed.

use super::schema_list::SchemaList;
use super::server::read_subject;
use crate::api::Api;
use crate::inventory::{Inventory, SettingKind, shown};
use registrar_client::{Failure, Transport, calls, view};
use registrar_model::Subject;
use serde_json::Value;
use std::collections::BTreeSet;

/// The size of the first page of a subject's schemas. It is small, because the list also has the schemas of other
/// subjects whose names begin with the same text.
const FIRST_PAGE: usize = 16;
const LARGEST_PAGE: usize = 256;

/// Reads the versions, configuration and mode of each of `subjects` from the registry, and replaces what `inventory`
/// has of them. If any read fails, `inventory` stays unchanged.
pub(crate) async fn read_into(
    api: &Api,
    subjects: &BTreeSet<Subject>,
    inventory: &mut Inventory,
) -> Result<(), Failure> {
    let one = async |subject| Ok((subject, read(api, subject).await?));
    for (subject, part) in api.workers.each("reading", subjects, one).await? {
        replace(inventory, subject, part);
    }
    Ok(())
}

/// Replaces the versions, configuration and mode that an inventory has of a subject.
pub(crate) fn replace(inventory: &mut Inventory, subject: &Subject, part: Inventory) {
    let old: Vec<_> = inventory.versions_of(subject).map(|(key, _)| key.clone()).collect();
    for key in &old {
        inventory.versions.remove(key);
    }
    for kind in [SettingKind::Config, SettingKind::Mode] {
        inventory.settings.remove(&(kind, subject.clone()));
    }
    inventory.settings.extend(part.settings);
    inventory.unknown_members.remove(subject);
    inventory.unknown_members.extend(part.unknown_members);
    for (key, version) in part.versions {
        inventory.insert(key, version);
    }
}

/// Reads the versions, configuration and mode of a subject.
pub(crate) async fn read(api: &Api, subject: &Subject) -> Result<Inventory, Failure> {
    let listed = listed(api, subject).await?;
    let part = Box::pin(read_subject(api, subject, &listed)).await?;
    if !part.is_alias(subject) {
        return Ok(part);
    }
    // Only the list shows the versions behind an alias, so here it must be whole.
    let whole = SchemaList::of_subject(api, subject, true).await?;
    Ok(Inventory { versions: whole.hidden_versions(api, subject).await?, ..part })
}

/// Reads the versions, configuration and mode of a subject. If it has versions and no mode of its own, the mode that it
/// inherits is recorded as its own.
pub(crate) async fn read_with_mode(api: &Api, subject: &Subject) -> Result<Inventory, Failure> {
    let mut part = read(api, subject).await?;
    if part.has_versions(subject)
        && part.own_mode(subject).is_none()
        && let Some(in_force) = api.find(view::in_force(calls::Setting::Mode, subject)).await?
    {
        part.set(SettingKind::Mode, subject.clone(), in_force["mode"].clone())?;
    }
    Ok(part)
}

/// Returns the versions of a subject that `GET /schemas` lists. The list only saves requests for single versions, so an
/// error response ends it and is no failure.
async fn listed(api: &Api, subject: &Subject) -> Result<SchemaList, Failure> {
    let mut listed = SchemaList::default();
    let mut limit = FIRST_PAGE;
    loop {
        let known = listed.inventory.versions.len();
        let call = calls::schemas().flag("deleted", true).with("subjectPrefix", shown(subject));
        let response = api.respond(&call.with("offset", known).with("limit", limit)).await?;
        let entries: Vec<Value> = serde_json::from_slice(response.body()).unwrap_or_default();
        for entry in entries {
            listed.add_if_of(subject, entry);
        }
        if listed.inventory.versions.len() < known + limit {
            return Ok(listed);
        }
        limit = LARGEST_PAGE.min(4 * limit);
    }
}
