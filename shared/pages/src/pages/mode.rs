//! The mode of a scope, which is a part of the page of settings.

use super::shown_setting::{self, ShownSetting};
use super::{in_force, settings};
use crate::address::PageName;
use crate::api::{permitted, side_by_side};
use crate::error::PageError;
use crate::html::controls::{hidden, post, select};
use crate::html::links;
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::calls::Setting;
use registrar_client::{Transport, calls, next_query};
use registrar_model::{ContextName, Mode, Subject};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// How many scopes are asked for their mode after a freeze.
const MAX_SCOPES: usize = 50;

fn mode_in(response: &Value) -> Option<Mode> {
    response["mode"].as_str().and_then(Mode::parse)
}

/// False if the visitor may not read the mode.
pub(crate) async fn is_read_only(page: &Page<'_>, scope: &Subject) -> Result<bool, PageError> {
    let mode = permitted(in_force::value(page, Setting::Mode, scope).await)?;
    Ok(mode.as_ref().and_then(mode_in).is_some_and(Mode::is_read_only))
}

/// Names the contexts and subjects that still accept schemas, although a context is read-only.
pub(crate) async fn missed_by_freeze(page: &Page<'_>, frozen: &Subject) -> Result<Markup, PageError> {
    let (scopes, is_complete) = scopes_beside(page, frozen.context()).await?;
    let mut reads = Vec::new();
    for scope in &scopes {
        reads.push(async move { permitted(in_force::value(page, Setting::Mode, scope).await) });
    }
    let modes = side_by_side(reads).await?;
    let is_writable = |mode: Option<&Value>| mode.and_then(mode_in).is_some_and(|mode| !mode.is_read_only());
    let writable: Vec<_> = scopes.iter().zip(&modes).filter(|(_, mode)| is_writable(mode.as_ref())).collect();

    Ok(html! {
        @if !writable.is_empty() {
            p.notice.warn {
                "These still accept schemas: "
                @for (at, (scope, _)) in writable.iter().enumerate() { @if at > 0 { ", " } (links::scope(page, scope)) }
                ". A mode of their own comes first."
                @if frozen.context().is_default() {
                    " Other contexts follow only the mode of " (links::scope(page, &Subject::new(ContextName::global(), ""))) "."
                }
            }
        }
        @if !is_complete { p.muted { "Scopes with a mode of their own keep it. This page cannot list them all." } }
    })
}

/// Returns the scopes that one might expect to be frozen with a context, and whether these are all.
async fn scopes_beside(page: &Page<'_>, frozen: &ContextName) -> Result<(Vec<Subject>, bool), PageError> {
    let mut scopes = BTreeSet::new();
    if frozen.is_default() || frozen.is_global() {
        let names: Vec<String> = page.api.fetch(calls::contexts().with("limit", MAX_SCOPES + 1)).await?;
        scopes.extend(names.iter().filter_map(|name| Some(Subject::new(ContextName::parse_lenient(name)?, ""))));
    }

    // The inventory scans the table, so only its first page is read, and only for someone who has just saved.
    let mut is_complete = false;
    if page.fields.given("done").is_some() {
        let call = calls::inventory();
        let response = page.api.respond(&call).await?;
        if let Some(inventory) = permitted(page.api.read(&call, &response))? {
            let configured = inventory.settings.iter().map(|name| Subject::parse(name));
            scopes.extend(configured.filter(|scope| frozen.is_global() || scope.context() == frozen));
            is_complete = next_query(response.headers()).is_none() && scopes.len() <= MAX_SCOPES;
        }
    }

    let mut scopes: Vec<_> = scopes.into_iter().filter(|scope| !scope.context().is_global()).collect();
    scopes.sort_by_key(|scope| !scope.is_context());
    scopes.truncate(MAX_SCOPES);
    Ok((scopes, is_complete))
}

/// Empty if the visitor may not change the mode.
pub(crate) async fn form(page: &Page<'_>, scope: &Subject) -> Result<Markup, PageError> {
    if !page.ui_request.settings().mode_mutability || !page.may_change(Action::UpdateMode, Resource::of_scope(scope)) {
        return Ok(Markup::default());
    }
    let shown = ShownSetting::read(page, Setting::Mode, scope).await?;
    let stored = shown.stored.as_ref().and_then(mode_in);
    let modes = Mode::ALL.iter().filter(|mode| **mode != Mode::Forward || scope.context().is_global());
    let modes = [("", "Not set")].into_iter().chain(modes.map(|mode| (mode.name(), mode.name())));
    let form = html! {
        (hidden("scope", scope))
        (shown.field())
        div.filters {
            (select("Mode", "mode", stored.map_or("", Mode::name), modes))
            button { "Save the mode" }
        }
        p.muted {
            "IMPORT lets clients choose ids and skips compatibility checks. Set here, it keeps all versions that exist."
        }
    };
    Ok(html! {
        h2 { "Mode of this scope" }
        (post(page, PageName::Mode, &form))
    })
}

pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let scope = settings::scope(page);
    // Without `force`, IMPORT would delete soft-deleted versions permanently, and nobody would have confirmed that.
    let call = calls::set(Setting::Mode, &scope, json!({ "mode": page.fields.given("mode") })).flag("force", true);
    match shown_setting::save(page, call).await {
        Ok(()) => Ok(settings::saved(page, &scope)),
        Err(error) => settings::show(page, Some(error.for_form()?)).await,
    }
}
