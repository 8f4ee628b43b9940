//! Renders when a version was last fetched, on its page and as a warning before a delete
//! (`docs/guides/versions.md`).

use crate::error::PageError;
use crate::html::time::day;
use crate::page::Page;
use maud::{Markup, html};
use registrar_api::{SubjectUsage, VersionUsage};
use registrar_client::whole_usage;
use registrar_model::Subject;
use std::time::{SystemTime, UNIX_EPOCH};

const SHOWN: usize = 5;

/// Renders a line that says when and by whom a version was last fetched, or nothing if usage is not recorded.
pub(super) async fn last_fetch(page: &Page<'_>, subject: &Subject, version: u32) -> Result<Markup, PageError> {
    let Some(usage) = read(page, subject, Some(version)).await? else { return Ok(html! {}) };
    Ok(html! {
        p.muted {
            @if let Some(used) = usage.versions.iter().find(|used| used.last_day.is_some()) {
                "Last fetched " (fetches(used, &usage)) "."
            } @else {
                "No fetch is recorded"
                @if let Some(since) = usage.since { " since " (day(since)) }
                ". Clients cache schemas, so it may still be in use."
            }
        }
    })
}

/// Renders a warning if the version that is about to be deleted was fetched recently. With `None`, it covers all
/// versions of the subject. It renders nothing if usage is not recorded.
pub(super) async fn warning(page: &Page<'_>, subject: &Subject, version: Option<u32>) -> Result<Markup, PageError> {
    let Some(usage) = read(page, subject, version).await? else { return Ok(html! {}) };
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
    let recent = usage.recently_fetched(now.try_into().unwrap_or(u64::MAX));
    Ok(html! {
        @if !recent.is_empty() {
            div.notice.warn {
                @for used in recent.iter().take(SHOWN) {
                    p { "Version " (used.version) " was last fetched " (fetches(used, &usage)) "." }
                }
                @if recent.len() > SHOWN {
                    p { (recent.len() - SHOWN) " more were fetched in the last " (SubjectUsage::RECENT_DAYS) " days." }
                }
            }
        }
    })
}

async fn read(
    page: &Page<'_>,
    subject: &Subject,
    version: Option<u32>,
) -> Result<Option<SubjectUsage<'static>>, PageError> {
    if !page.ui_request.options().records_usage {
        return Ok(None);
    }
    whole_usage(&page.api, subject, version).await.map(Some)
}

fn fetches(used: &VersionUsage<'_>, usage: &SubjectUsage<'_>) -> Markup {
    let users = used.users.as_deref().unwrap_or_default();
    html! {
        "on " (day(used.last_day.unwrap_or_default()))
        @for (at, user) in users.iter().take(SHOWN).enumerate() {
            @if at == 0 { " by " } @else { ", " }
            bdi { (user.principal) }
            " (" (user.way()) @if Some(user.last_day) != used.last_day { ", " (day(user.last_day)) } ")"
        }
        @if users.len() > SHOWN { " and others" } @else if !users.is_empty() { (usage.hidden_users_clause()) }
    }
}
