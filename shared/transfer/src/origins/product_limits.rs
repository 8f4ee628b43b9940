//! Warns of data that Apicurio or Karapace serves to consumers but does not list, so that a copy lacks it.

use crate::api::Api;
use crate::inventory::{Caveat, Inventory};
use http::Method;
use registrar_client::{Call, Failure, Transport};
use registrar_model::ContextName;
use serde_json::Value;
use std::collections::BTreeSet;

/// The most schema ids that the warning about Karapace's permanently deleted versions lists.
const NAMED_IDS: usize = 20;

/// Adds caveats about what a copy of Apicurio or Karapace lacks, and records whether the source is Karapace. Fails if
/// Karapace has not finished starting.
pub(super) async fn note_limits(api: &Api, inventory: &mut Inventory) -> Result<(), Failure> {
    if api.is_apicurio() {
        inventory.add_caveat(Caveat {
            summary: "only Apicurio's default group is copied",
            warning: "Apicurio lists only its default group; if it has other groups, a copy lacks their ids, and can give them to new schemas unless REGISTRAR_ID_RANGE is above them".to_owned(),
        });
    } else if inventory.catalog.is_none() && !inventory.has_guids() && is_karapace(api, inventory).await? {
        inventory.is_karapace = Some(true);
        note_karapaces_deleted_ids(inventory);
    }
    Ok(())
}

/// Returns whether `/_health` shows the registry to be Karapace. A gateway may hide that route, so `false` proves
/// nothing, and the schema texts must then tell.
async fn is_karapace(api: &Api, inventory: &mut Inventory) -> Result<bool, Failure> {
    let response = match api.respond(&Call::<()>::new(Method::GET, "/_health", None)).await {
        Ok(response) => response,
        Err(failure) => {
            inventory.notes.insert(format!("/_health does not tell whether the source is Karapace: {failure}"));
            return Ok(false);
        }
    };

    let health: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    if [&health, &health["status"]].iter().any(|status| status["schema_registry_ready"] == false) {
        return Err(
            api.fault("Karapace is not ready, and shows only a part of its schemas; try again when it has started")
        );
    }

    let server = response.headers().get(http::header::SERVER);
    Ok(health["karapace_version"].is_string() || server.is_some_and(|name| name.as_bytes().starts_with(b"Karapace/")))
}

/// Adds a caveat that names the ids, up to the highest one, that no version has. Karapace still serves the id of a
/// permanently deleted version, and a copy does not.
pub(crate) fn note_karapaces_deleted_ids(inventory: &mut Inventory) {
    let highest = inventory.highest_ids.get(&ContextName::default_context()).copied().unwrap_or(0);
    let used: BTreeSet<_> = inventory.versions.values().map(|version| version.id).collect();
    let mut unused = (1..=highest).filter(|id| !used.contains(id));
    let named: Vec<_> = unused.by_ref().take(NAMED_IDS).map(|id| id.to_string()).collect();
    if named.is_empty() {
        return;
    }

    let others = if unused.next().is_some() { " and more" } else { "" };
    inventory.add_caveat(Caveat {
        summary: "the ids of permanently deleted versions are not copied",
        warning: format!(
            "Karapace still serves the id of a permanently deleted version, and a copy does not; make sure that no record needs these ids, which no copied version has: {}{others}",
            named.join(", ")
        ),
    });
}
