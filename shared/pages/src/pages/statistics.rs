//! The counts, and charts of the audit events of the last days (`docs/operate/monitoring.md`).

use crate::address::PageName;
use crate::api::ListPage;
use crate::api::answers::Event;
use crate::error::PageError;
use crate::html::chart::{self, Bar};
use crate::html::time::{day, instant};
use crate::html::{code, command, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_client::{Transport, calls};
use registrar_http::DAY_MILLIS;
use registrar_model::SchemaType;
use registrar_text::in_words;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::UNIX_EPOCH;

const DAYS: u64 = 14;
/// Pages of a thousand events that are read. The page says so if the days have more.
const EVENT_PAGES: usize = 5;
const TOP: usize = 8;

pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let table_counts = page.api.call(calls::stats()).await?;
    let subjects = page.to(PageName::Subjects).with("context", "*");
    let versions = page.to(PageName::Versions);
    let numbers = [
        ("subjects", table_counts.subjects, subjects.clone()),
        ("soft-deleted subjects", table_counts.deleted_subjects, subjects.with("state", "deleted")),
        ("versions", table_counts.versions, versions.clone()),
        ("soft-deleted versions", table_counts.deleted_versions, versions.clone().with("state", "deleted")),
    ];

    let language = |one: &SchemaType| Bar {
        label: links::language(*one).to_owned(),
        count: table_counts.schemas.get(one.name()).copied().unwrap_or_default(),
        address: versions.clone().with("language", one.name()).with("state", "all"),
    };

    Ok(page.show(
        "Statistics",
        &html! {
            @if table_counts.needs_recount {
                p.notice {
                    "The counters may be wrong. This corrects them, with "
                    code { "--data" }
                    " or "
                    code { "--table" }
                    ":"
                }
                (code::plain("Command", "registrar upgrade"))
            }
            ul.numbers {
                @for (label, count, address) in numbers {
                    li {
                        a href=(address) {
                            strong { (count) }
                            " "
                            (label)
                        }
                    }
                }
            }
            h2 { "Schemas by type" }
            ({
                chart::rows(
                    "Schemas by type",
                    &SchemaType::ALL.iter().map(language).collect::<Vec<_>>(),
                )
            })
            (activity(page).await?)
            h2 { "Verdicts and latency" }
            (dashboard(page))
        },
    ))
}

async fn activity(page: &Page<'_>) -> Result<Markup, PageError> {
    let today = page.ui_request.now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs() * 1_000 / DAY_MILLIS;
    let first_day = today.saturating_sub(DAYS - 1);
    let (events, is_whole) = events_since(page, first_day * DAY_MILLIS).await?;
    let Some(oldest) = events.last() else {
        let next = html! {
            "The charts are made from audit events. Each change leaves one, such as this:"
        };
        let empty = command::empty("Nothing has changed in the last two weeks.", &next, &command::register_first(page));
        return Ok(html! {
            h2 { "Changes" }
            (empty)
        });
    };

    let since = if is_whole { first_day * DAY_MILLIS } else { oldest.time };
    let audit = page.to(PageName::Audit).with("since", since);
    let of_day = |number: u64| Bar {
        label: day(number * DAY_MILLIS).split_off("2000-".len()),
        count: events.iter().filter(|event| event.time / DAY_MILLIS == number).count() as u64,
        address: audit
            .clone()
            .with("since", since.max(number * DAY_MILLIS))
            .with("until", (number + 1) * DAY_MILLIS - 1),
    };

    let top = |filter: &str, keys: Vec<String>, label: fn(&str) -> String| {
        let bar =
            |(key, count): (String, u64)| Bar { label: label(&key), count, address: audit.clone().with(filter, key) };
        most_frequent(keys).into_iter().map(bar).collect::<Vec<_>>()
    };
    let subjects = events.iter().filter(|event| !event.subject.is_context()).map(|event| event.subject.to_string());
    let charts = [
        (
            "Most frequent changes",
            top("outcome", events.iter().map(|event| event.outcome.to_string()).collect(), in_words),
        ),
        ("Most changed subjects", top("subject", subjects.collect(), str::to_owned)),
        (
            "Most active principals",
            top("principal", events.iter().map(|event| event.principal.to_string()).collect(), str::to_owned),
        ),
    ];

    Ok(html! {
        h2 { "Changes by day" }
        @if !is_whole {
            p.notice {
                "There are more events than this page reads. The charts begin at "
                a href=(audit) { (instant(since)) }
                "."
            }
        }
        ({
            chart::columns(
                "Changes by day, in UTC",
                &(since / DAY_MILLIS..=today).map(of_day).collect::<Vec<_>>(),
            )
        })
        div.split {
            @for (label, bars) in charts.iter().filter(|(_, bars)| !bars.is_empty()) {
                section {
                    h2 { (label) }
                    (chart::rows(label, bars))
                }
            }
        }
    })
}

/// Returns events, newest first, and whether they are all since that time.
async fn events_since(page: &Page<'_>, since: u64) -> Result<(Vec<Event>, bool), PageError> {
    let mut events = Vec::new();
    let mut cursor = None;
    for _ in 0..EVENT_PAGES {
        let list = calls::access::audit().flag("newestFirst", true).with("limit", 1_000).with_each("cursor", cursor);
        let ListPage { items, next } = page.api.list::<Event>(list).await?;
        let is_whole = next.is_none() || items.last().is_some_and(|last| last.time < since);
        events.extend(items.into_iter().filter(|event| event.time >= since));
        if is_whole {
            return Ok((events, true));
        }
        cursor = next;
    }
    Ok((events, false))
}

fn most_frequent(keys: Vec<String>) -> Vec<(String, u64)> {
    let mut counts = BTreeMap::new();
    for key in keys {
        *counts.entry(key).or_default() += 1;
    }
    let mut counts: Vec<(String, u64)> = counts.into_iter().collect();
    counts.sort_by_key(|(_, count)| Reverse(*count));
    counts.truncate(TOP);
    counts
}

fn dashboard(page: &Page<'_>) -> Markup {
    let Some(url) = &page.ui_request.options().pages.dashboard_url else {
        let next = html! {
            "They are metrics, which a dashboard shows. Name yours with this setting, or on AWS with "
            code { "UiDashboardUrl" }
            ":"
        };
        let setting = code::plain("Command", "export REGISTRAR_UI_DASHBOARD_URL=ADDRESS");
        return command::empty("No dashboard is named.", &next, &setting);
    };
    html! {
        p {
            a.button.quiet href=(url) rel="noreferrer" { "Open the dashboard" }
        }
    }
}
