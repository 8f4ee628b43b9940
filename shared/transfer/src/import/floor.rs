//! Reserves the source's schema ids on the target before an import that restores a registry, so that the target gives
//! none of them to a new schema.

use super::ImportOptions;
use crate::api::Api;
use crate::inventory::Inventory;
use registrar_api::{MAX_RESERVED_CONTEXTS, ReservedIds};
use registrar_client::view::is_refusal;
use registrar_client::{ErrorKind, Failure, calls};
use registrar_model::ContextName;
use serde_json::json;
use std::collections::BTreeMap;

/// The schema ids that an import's source has assigned, even to subjects that are not copied. The target must not give
/// them to new schemas.
#[derive(Default)]
pub(super) struct GivenIds {
    /// The lowest id that the source gives a new schema in any context, if it was itself restored with such a limit.
    pub(super) floor: Option<u32>,
    /// The source's highest id in each context that is not skipped, by the context's name on the target.
    pub(super) highest: BTreeMap<ContextName, u32>,
}

impl GivenIds {
    /// Fails if `--first-id` is not above the source's highest id or is beyond the target's id range, or if the target
    /// is no registrar. Without that option, it checks nothing.
    pub(super) async fn check(&self, api: &Api, options: &ImportOptions, target: &Inventory) -> Result<(), Failure> {
        let Some(first_id) = options.first_id else { return Ok(()) };
        let last = self.highest.values().copied().max().unwrap_or(0);
        if first_id <= last {
            return Err(ErrorKind::Usage
                .because(format!("--first-id {first_id} is too low: the source has assigned id {last}")));
        }
        if target.catalog.is_none() {
            return Err(
                ErrorKind::NeedsRegistrar.because("--first-id needs a registrar as the target; nothing is written")
            );
        }
        let range = super::reservation::range(api).await?;
        if first_id > range.last().get() {
            return Err(
                ErrorKind::Usage.because(format!("--first-id {first_id} is above the id range of the target, {range}"))
            );
        }
        Ok(())
    }

    /// Returns the warnings for an import from an export: the target may reuse the version numbers that the source
    /// assigned after the export and, without `first_id`, also the schema ids.
    pub(super) fn warnings(&self, first_id: Option<u32>) -> Vec<String> {
        let versions = "warning: version numbers that were assigned after the export may be used again".to_owned();
        if first_id.is_some() {
            return vec![versions];
        }
        let lowest = self.floor.unwrap_or(1);
        let from = |(context, id): (&ContextName, &u32)| {
            format!("from {} on in context {}", id.saturating_add(1).max(lowest), context.as_str())
        };
        let mut places: Vec<_> = self.highest.iter().map(from).collect();
        places.push(format!("from {lowest} on in any other context"));
        let ids = format!(
            "warning: ids that were assigned after the export may be given out again, {}; to prevent that, run this command with a \
             --first-id above all ids that were ever assigned, before any producer writes",
            places.join(", ")
        );
        vec![ids, versions]
    }

    /// Keeps the target from giving new schemas the ids that the source has used. If `--first-id` or the source sets a
    /// lowest id for new schemas in every context, it stores that on the target. If the target replaces the source of
    /// an export, it also raises each context's id counter.
    ///
    /// If the target refuses, that is only a warning, unless it refuses the lowest id and the user has given
    /// `--first-id`.
    pub(super) async fn reserve(
        &self,
        api: &Api,
        options: &ImportOptions,
        target: &mut Inventory,
        replaces_source: bool,
    ) -> Result<(), Failure> {
        // The floor applies to all contexts, so a partial import into a registry in use does not copy it.
        let is_whole = options.only.is_empty() && options.mapping.map_context.is_empty();
        let source_floor = if replaces_source || is_whole { self.floor } else { None };
        let floor = options.first_id.max(source_floor);
        if let Some(first_id) = floor
            && floor > target.first_id
        {
            if self.floor.is_some() {
                (options.note)("warning: version numbers that a restore of the source has lost may be used again");
            }
            let refusal =
                send_reservation(api, target, ReservedIds { first_id: floor, ..ReservedIds::default() }).await?;
            match refusal {
                None => self.highest.keys().for_each(|context| target.raise(context, first_id.saturating_sub(1))),
                Some(why) if options.first_id.is_some() => {
                    return Err(format!("the target does not take --first-id, so nothing is written: {why}").into());
                }
                Some(why) => (options.note)(&format!(
                    "warning: a restore of the source has lost ids below {first_id}, which a new context of the target may give out again: {why}"
                )),
            }
        }

        if replaces_source && options.is_of_export {
            self.raise_counters(api, options, target).await?;
        }
        Ok(())
    }

    /// Raises each id counter of the target that is below the source's highest id in that context.
    async fn raise_counters(&self, api: &Api, options: &ImportOptions, target: &mut Inventory) -> Result<(), Failure> {
        let behind: Vec<_> =
            self.highest.iter().filter(|&(context, id)| target.highest_ids.get(context) < Some(id)).collect();
        for group in behind.chunks(MAX_RESERVED_CONTEXTS) {
            let highest_ids = group.iter().map(|&(context, &id)| (context.as_str().to_owned(), id)).collect();
            if let Some(why) = send_reservation(api, target, ReservedIds { first_id: None, highest_ids }).await? {
                (options.note)(&format!(
                    "warning: the target may give out any id of the export that it has not imported: {why}"
                ));
                break;
            }
            for &(context, &id) in group {
                target.raise(context, id);
            }
        }
        Ok(())
    }
}

/// Asks the target never to give these ids to new schemas. Returns the reason if it refuses, or is no registrar.
async fn send_reservation(api: &Api, target: &Inventory, ids: ReservedIds) -> Result<Option<String>, Failure> {
    if target.catalog.is_none() {
        return Ok(Some("only a registrar can reserve ids".to_owned()));
    }
    api.attempt(calls::restore(json!({ "part": "ids", "value": ids })), is_refusal).await
}
