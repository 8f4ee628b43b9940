//! The switch of a subject to IMPORT, and back.

use super::journal::Journal;
use crate::api::{Api, all_versions};
use crate::inventory::IMPORT;
use registrar_api::Mode;
use registrar_client::Failure;
use registrar_client::calls::{self, Setting};
use registrar_model::Subject;
use serde_json::json;

/// Switches a subject that has no version. It looks again just before, because the switch drops soft-deleted versions.
pub(super) async fn switch(api: &Api, subject: &Subject) -> Result<(), Failure> {
    if !api.numbers(all_versions(subject)).await?.is_empty() {
        return Err(api.fault(&format!("another writer has registered {subject}")));
    }
    set(api, subject, IMPORT).await
}

pub(super) async fn set(api: &Api, scope: &Subject, mode: &str) -> Result<(), Failure> {
    api.change(calls::set(Setting::Mode, scope, json!({ "mode": mode }))).await
}

/// Gives a subject its old mode, unless another writer has set one.
pub(super) async fn give_back(api: &Api, subject: &Subject, old: Option<&str>) -> Result<(), Failure> {
    let own = api.find(calls::setting(Setting::Mode, subject).read_as::<Mode<'_>>()).await?;
    if own.and_then(|own| own.mode).is_none_or(|mode| mode != IMPORT) {
        return Ok(());
    }
    match old {
        Some(mode) => set(api, subject, mode).await,
        None => api.change_if_present(calls::reset(Setting::Mode, subject)).await,
    }
}

/// Gives subjects their old modes, and takes them out of the journal.
pub(super) async fn release(api: &Api, journal: &mut Journal, subjects: &[Subject]) -> Result<(), Failure> {
    api.workers.each("giving back", subjects, async |one| give_back(api, one, journal.old_mode(one)).await).await?;
    journal.release(subjects);
    Ok(())
}
