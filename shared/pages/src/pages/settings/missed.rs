//! Renders warnings on the settings page about the subjects and contexts on which the shown settings have no effect.

use crate::api::{none_if_denied, none_if_not_found};
use crate::error::PageError;
use crate::html::links;
use crate::page::Page;
use crate::pages::in_force;
use crate::pages::shown_setting::ShownSetting;
use maud::{Markup, html};
use registrar_client::calls::Setting;
use registrar_client::coverage::{SettingCoverage, find_writable_scopes, overriding_alias};
use registrar_model::{ContextName, Subject};
use serde_json::Value;

/// The most scopes that are named as still writable although a context is read-only. It also limits how many contexts
/// are asked for their mode.
const MAX_WRITABLE: usize = 50;
/// The most scopes that are named as overriding a context's settings with their own.
const MAX_MISSED: usize = 5;
const MAX_INVENTORY_PAGES: usize = 1;

pub(super) fn alias_target(scope: &Subject, config: &ShownSetting) -> Option<Subject> {
    overriding_alias(scope, config.stored.as_ref()?)
}

pub(super) async fn by_alias(page: &Page<'_>, target: &Subject) -> Result<Markup, PageError> {
    let summary = none_if_denied(none_if_not_found(page.api.summary(target).await))?;
    let is_empty = summary.is_some_and(|summary| summary.is_none_or(|summary| summary.versions.is_empty()));
    Ok(html! {
        p.notice.warn {
            "This name is an alias, so its mode, level and rules have no effect. Only those of "
            (links::scope(page, target))
            " count."
            @if is_empty { " That subject has no versions, so clients find none under this name." }
        }
    })
}

/// Renders warnings that name the scopes, such as subjects, whose own settings override those of the context `scope`.
/// Finding them scans the table, so that is done only right after a save. `is_frozen` means that the context is
/// read-only; the scopes that stay writable then get a warning of their own.
pub(super) async fn within_context(
    page: &Page<'_>,
    scope: &Subject,
    config: &ShownSetting,
    is_frozen: bool,
) -> Result<Markup, PageError> {
    // The inventory scans the table, so it is read only for someone who has just saved.
    let has_saved = page.fields.given("done").is_some();
    let mut coverage = SettingCoverage::default();
    if has_saved {
        let inventory = SettingCoverage::read(&page.api, scope.context(), MAX_INVENTORY_PAGES).await;
        coverage = none_if_denied(inventory)?.unwrap_or_default();
    }

    let stored = config.stored.as_ref().and_then(Value::as_object);
    let mut set_options: Vec<&str> = stored.into_iter().flatten().map(|(name, _)| name.as_str()).collect();
    if has_saved && !is_frozen && in_force::stored(page, Setting::Mode, scope).await?.is_some() {
        set_options.push("mode");
    }
    let missed_scopes = coverage.missed(&set_options);

    Ok(html! {
        @if is_frozen { (by_freeze(page, scope.context(), &coverage).await?) }
        @if !missed_scopes.is_empty() {
            p.notice.warn {
                "These settings miss " (missed_scopes.len())
                @if missed_scopes.len() == 1 { " scope that has its own: " } @else { " scopes that have their own: " }
                (link_some(page, &missed_scopes, MAX_MISSED)) "."
            }
        }
        @if (is_frozen || has_saved) && (!coverage.is_complete || coverage.has_hidden) {
            p.muted { "Scopes with settings of their own keep them. This page cannot list them all." }
        }
    })
}

/// Renders a warning that names the contexts and subjects which still accept schemas, although the context `frozen` is
/// read-only. It renders nothing if none is found.
async fn by_freeze(page: &Page<'_>, frozen: &ContextName, coverage: &SettingCoverage) -> Result<Markup, PageError> {
    let writable = find_writable_scopes(&page.api, frozen, coverage, MAX_WRITABLE + 1).await?;

    Ok(html! {
        @if !writable.is_empty() {
            p.notice.warn {
                "These still accept schemas: " (link_some(page, &writable, MAX_WRITABLE))
                ". A mode of their own comes first."
                @if frozen.is_default() {
                    " Other contexts follow only the mode of "
                    (links::scope(page, &Subject::new(ContextName::global(), ""))) "."
                }
            }
        }
    })
}

fn link_some(page: &Page<'_>, scopes: &[Subject], most: usize) -> Markup {
    html! {
        @for (at, scope) in scopes.iter().take(most).enumerate() {
            @if at > 0 { ", " }
            (links::scope(page, scope))
        }
        @if scopes.len() > most { " and others" }
    }
}
