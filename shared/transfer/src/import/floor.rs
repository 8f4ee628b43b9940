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

/// How far above the highest id of a file new ids continue.
pub(super) const GAP: u32 = 100_000;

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

    /// Keeps the target from giving new schemas the ids that the source has used. If `--first-id` or the source sets a
    /// lowest id for new schemas in every context, it stores that on the target.
    ///
    /// A file lacks the ids that were assigned after it was written, so new ids continue `GAP` above its highest. That
    /// holds for all contexts if the target replaces the source, and otherwise for those of the file.
    ///
    /// If the target refuses, that is only a warning, unless the user has given `--first-id`.
    pub(super) async fn reserve(
        &self,
        api: &Api,
        options: &ImportOptions,
        target: &mut Inventory,
        replaces_source: bool,
    ) -> Result<(), Failure> {
        let after_gaps = if options.is_of_file { self.after_gaps(api, options).await? } else { BTreeMap::new() };
        let after_all =
            if replaces_source && target.catalog.is_some() { after_gaps.values().copied().max() } else { None };

        // The floor applies to all contexts, so a partial import into a registry in use does not copy it.
        let is_whole = options.only.is_empty() && options.mapping.map_context.is_empty();
        let source_floor = if replaces_source || is_whole { self.floor } else { None };
        let floor = options.first_id.max(source_floor).max(after_all);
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
                    "warning: the source may have assigned the ids below {first_id}, which a new context of the target may give out again: {why}"
                )),
            }
        }

        let last_ids = after_gaps.into_iter().map(|(context, next)| (context, next - 1));
        let behind: Vec<_> = last_ids.filter(|(context, last)| target.highest_ids.get(context) < Some(last)).collect();
        raise_counters(api, options, target, &behind).await
    }

    /// Returns the lowest id for new schemas in each context of a file. It warns of a context for which the target's id
    /// range has no room for the gap, and gives it none.
    async fn after_gaps<'a>(
        &'a self,
        api: &Api,
        options: &ImportOptions,
    ) -> Result<BTreeMap<&'a ContextName, u32>, Failure> {
        let range = super::reservation::range(api).await?;
        let mut next_ids = BTreeMap::new();
        for (context, &highest) in self.highest.iter().filter(|(_, highest)| **highest < range.last().get()) {
            let mut next = highest + GAP;
            if next > range.last().get() {
                next = highest + 1;
                (options.note)(&format!(
                    "warning: the id range {range} has no room for a gap above id {highest}, so context {} may give out ids that the source has assigned since",
                    context.as_str()
                ));
            }
            next_ids.insert(context, next);
        }
        Ok(next_ids)
    }
}

/// Makes the target count on from an id in each of these contexts.
async fn raise_counters(
    api: &Api,
    options: &ImportOptions,
    target: &mut Inventory,
    last_ids: &[(&ContextName, u32)],
) -> Result<(), Failure> {
    // Another product gets its gap from `reservation::raise_counters`, when the import ends.
    if target.catalog.is_none() {
        return Ok(());
    }

    for group in last_ids.chunks(MAX_RESERVED_CONTEXTS) {
        let highest_ids = group.iter().map(|&(context, id)| (context.as_str().to_owned(), id)).collect();
        if let Some(why) = send_reservation(api, target, ReservedIds { first_id: None, highest_ids }).await? {
            (options.note)(&format!(
                "warning: the target may give out any id of the file that it has not imported: {why}"
            ));
            break;
        }
        for &(context, id) in group {
            target.raise(context, id);
        }
    }
    Ok(())
}

/// Asks the target never to give these ids to new schemas. Returns the reason if it refuses, or is no registrar.
async fn send_reservation(api: &Api, target: &Inventory, ids: ReservedIds) -> Result<Option<String>, Failure> {
    if target.catalog.is_none() {
        return Ok(Some("only a registrar can reserve ids".to_owned()));
    }
    api.attempt(calls::restore(json!({ "part": "ids", "value": ids })), is_refusal).await
}
