//! Switches the target's subjects and contexts to IMPORT mode, and back.

use super::journal::Journal;
use super::preflight::ImportPlan;
use super::reservation;
use crate::api::{Api, all_versions};
use crate::inventory::{IMPORT, Inventory, scope_of, shown};
use http::StatusCode;
use registrar_api::Mode;
use registrar_client::calls::{self, Setting};
use registrar_client::view::refuses_setting;
use registrar_client::{Failure, Transport};
use registrar_model::Subject;
use serde_json::json;
use std::collections::BTreeMap;

/// An import that copies at least this many subjects into an empty context may switch the whole context to IMPORT mode.
/// That saves four requests for each subject.
const MANY_SUBJECTS: usize = 200;

/// Switches a subject without versions to IMPORT mode. It checks again just before that there are none, because the
/// switch drops soft-deleted versions.
pub(super) async fn switch(api: &Api, subject: &Subject) -> Result<(), Failure> {
    if !api.numbers(all_versions(subject)).await?.is_empty() {
        return Err(api.fault(&format!("another writer has registered {subject}")));
    }
    api.change(calls::set(Setting::Mode, subject, json!({ "mode": IMPORT })).with("ifId", super::conditions::NONE))
        .await
}

/// Switches a scope that may have versions to IMPORT mode. It sends `force=true`, with which no version is dropped.
pub(super) async fn force(api: &Api, scope: &Subject) -> Result<(), Failure> {
    api.change(calls::set(Setting::Mode, scope, json!({ "mode": IMPORT })).flag("force", true)).await
}

/// Switches a subject or context of the plan to IMPORT mode. Fails if the plan takes it for empty, and another writer
/// has registered something there since.
pub(super) async fn open(api: &Api, plan: &ImportPlan, scope: &Subject) -> Result<(), Failure> {
    if !scope.is_context() && !plan.forced.contains(scope) {
        return switch(api, scope).await;
    }
    force(api, scope).await?;
    if scope.is_context() {
        let subjects = api.list(calls::subjects().flag("deleted", true).with("subjectPrefix", shown(scope))).await?;
        if let Some(name) = subjects.unwrap_or_default().first() {
            return Err(api.fault(&format!("another writer has registered {name}")));
        }
    }
    Ok(())
}

/// Makes the plan switch a whole context to IMPORT mode instead of many of its subjects, which saves requests. The
/// target must be a registrar that hides no subject, and the context must be empty and READWRITE, with a mode that the
/// caller may change.
pub(super) async fn widen(api: &Api, plan: &mut ImportPlan, target: &Inventory) -> Result<(), Failure> {
    let mut counts: BTreeMap<Subject, usize> = BTreeMap::new();
    plan.switches.iter().for_each(|subject| *counts.entry(scope_of(subject.context())).or_default() += 1);
    for subject in target.subjects() {
        counts.remove(&scope_of(subject.context()));
    }
    let sees_all = target.catalog.as_ref().is_some_and(|catalog| catalog.hidden_subjects == 0);
    counts.retain(|scope, count| sees_all && *count >= MANY_SUBJECTS && target.mode(scope) == "READWRITE");
    for scope in counts.into_keys() {
        let is_allowed = match api.call(calls::explain("updateMode").with("resource", shown(&scope))).await {
            Ok(explanation) => explanation.allowed,
            // An open registry explains nothing.
            Err(failure) if failure.is_denied() => true,
            Err(failure) => return Err(failure),
        };
        if is_allowed {
            plan.switches.retain(|subject| subject.context() != scope.context() || target.own_mode(subject).is_some());
            plan.switches.insert(scope);
        }
    }
    Ok(())
}

/// Fails if the target cannot take schemas with their ids: it is Apicurio, or has no route that sets a mode. It probes
/// with an invalid mode, so nothing changes.
pub(super) async fn check_support(api: &Api) -> Result<(), Failure> {
    api.require_given_ids()?;

    let response = api.respond(&calls::set(Setting::Mode, reservation::SUBJECT, json!({ "mode": "PROBE" }))).await?;
    if matches!(response.status(), StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED | StatusCode::NOT_IMPLEMENTED)
    {
        return Err(api.fault("this registry has no IMPORT mode, so it cannot take schemas with their ids"));
    }
    Ok(())
}

async fn set(api: &Api, scope: &Subject, mode: &str) -> Result<(), Failure> {
    api.change(calls::set(Setting::Mode, scope, json!({ "mode": mode }))).await
}

/// Gives a subject or context on the target the mode that it has on the source.
/// Returns the reason if the target refuses it.
pub(super) async fn offer(api: &Api, scope: &Subject, mode: &str) -> Result<Option<String>, Failure> {
    api.attempt(calls::set(Setting::Mode, scope, json!({ "mode": mode })), refuses_setting).await
}

/// Restores the mode that a subject had before the import switched it to IMPORT. `None` removes its own mode. Nothing
/// changes if its own mode is no longer IMPORT, since another writer may have changed it.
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

/// Restores the modes that the subjects had before the import switched them to IMPORT, and notes that in the journal.
pub(super) async fn release(api: &Api, journal: &mut Journal, subjects: &[Subject]) -> Result<(), Failure> {
    api.workers.each("giving back", subjects, async |one| give_back(api, one, journal.old_mode(one)).await).await?;
    journal.release(subjects);
    Ok(())
}
