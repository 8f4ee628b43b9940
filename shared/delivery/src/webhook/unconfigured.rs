//! Marks the webhooks that still have stored progress in the table, but are no longer in the settings.

use super::Receiver;
use crate::WebhookNotes;
use registrar_registry::WEBHOOK;
use registrar_store::Store;

/// Marks the webhooks in the table that are not among `receivers` as no longer configured. If another process still
/// runs such a webhook, it removes the mark again.
pub async fn note_unconfigured(store: &Store, receivers: &[Receiver]) {
    if let Err(error) = mark_others(store, receivers).await {
        tracing::warn!(%error, "webhooks that are no longer configured may still be listed as active");
    }
}

async fn mark_others(store: &Store, receivers: &[Receiver]) -> Result<(), crate::DeliveryError> {
    for (name, mut progress) in store.all_progress(WEBHOOK).await? {
        if progress.revision == 0 || receivers.iter().any(|receiver| receiver.name == name) {
            continue;
        }
        let notes = WebhookNotes::of(&progress).map_err(crate::DeliveryError::Progress)?;
        if !notes.is_unconfigured {
            tracing::warn!(
                "webhook {name} is not in the settings of this process; `registrar webhooks forget {name}` removes its backlog"
            );
            progress.state = serde_json::json!(WebhookNotes { is_unconfigured: true, ..notes }).to_string();
            store.save_progress(WEBHOOK, &name, &mut progress).await?;
        }
    }
    Ok(())
}
