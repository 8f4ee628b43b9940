//! The pages that list the webhooks with their failures, and the undelivered changes (dead letters) of one
//! (`docs/guides/changes.md`).

use crate::address::PageName;
use crate::api::ListPage;
use crate::html::controls::{cursor_pager, hidden, long_table, post};
use crate::html::notice::{SuccessNotice, badge};
use crate::html::time::instant;
use crate::html::{command, cut, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_api::{DeadLetter, Webhook};
use registrar_client::calls;
use registrar_model::Subject;
use registrar_text::in_words;

const ROWS: usize = 50;

pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    if let Some(name) = page.fields.given("name") {
        return dead_letters(page, name).await;
    }
    let webhooks: Vec<Webhook> = page.api.fetch(calls::webhooks()).await?;
    let headings = ["Webhook", "State", "Lag", "Last success", "Last failure", "Dead letters"];
    let rows = webhooks.iter().map(|webhook| row(page, webhook));
    let lead = "The operator names their receivers in REGISTRAR_WEBHOOKS, or on AWS in the parameter WebhooksSecret. This lists them:";
    let content = html! {
        @if webhooks.is_empty() {
            (command::empty("There are no webhooks.", &command::suggestion(lead, &command::curl(page, &calls::webhooks()))))
        } @else {
            (long_table(page, "Webhooks", headings, webhooks.len(), rows, "Use the API for the full list."))
        }
    };
    Ok(page.show("Webhooks", &content))
}

/// Returns the table cells of a webhook: its name, state, lag, last success, last failure and dead letters.
fn row(page: &Page<'_>, webhook: &Webhook) -> [Markup; 6] {
    let has_failures = matches!(webhook.state.as_str(), "RETRYING" | "STOPPED") || webhook.dead_letters > 0;
    [
        html! {
            bdi { (webhook.name) }
            p.muted { (cut::line(&webhook.destination)) }
        },
        html! {
            @if webhook.state == "ACTIVE" && webhook.dead_letters > 0 { (badge("undelivered")) } @else {
                (badge(&webhook.state.to_lowercase().replace('_', " ")))
            }
            @if let Some(next) = webhook.next_attempt {
                p.muted { "Attempt " (webhook.attempts + 1) " at " (instant(next)) }
            }
        },
        html! { (webhook.lag) },
        html! { @if let Some(time) = webhook.last_success { (instant(time)) } },
        html! {
            @if let Some((time, error)) = webhook.last_failure.zip(webhook.last_error.as_ref()) {
                (instant(time))
                p { samp { (cut::line(error)) } }
            }
        },
        html! {
            a href=(page.to_here(PageName::Webhooks).with("name", &webhook.name)) { (webhook.dead_letters) }
            @if has_failures { (resend_button(page, &webhook.name)) }
        },
    ]
}

fn resend_button(page: &Page<'_>, name: &str) -> Markup {
    let form = html! {
        (hidden("name", &name))
        button.quiet { "Send again" }
    };
    html! {
        @if page.may_change(Action::UpdateConfig, Resource::Registry) { (post(page, PageName::Webhooks, &form)) }
    }
}

async fn dead_letters(page: &Page<'_>, name: &str) -> PageResult {
    let list = calls::dead_letters(name).with("limit", ROWS).with_each("cursor", page.fields.given("cursor"));
    let ListPage { items, next } = page.api.list::<DeadLetter>(list).await?;
    let rows = items.iter().map(|letter| letter_row(page, letter));
    let content = html! {
        @if items.is_empty() {
            p.notice { "This webhook has no dead letters" (page.limit_of_permissions()) "." }
        } @else {
            div.actions { (resend_button(page, name)) }
            (long_table(page, "Dead letters", ["Failed", "What", "Where", "Reason"], items.len(), rows, "Use the API for the full list."))
        }
        (cursor_pager(page, page.to_here(PageName::Webhooks).with("name", name), next))
    };
    Ok(page.show(&format!("Dead letters of {name}"), &content))
}

fn letter_row(page: &Page<'_>, DeadLetter { change, error, failed }: &DeadLetter) -> [Markup; 4] {
    let subject = Subject::parse(change.subject.as_deref().unwrap_or_default());
    [
        instant(*failed),
        html! { (in_words(change.kind.trim_start_matches("registrar."))) },
        html! {
            @if subject.is_context() { (links::scope(page, &subject)) } @else { (links::subject(page, &subject)) }
            @if let Some(version) = change.data.version { ", " (links::version(page, &subject, version)) }
        },
        html! { samp { (cut::line(error)) } },
    ]
}

pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let name: String = page.fields.needed("name")?;
    page.api.change(calls::resend_webhook(&name)).await?;
    Ok(SuccessNotice::Resending.at(page.to(PageName::Webhooks)))
}
