//! The page that lists the audit log, newest first (`docs/security/audit.md`).

use crate::address::PageName;
use crate::api::ListPage;
use crate::api::answers::Event;
use crate::error::PageError;
use crate::html::controls::{cursor_pager, date_field, folded_filters, hidden_context, long_table, select, text_field};
use crate::html::notice::badge;
use crate::html::time::{instant, millis_of_day};
use crate::html::{command, cut, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_client::calls;
use registrar_model::{ChangeKind, OUTCOMES};
use registrar_text::in_words;
use std::collections::BTreeMap;

const EVENTS: usize = 200;
/// The fewest routine audit events of one principal, such as registrations, that are folded into one table row. They
/// must follow each other at most `MAX_PAUSE_MILLIS` apart.
const LEAST_GROUPED: usize = 5;
const MAX_PAUSE_MILLIS: u64 = 10_000;
/// How many audit events a page reads when it filters by principal or outcome, which the REST API cannot do.
const LOOKED_AT: usize = 1_000;
const FILTERS: [&str; 8] = ["subject", "principal", "outcome", "from", "to", "since", "until", "context"];

/// Shows one page of the audit trail below its filters. The query parameters `since` and `until` are milliseconds since
/// 1970, and `from` and `to` are days in UTC. All bounds are included.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let fields = &page.fields;
    let ListPage { items, next } = events(page).await?;

    let first_page =
        FILTERS.iter().fold(page.to(PageName::Audit), |address, name| address.with(name, fields.text(name)));
    let groups = groups(page, &items);
    let has_time_span = fields.given("since").or(fields.given("until")).is_some();

    let why_empty = if page.ui_request.options().audit.days == 0 {
        "The audit is off: REGISTRAR_AUDIT_DAYS is zero."
    } else {
        "There are no such events."
    };
    let outcomes = OUTCOMES.iter().map(|outcome| (*outcome, in_words(outcome)));
    let outcomes = [("", "All".to_owned())].into_iter().chain(outcomes);
    let active_count =
        ["principal", "outcome", "from", "to"].iter().filter(|name| fields.given(name).is_some()).count();
    let filters = html! {
        (text_field("Principal", "principal", fields.text("principal")))
        (select("Outcome", "outcome", fields.text("outcome"), outcomes))
        (date_field("First day, in UTC", "from", fields.text("from")))
        (date_field("Last day, in UTC", "to", fields.text("to")))
    };

    Ok(page.show(
        "Audit trail",
        &html! {
            form.filters role="search" action=(page.to(PageName::Audit)) {
                div.grow { (text_field("Subject", "subject", fields.text("subject"))) }
                button { "Filter" }
                (hidden_context(page))
                (folded_filters(active_count, &filters))
            }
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
            } @else {
                ({
                    command::empty(
                        why_empty,
                        &html! { "Each change leaves an event, such as this one:" },
                        &command::register_first(page),
                    )
                })
            }
            (cursor_pager(page, first_page, next))
        },
    ))
}

async fn events(page: &Page<'_>) -> Result<ListPage<Event>, PageError> {
    let fields = &page.fields;
    let principal = fields.given("principal");
    let outcome = fields.one_of("outcome", OUTCOMES)?;

    let (since, until) = time_span(page)?;
    let list = calls::access::audit().flag("newestFirst", true).with_each("subject", fields.subject().ok());
    let list = list.with_each("from", until).with_each("cursor", fields.given("cursor"));
    let limit = if principal.or(outcome).is_some() { LOOKED_AT } else { EVENTS };
    let ListPage { mut items, next } = page.api.list::<Event>(list.with("limit", limit)).await?;

    // The newest events come first, so the next page would have only older ones.
    let has_passed_since = items.last().is_some_and(|last| last.time < since);
    let next = if has_passed_since { None } else { next };
    items.retain(|event| {
        event.time >= since
            && principal.is_none_or(|name| name == event.principal)
            && outcome.is_none_or(|name| name == event.outcome)
    });
    Ok(ListPage { items, next })
}

/// Returns the first millisecond of the events to show, and the last one if there is such a bound.
fn time_span(page: &Page<'_>) -> Result<(u64, Option<u64>), PageError> {
    let day = |name: &str| {
        let invalid = || PageError::invalid(format!("'{name}' is not a day such as 2026-12-25."));
        page.fields.given(name).map(|text| millis_of_day(text).ok_or_else(invalid)).transpose()
    };
    let first_day = day("from")?.map(|millis| *millis.start());
    let last_day = day("to")?.map(|millis| *millis.end());
    if first_day.zip(last_day).is_some_and(|(first, last)| first > last) {
        return Err(PageError::invalid("The first day is after the last day."));
    }

    let since = page.fields.number("since")?.max(first_day).unwrap_or(0);
    let until = [page.fields.number("until")?, last_day].into_iter().flatten().min();
    Ok((since, until))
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
    let size =
        |run: &[Event]| if run.len() < LEAST_GROUPED || page.fields.given("subject").is_some() { 1 } else { EVENTS };
    events.chunk_by(belong_together).flat_map(|run| run.chunks(size(run))).collect()
}

fn row(page: &Page<'_>, events: &[Event]) -> [Markup; 5] {
    let newest = &events[0];
    let until = page.to_here(PageName::Audit).with("subject", page.fields.text("subject")).with("until", newest.time);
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
        } @else if subject.is_context() { (links::scope(page, subject)) } @else { (links::subject(page, subject)) }
        @if let Some(id) = event.id { ", id " samp { (id) } }
    }
}

fn detail(event: &Event) -> Markup {
    html! { @if let Some(detail) = &event.detail { samp { (cut::line(detail)) } } }
}
