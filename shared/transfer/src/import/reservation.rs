//! Raises the target's id counters, so that it does not assign a schema id that the source has used.

use super::floor::GAP;
use super::modes;
use crate::api::Api;
use crate::inventory::Inventory;
use registrar_client::{Failure, calls};
use registrar_model::{ContextName, IdRange, Subject};
use serde_json::json;
use std::collections::BTreeSet;

pub(super) const SUBJECT: &str = "registrar-import-highest-id";
/// The id from which a second writer should count. The clock gives no registry a first id near it.
const FIRST_OF_STANDBYS: u32 = 1_000_000_000;

/// Raises the id counter of each context on the target to the source's highest id. The import may not have written that
/// id, because its schema was skipped, was permanently deleted, or is in one of the `failed_subjects`. With
/// `keeps_gap`, the counter is raised further, because the source may have assigned more ids.
///
/// Confluent's API has no route for that, so a placeholder schema is imported with that id, and then deleted. No record
/// is valid under that schema.
pub(super) async fn raise_counters(
    api: &Api,
    source: &Inventory,
    target: &Inventory,
    failed_subjects: &BTreeSet<&Subject>,
    keeps_gap: bool,
) -> Result<(), Failure> {
    for (context, highest_id) in &source.highest_ids {
        let after_gap = highest_id.checked_add(GAP - 1).filter(|id| *id < IdRange::ALL.last().get());
        let highest_id = &if keeps_gap { after_gap.unwrap_or(*highest_id) } else { *highest_id };
        let placeholder = Subject::new(context.clone(), SUBJECT);
        if target.has_versions(&placeholder) {
            remove(api, &placeholder).await?;
        }

        let was_reached_before = target.highest_ids.get(context).is_some_and(|target_id| target_id >= highest_id);
        if !was_reached_before && !has_written_id(api, source, context, *highest_id, failed_subjects).await? {
            use_up_id(api, &placeholder, *highest_id).await?;
        }
    }
    Ok(())
}

/// Returns whether the import has given the target a version with `id`, or a higher id, in a context.
async fn has_written_id(
    api: &Api,
    source: &Inventory,
    context: &ContextName,
    id: u32,
    failed_subjects: &BTreeSet<&Subject>,
) -> Result<bool, Failure> {
    for (key, version) in &source.versions {
        if key.subject.context() != context || version.id < id {
            continue;
        }

        // A subject may have failed in a DEK or in another version, so ask whether it has this version.
        let is_written = !failed_subjects.contains(&key.subject)
            || api.version(key).await?.is_some_and(|copy| copy.stored.id == version.id);
        if is_written {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Imports a schema with `id` into the `placeholder` subject, and then removes that subject, even after a failure.
async fn use_up_id(api: &Api, placeholder: &Subject, id: u32) -> Result<(), Failure> {
    modes::switch(api, placeholder).await?;
    let schema = json!({ "title": SUBJECT, "not": {} }).to_string();
    let body = json!({ "id": id, "version": 1, "schemaType": "JSON", "schema": schema });
    let import_result = api.change(calls::register(placeholder, body)).await;

    remove(api, placeholder).await?;
    import_result?;
    Ok(())
}

/// Returns the names of the temporary subjects, one in each context, in which [`raise_counters`] may register a
/// placeholder schema to raise the target's id counter.
pub(super) fn placeholders(source: &Inventory) -> impl Iterator<Item = String> {
    source.highest_ids.keys().map(|context| Subject::new(context.clone(), SUBJECT).to_string())
}

/// Permanently deletes a placeholder subject, which only served to raise an id counter, and its mode, if they exist.
pub(super) async fn remove(api: &Api, subject: &Subject) -> Result<(), Failure> {
    api.change_if_present(calls::delete_subject(subject)).await?;
    api.change_if_present(calls::delete_subject(subject).flag("permanent", true)).await?;
    modes::give_back(api, subject, None).await
}

/// Reads the range from which a registry gives ids to new schemas. Returns all ids if it reports no range.
pub(super) async fn range(api: &Api) -> Result<IdRange, Failure> {
    let deployment = api.find_if_supported(calls::deployment()).await?.unwrap_or_default();
    Ok(deployment.id_range.as_deref().and_then(IdRange::parse).unwrap_or(IdRange::ALL))
}

/// Fails if the source's ids have reached the target's id range, or will with the next id.
pub(super) fn check_range(range: IdRange, source: &Inventory) -> Result<(), String> {
    let highest = source.highest_ids.values().copied().max().unwrap_or(0);
    if range.first().get() > highest.saturating_add(1) {
        return Ok(());
    }
    Err(format!(
        "the target gives out the ids {range}, and the source is at {highest}; for --watch, start every process of the target \
         with a range far above that, such as REGISTRAR_ID_RANGE={}-{}",
        highest.saturating_add(1_000_000).max(FIRST_OF_STANDBYS),
        IdRange::ALL.last()
    ))
}
