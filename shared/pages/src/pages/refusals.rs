//! The page that lists a subject's recently refused registrations and lookups, and explains one of them, by default the
//! newest.

use super::assessment::Assessed;
use super::explained;
use super::gate::trial_body;
use crate::address::{Address, PageName};
use crate::api::answers::Content;
use crate::api::{name_of, none_if_denied};
use crate::error::PageError;
use crate::html::controls::table;
use crate::html::notice::section_or_notice;
use crate::html::time::instant;
use crate::html::{code, links, verdicts};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_api::{ErrorCode, Refusals, RefusedRequest};
use registrar_client::{DryRun, Pending, Transport, calls};
use registrar_explain::assess::RegistryAnswer;
use registrar_explain::missing::FailedLookup;
use registrar_explain::{Advice, for_caller};
use registrar_model::Subject;
use std::time::{Duration, UNIX_EPOCH};

/// For how long a subject's page shows a notice about its newest refused registration or lookup. The time of a stored
/// refusal is renewed only once a day.
const RECENT: Duration = Duration::from_hours(48);

/// Returns whether the visitor has the permissions that the list of a subject's refusals needs.
pub(super) fn may_see(page: &Page<'_>, subject: &Subject) -> bool {
    let may = |action| page.may(action, Resource::Subject(subject));
    may(Action::ReadSubject) && (may(Action::ReadAudit) || may(Action::RegisterSchema))
}

/// Reads a subject's recently refused registrations and lookups. Returns `None` if the visitor may not see them.
pub(super) async fn read(page: &Page<'_>, subject: &Subject) -> Result<Option<Refusals>, PageError> {
    if !may_see(page, subject) {
        if page.principal().is_none() {
            return Ok(None);
        }
        let own =
            none_if_denied(page.api.fetch::<Refusals>(calls::refusals(name_of(subject)).flag("own", true)).await)?;
        return Ok(own.filter(|own| !own.refusals.is_empty()));
    }
    // A custom policy can forbid what the roles permit.
    none_if_denied(page.api.fetch(calls::refusals(name_of(subject))).await)
}

/// Renders a notice about the subject's newest refused request, with a link to the `list` of all. It renders nothing if
/// that request is older than `RECENT`, or if there is none. A lookup that has missed before the shown version was
/// `written` is left out, because clients look a schema up before they register it.
pub(super) fn notice(page: &Page<'_>, refusals: &Refusals, written: Option<u64>, list: &Address) -> Markup {
    let now = page.ui_request.now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let stands = |one: &&RefusedRequest| !one.is_miss() || Some(one.ts) > written;
    let recent = refusals
        .refusals
        .iter()
        .find(stands)
        .filter(|newest| now.saturating_sub(Duration::from_millis(newest.ts)) < RECENT);
    html! {
        @if let Some(newest) = recent {
            p.notice.warn {
                "A " (newest.operation) " by " bdi { (newest.principal) } " was refused at " (instant(newest.ts)) ". "
                a href=(list) { "See why" }
            }
        }
    }
}

/// Shows a page with a subject's recently refused registrations and lookups. It also works for a subject without
/// versions.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let subject = page.fields.subject()?;
    let refusals = page.api.fetch(calls::refusals(name_of(&subject))).await?;
    let this_page = page.to(PageName::Refusals).with("subject", &subject);
    Ok(page.show("Refusals", &list(page, &subject, &refusals, &this_page).await?))
}

/// Renders the table of a subject's refused requests, whose rows link to `this_page`. Below it, it explains the request
/// that the field `request` names, or else the newest one.
pub(super) async fn list(
    page: &Page<'_>,
    subject: &Subject,
    Refusals { stored, alone, own, refusals, .. }: &Refusals,
    this_page: &Address,
) -> Result<Markup, PageError> {
    let asked = page.fields.given("request");
    let chosen = refusals.iter().find(|one| asked.is_none_or(|id| one.id == id));
    let details = if let Some(chosen) = chosen {
        details(page, subject, chosen).await?
    } else if asked.is_some() {
        html! { p.notice { "No recent refusal of this subject has that id." } }
    } else {
        html! {
            p { "No refusal is known. A request with a wrong or revoked key is not recorded." @if !stored { " Refusals are kept only in memory, so those before the server's last start are lost." } }
        }
    };
    let row = |one: &RefusedRequest| {
        [
            html! { a href=(this_page.clone().with("request", &one.id)) { (one.operation) " " (one.id) } },
            html! { bdi { (one.principal) } },
            html! { samp { (one.error_code) } },
            html! { samp { (one.count) } },
            instant(one.ts),
        ]
    };
    Ok(html! {
        p { "These are the recent refused registrations and lookups of " (links::subject(page, subject)) ", apart from those in the web UI." }
        @if *own { p.muted { "You see only your own requests." } }
        @if !stored && !alone { p.muted { "Only one process is asked. Several servers need REGISTRAR_STORE_REFUSALS, and a stack needs StoreRefusals." } }
        @if !refusals.is_empty() { (table("Refusals", ["Request", "Who", "Error", "Count", "Last"], refusals.iter().map(row))) }
        (details)
    })
}

/// Renders one refused request with its causes and its schema. It first looks for the reason of a failed lookup, or for
/// a client that uses the wrong subject or setting. If it finds none, it compares the schema with the subject's
/// versions.
async fn details(page: &Page<'_>, subject: &Subject, refused: &RefusedRequest) -> Result<Markup, PageError> {
    let heading = html! { h2 { "Request " code { (refused.id) } } p { samp { (refused.message) } } };
    if refused.is_fetch() {
        return Ok(heading);
    }
    let Some(lookup) = FailedLookup::of(subject, refused) else {
        return Ok(html! { (heading) p { "Its schema is not kept." } });
    };
    let Ok(content) = Content::try_from(lookup.schema.clone()) else {
        return Ok(html! { (heading) p { "Its schema type is unknown." } });
    };

    let causes = async {
        let api = page.api.through_alias();
        let mut advice = if refused.is_miss() {
            lookup.explain(&api).await?
        } else {
            Vec::from_iter(lookup.misdirected(&api).await?)
        };
        if !advice.is_empty() {
            for_caller(&api, &[], &mut advice).await?;
            return Ok(verdicts::messages(page, &advice.iter().map(Advice::line).collect::<Vec<_>>()));
        }

        let summary = api.summary(subject).await?;
        let trial = DryRun::new(name_of(&summary.subject), trial_body(&content), Pending::for_assessment());
        let unasked = (&RegistryAnswer::default(), &trial);
        let mut assessed = Box::pin(Assessed::of(page, &summary.subject, Some(&summary), &content, unasked)).await?;
        Ok(explained::changes(page, &summary.subject, Some(&summary), &content, &mut assessed, &mut Vec::new())
            .await?
            .markup)
    };

    Ok(html! {
        (heading)
        @if refused.had_metadata { p.notice { "The request also had metadata or rules. They are not kept, so a fix lacks them." } }
        @if would_pass_now(page, subject, refused, &content).await? {
            p.notice.good { "The registry would accept this schema now. The subject or its settings have changed since." }
        }
        (section_or_notice(causes.await)?)
        h2 { "Text" } (code::schema(page, &content))
    })
}

/// Whether a registration that was refused for its schema would succeed if it were sent again.
async fn would_pass_now(
    page: &Page<'_>,
    subject: &Subject,
    refused: &RefusedRequest,
    content: &Content,
) -> Result<bool, PageError> {
    let was_about_schema = matches!(
        ErrorCode::from_number(refused.error_code),
        Some(ErrorCode::Incompatible | ErrorCode::LegacyIncompatible | ErrorCode::ContentRuleBroken)
    );
    if !was_about_schema || refused.had_metadata {
        return Ok(false);
    }

    let pending = Pending { permitted_writer: true, ..Pending::default() };
    let trial = DryRun::new(name_of(subject), trial_body(content), pending).normalizing(refused.normalize).call();
    Ok(none_if_denied(page.api.through_alias().call(trial).await)?.is_some_and(|validation| validation.is_valid))
}
