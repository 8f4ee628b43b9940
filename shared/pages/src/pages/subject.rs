//! The page of a subject, which shows one of its versions in one of several tabs.

use super::{drafts, history, in_force, refusals, relations, toolbar, usage, version};
use crate::address::{Address, PageName};
use crate::api::answers::{StoredVersion, Summary};
use crate::api::{name_of, none_if_not_found};
use crate::error::PageError;
use crate::html::notice::{badge, section_or_notice};
use crate::html::{command, links};
use crate::page::{Page, PageResult};
use http::StatusCode;
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::{Transport, deleted_with_subject};
use registrar_model::Subject;
use registrar_text::shorten;

/// The most characters of its owners that a subject's page shows.
const MAX_OWNER_CHARS: usize = 80;
const VIEWS: [(&str, &str); 7] = [
    ("", "Fields"),
    ("text", "Text"),
    ("history", "History"),
    ("refusals", "Refusals"),
    ("references", "References"),
    ("settings", "Settings"),
    ("example", "Example"),
];
/// The view of the text as clients get it, which is part of the tab Text.
const AS_STORED: &str = "stored";

/// Shows one version of a subject, with tabs for its views. Without the field `version` it shows the latest version, or
/// the highest one if all are disabled or soft-deleted.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let requested_subject = page.fields.subject()?;
    let Some(summary) = none_if_not_found(page.api.shown_subject(&requested_subject).await)? else {
        return without_versions(page, &requested_subject).await;
    };

    let subject = &summary.subject;
    let requested_version = page.fields.number("version")?;
    let number = match requested_version.or(summary.latest_version).or(summary.versions.last().copied()) {
        Some(number) => number,
        None => last_live_version(page, &summary).await?,
    };
    if let Some(since) = page.fields.number("since")?.filter(|since| *since != number && requested_version.is_none()) {
        return Box::pin(super::field_history::follow_link(page, &summary, since, number)).await;
    }
    let stored = page.api.version(subject, number).await?;
    page.ui_request.admit(stored.content.schema.len()).await;

    let view_name = chosen_view(page);
    let last_fetch = section_or_notice(usage::last_fetch(page, subject, stored.version).await)?;
    let this_page = page.to(page.name).with("subject", subject).with_some("version", requested_version);

    let known_refusals = refusals::read(page, subject).await?;
    let refusals_tab = this_page.clone().with("view", "refusals");
    let view = match &known_refusals {
        Some(known) if view_name == "refusals" => Box::pin(refusals::list(page, subject, known, &refusals_tab)).await,
        None if view_name == "refusals" => Err(PageError::forbidden("You may not see the refusals of this subject.")),
        _ => view(page, &summary, &stored, view_name).await,
    };
    let view = section_or_notice(view)?;

    let is_offered = |(name, _): &(&str, _)| match *name {
        "settings" => page.may(Action::ReadConfig, Resource::Subject(subject)),
        "refusals" => known_refusals.is_some(),
        _ => true,
    };
    let tab_name = if view_name == AS_STORED { "text" } else { view_name };
    Ok(page.show_with_toolbar(
        &subject.to_string(),
        &toolbar::of(page, &summary, &stored, view_name).await?,
        &html! {
            @if *subject != requested_subject {
                p.notice { (links::scope(page, &requested_subject)) " is an alias of this subject." }
            }
            @if view_name != "refusals" {
                @if let Some(known) = &known_refusals { (refusals::notice(page, known, stored.ts, &refusals_tab)) }
            }
            (facts(page, &summary, &stored))
            (section_or_notice(version::deprecations(page, &stored).await)?)
            (last_fetch)
            nav.tabs aria-label="Views" {
                @for (name, label) in VIEWS.into_iter().filter(is_offered) {
                    a href=(this_page.clone().with("view", name)) aria-current=[(name == tab_name).then_some("page")] {
                        (label)
                    }
                }
            }
            @if tab_name == "text" { (forms_of_text(&this_page, view_name)) }
            (view)
            @if matches!(view_name, "" | "history") { (section_or_notice(drafts::list(page, subject).await)?) }
        },
    ))
}

/// Returns the version that was the highest when the subject was deleted. A higher one may have been deleted before.
async fn last_live_version(page: &Page<'_>, summary: &Summary) -> Result<u32, PageError> {
    let deleted_together = page.api.call(deleted_with_subject(&name_of(&summary.subject))).await?.deleted_versions;
    Ok(deleted_together.into_iter().max().or_else(|| summary.all_versions().pop()).unwrap_or_default())
}

/// Returns the name of the tab that a subject's page shows, from the field `view`. A request with the field `before`,
/// which pages the history, always gets the tab History. The empty name is the default tab, Fields.
fn chosen_view(page: &Page<'_>) -> &'static str {
    let asked = if page.fields.given("before").is_some() { "history" } else { page.fields.text("view") };
    VIEWS.into_iter().map(|(name, _)| name).chain([AS_STORED]).find(|name| *name == asked).unwrap_or_default()
}

/// Renders the links between the two forms of a version's text.
fn forms_of_text(this_page: &Address, view_name: &str) -> Markup {
    html! {
        nav.switch aria-label="Forms of the text" {
            @for (name, label) in [("text", "Formatted"), (AS_STORED, "As stored")] {
                a href=(this_page.clone().with("view", name)) aria-current=[(name == view_name).then_some("true")] { (label) }
            }
        }
    }
}

async fn view(page: &Page<'_>, summary: &Summary, stored: &StoredVersion, chosen: &str) -> Result<Markup, PageError> {
    match chosen {
        "history" => history::of(page, summary).await,
        "references" => relations::of(page, summary, stored).await,
        "settings" => Ok(html! {
            (in_force::of(page, &summary.subject).await?)
            @let may = |action| page.may_change(action, Resource::Subject(&summary.subject));
            p {
                a href=(page.to(PageName::Settings).with("scope", &summary.subject)) {
                    @if may(Action::UpdateConfig) || may(Action::UpdateMode) { "Change" } @else { "See its content rules" }
                }
            }
        }),
        _ => version::view(page, stored, chosen).await,
    }
}

fn facts(page: &Page<'_>, summary: &Summary, stored: &StoredVersion) -> Markup {
    html! {
        dl.facts.brief {
            div { dt { "Type" } dd { (links::language(stored.content.schema_type)) } }
            @if let Some(owner) = owner(summary) { div { dt { "Owner" } dd { bdi { (owner) } } } }
            div { dt { "Schema" } dd { (links::id(page, stored.subject.context(), stored.id)) } }
            @if let Some(level) = &summary.compatibility_level { div { dt { "Level" } dd { (level) } } }
            div { dt { "State" } dd { (badge(summary.state_of(stored.version))) } }
            @if let Some(mode) = summary.unusual_mode() { div { dt { "Mode" } dd { (badge(mode)) } } }
            div { dt { "By" } dd { (links::author(stored.created_by.as_deref())) } }
            div { dt { "Changed" } dd { (links::changed(page, stored)) } }
        }
    }
}

/// Returns the owners of a subject, as a search by owner finds them.
fn owner(summary: &Summary) -> Option<String> {
    (!summary.owners.is_empty()).then(|| shorten(&summary.owners.join(", "), MAX_OWNER_CHARS))
}

/// Shows the 404 page of a subject without versions. It leads to the subject's settings and drafts, which may exist.
async fn without_versions(page: &Page<'_>, subject: &Subject) -> PageResult {
    let may_register = page.may_register(subject) && !super::mode::refuses_new_versions(page, subject).await?;
    let next = html! {
        p.actions {
            a href=(page.to_here(PageName::Subjects).with("q", subject.name())) { "Search for similar names" }
            @if may_register { a href=(page.to(PageName::Register).with("subject", subject)) { "Register a schema" } }
            @if page.may(Action::ReadConfig, Resource::Subject(subject)) {
                a href=(page.to(PageName::Settings).with("scope", subject)) { "See its settings" }
            }
        }
        @if may_register { (command::register(page, "This registers an example:", subject)) }
    };
    let empty = command::empty("This subject has no versions.", &next);
    let mut response = page.show(
        &subject.to_string(),
        &html! {
            (empty)
            @if refusals::may_see(page, subject) {
                p { a href=(page.to(PageName::Refusals).with("subject", subject)) { "Refused requests" } }
            }
            (drafts::list(page, subject).await?)
        },
    );
    *response.status_mut() = StatusCode::NOT_FOUND;
    Ok(response)
}
