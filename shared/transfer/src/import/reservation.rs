//! Keeps the target from giving out an id that the source has given out.

use super::modes;
use crate::api::Api;
use crate::inventory::Inventory;
use registrar_client::{Error, calls};
use registrar_model::{IdRange, Subject};
use serde_json::json;
use std::collections::BTreeSet;

pub(super) const SUBJECT: &str = "registrar-import-highest-id";

/// Raises the counters of the target to the highest ids of the source, which may be skipped, permanently deleted, or of
/// a subject that has `failed`. The API has one way: a schema is imported with that id, and deleted. No record is valid
/// under that schema.
pub(super) async fn raise_counters(
    api: &Api,
    source: &Inventory,
    target: &Inventory,
    failed: &BTreeSet<&Subject>,
) -> Result<(), Error> {
    for (context, id) in &source.highest_ids {
        let subject = Subject::new(context.clone(), SUBJECT);
        if target.has_versions(&subject) {
            remove(api, &subject).await?;
        }

        let mut is_reached = target.highest_ids.get(context).is_some_and(|reached| reached >= id);
        for (key, one) in source.versions.iter().filter(|(key, one)| key.subject.context() == context && one.id >= *id)
        {
            // A subject may have failed in a DEK or in another version, and have this one. Its id is then taken.
            is_reached = is_reached
                || !failed.contains(&key.subject)
                || api.version(key).await?.is_some_and(|found| found.stored.id == one.id);
        }

        if !is_reached {
            modes::switch(api, &subject).await?;
            let schema = json!({ "title": SUBJECT, "not": {} }).to_string();
            let body = json!({ "id": id, "version": 1, "schemaType": "JSON", "schema": schema });
            let imported = api.change(calls::register(&subject, body)).await;
            remove(api, &subject).await?;
            imported?;
        }
    }
    Ok(())
}

/// Returns the subjects that [`raise_counters`] may write.
pub(super) fn placeholders(source: &Inventory) -> impl Iterator<Item = String> {
    source.highest_ids.keys().map(|context| Subject::new(context.clone(), SUBJECT).to_string())
}

/// Removes a placeholder with its mode, as far as they exist.
pub(super) async fn remove(api: &Api, subject: &Subject) -> Result<(), Error> {
    api.change_if_present(calls::delete_subject(subject)).await?;
    api.change_if_present(calls::delete_subject(subject).flag("permanent", true)).await?;
    modes::give_back(api, subject, None).await
}

/// Reads the range of the ids that the target's own writers get.
pub(super) async fn range(api: &Api) -> Result<IdRange, Error> {
    let deployment = api.find_if_supported(calls::deployment()).await?.unwrap_or_default();
    Ok(deployment.id_range.as_deref().and_then(IdRange::parse).unwrap_or(IdRange::ALL))
}

/// Refuses a range that the source has reached, or reaches with its next id.
pub(super) fn check_range(range: IdRange, source: &Inventory) -> Result<(), String> {
    let highest = source.highest_ids.values().copied().max().unwrap_or(0);
    if range.first().get() > highest.saturating_add(1) {
        return Ok(());
    }
    Err(format!(
        "the target gives out the ids {range}, and the source is at {highest}; for --watch, start every process of the target \
         with a range far above that, such as REGISTRAR_ID_RANGE={}-{}",
        highest.saturating_add(1_000_000),
        IdRange::ALL.last()
    ))
}
