//! The page that lists the audit log, newest first (`docs/security/audit.md`).

mod selection;

use crate::address::{Address, PageName};
use crate::api::answers::Event;
use crate::api::{ListPage, name_of};
use crate::html::controls::{
    cursor_pager, date_field, folded_filters, hidden_context, long_table, select, subject_field, text_field,
};
use crate::html::notice::badge;
use crate::html::time::instant;
use crate::html::{command, cut, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::scopes_above;
use registrar_model::{ChangeKind, OUTCOMES};
use registrar_text::in_words;
use selection::{EVENTS, exact_subject};
use std::collections::BTreeMap;

/// The fewest routine audit events of one principal, such as registrations, that are folded into one table row. They
/// must follow each other at most `MAX_PAUSE_MILLIS` apart.
const LEAST_GROUPED: usize = 5;
const MAX_PAUSE_MILLIS: u64 = 10_000;
const FILTERS: [&str; 8] = ["subject", "principal", "outcome", "from", "to", "since", "until", "context"];

/// Shows one page of the audit trail below its filters. The query parameters `since` and `until` are milliseconds since
/// 1970, and `from` and `to` are days in UTC. All bounds are included.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let fields = &page.fields;
    let (ListPage { items, next }, error) = match selection::events(page).await {
        Ok(events) => (events, None),
        Err(error) if error.status == http::StatusCode::BAD_REQUEST => {
            (ListPage { items: Vec::new(), next: None }, Some(error))
        }
        Err(error) => return Err(error),
    };

    let first_page = filtered(page);
    let groups = groups(page, &items);
    let has_time_span = fields.given("since").or(fields.given("until")).is_some();

    let why_empty = if page.ui_request.options().audit.days == 0 {
        "The audit is off: REGISTRAR_AUDIT_DAYS is zero.".to_owned()
    } else {
        format!("There are no such events{}.", page.limit_of_permissions())
    };
    let outcomes = OUTCOMES.iter().map(|outcome| (*outcome, in_words(outcome)));
    let outcomes =
        [("", "All".to_owned()), (selection::LEVELS, "any change of a level".to_owned())].into_iter().chain(outcomes);
    let active_count =
        ["principal", "outcome", "from", "to"].iter().filter(|name| fields.given(name).is_some()).count();
    let filters = html! {
        (text_field("Principal", "principal", fields.text("principal")))
        (select("Outcome", "outcome", fields.text("outcome"), outcomes))
        (date_field("First day, in UTC", "from", fields.text("from")))
        (date_field("Last day, in UTC", "to", fields.text("to")))
    };

    Ok(page.show_with(
        error.as_ref(),
        "Audit trail",
        &html! {
            form.filters role="search" action=(page.to(PageName::Audit)) {
                div.grow { (subject_field(page)) }
                button { "Filter" }
                (hidden_context(page))
                (folded_filters(active_count, &filters))
            }
            (scope_note(page, &first_page))
            @if has_time_span {
                p {
                    "These are the events of a span of time. "
                    a href=(first_page.clone().with("since", "").with("until", "")) { "Show all times" }
                }
            }
            @if !items.is_empty() {
                ({
                    long_table(
                        page,
                        "Events",
                        ["Time", "Who", "What", "Where", "Detail"],
                        groups.len(),
                        groups.iter().map(|events| row(page, events)),
                        "Follow the time in the last row to see the other events.",
                    )
                })
            } @else if next.is_some() {
                p.notice { "There is no such event in this part of the trail. Continue on the next page." }
            } @else if error.is_none() {
                (command::empty(&why_empty, &command::register_first(page, "Each change leaves an event, such as this one:")))
            }
            (cursor_pager(page, first_page, next))
        },
    ))
}

/// Returns the address of the first page with the present filters.
fn filtered(page: &Page<'_>) -> Address {
    FILTERS.iter().fold(page.to(PageName::Audit), |address, name| address.with(name, page.fields.text(name)))
}

/// Renders which events the list leaves out because of the visitor's context, or of the subject in the filter.
fn scope_note(page: &Page<'_>, first_page: &Address) -> Markup {
    let context = page.fields.context();
    let subject = exact_subject(page).filter(|subject| !subject.is_context());
    let mut scopes: Vec<_> = subject.iter().flat_map(scopes_above).skip(1).collect();
    scopes.retain(|scope| page.may(Action::ReadAudit, Resource::of_scope(scope)));
    html! {
        @if !scopes.is_empty() {
            p.muted {
                "Changes of the settings that this subject inherits are among the events of "
                @for (index, scope) in scopes.iter().enumerate() {
                    @if index > 0 { " and of " }
                    a href=(first_page.clone().with("context", "").with("subject", name_of(scope))) { bdi { (links::scope_name(scope)) } }
                }
                "."
            }
        } @else if page.fields.given("subject").is_none() && !context.is_default() {
            p.muted {
                "These are the events of the context " bdi { (context.as_str()) } ". "
                a href=(first_page.clone().with("context", "")) { "Show all contexts" }
            }
        }
    }
}

/// Groups audit events into table rows. A run of at least `LEAST_GROUPED` routine events by one principal shares a row,
/// unless the page is filtered by subject. Routine events are registrations without `force`, imports, and changes of a
/// subject's configuration before its first version. An unauthorized change is never routine.
fn groups<'a>(page: &Page<'_>, events: &'a [Event]) -> Vec<&'a [Event]> {
    let is_routine = |event: &Event| match ChangeKind::parse(&event.outcome) {
        _ if event.unauthorized => false,
        Some(ChangeKind::Registered | ChangeKind::Imported) => true,
        // A push sets the level of a new subject just before its first version.
        Some(ChangeKind::ConfigChanged) => events.iter().any(|later| {
            later.subject == event.subject
                && later.version == Some(1)
                && later.event_id > event.event_id
                && ChangeKind::parse(&later.outcome) == Some(ChangeKind::Registered)
        }),
        _ => false,
    };
    let belong_together = |newer: &Event, older: &Event| {
        is_routine(newer)
            && is_routine(older)
            && newer.principal == older.principal
            && newer.time.abs_diff(older.time) <= MAX_PAUSE_MILLIS
    };
    let size = |run: &[Event]| if run.len() < LEAST_GROUPED || exact_subject(page).is_some() { 1 } else { EVENTS };
    events.chunk_by(belong_together).flat_map(|run| run.chunks(size(run))).collect()
}

fn row(page: &Page<'_>, events: &[Event]) -> [Markup; 5] {
    let newest = &events[0];
    let until = filtered(page).with("until", newest.time);
    let time = html! { a.plain href=(until) { (instant(newest.time)) } };
    let who = html! { bdi { (newest.principal) } };
    if let [only] = events {
        return [time, who, what(only), place(page, only), detail(only)];
    }
    let mut counts = BTreeMap::<&str, usize>::new();
    for event in events {
        *counts.entry(&event.outcome).or_default() += 1;
    }
    let outcomes = html! { @for (outcome, count) in counts { p { samp { (count) } " " (in_words(outcome)) } } };
    let all = html! {
        details {
            summary { bdi { (newest.subject.to_string()) } " and " samp { (events.len() - 1) } " more" }
            @for event in events { p { (place(page, event)) ": " (what(event)) " " (detail(event)) } }
        }
    };
    [time, who, outcomes, all, Markup::default()]
}

fn what(event: &Event) -> Markup {
    html! {
        span title=(event.operation) { (in_words(&event.outcome)) }
        @if event.unauthorized { " " (badge("unauthorized")) }
    }
}

fn place(page: &Page<'_>, event: &Event) -> Markup {
    let subject = &event.subject;
    html! {
        @if let Some(version) = event.version {
            a href=(page.to_version(subject, version)) { bdi { (cut::breakable(&subject.to_string())) } }
            ", version " samp { (version) }
        } @else if is_about_registry(event) {
            "the registry"
        } @else if subject.is_context() { (links::scope(page, subject)) } @else { (links::subject(page, subject)) }
        @if let Some(id) = event.id { ", id " samp { (id) } }
        @if let Some(owner) = &event.owner { ", owned by " bdi { (owner) } }
    }
}

/// Whether an event is about the registry as a whole, such as one of its keys. Its subject is that of the default context.
fn is_about_registry(event: &Event) -> bool {
    let is_setting = matches!(
        ChangeKind::parse(&event.outcome),
        Some(ChangeKind::ConfigChanged | ChangeKind::ConfigDeleted | ChangeKind::ModeChanged | ChangeKind::ModeDeleted)
    );
    event.subject.is_context() && event.subject.context().is_default() && !is_setting
}

fn detail(event: &Event) -> Markup {
    html! { @if let Some(detail) = &event.detail { samp { (cut::line(&with_dates(detail))) } } }
}

/// Writes the ends of API keys, which a detail has in milliseconds since 1970, as dates.
fn with_dates(detail: &str) -> String {
    let mut is_about_end = false;
    let words = detail.split_inclusive([' ', ';']).map(|piece| {
        let word = piece.trim_end_matches([' ', ';']);
        let date = word.parse().ok().filter(|_| is_about_end).and_then(registrar_text::date_time);
        is_about_end = word == "expires" || (is_about_end && (date.is_some() || matches!(word, "never" | "to")));
        date.map_or_else(|| piece.to_owned(), |date| date + &piece[word.len()..])
    });
    words.collect()
}
