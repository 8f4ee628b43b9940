//! The tab of a subject's page that shows the history of its versions.

use crate::api::answers::{StoredVersion, Summary};
use crate::api::{none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::controls::pager;
use crate::html::links;
use crate::html::notice::badge;
use crate::page::Page;
use maud::{Markup, html};

const VERSIONS: usize = 20;

pub(super) async fn of(page: &Page<'_>, summary: &Summary) -> Result<Markup, PageError> {
    let before: Option<u32> = page.fields.number("before")?;
    let mut numbers = summary.all_versions();
    numbers.retain(|number| before.is_none_or(|before| *number < before));
    numbers.reverse();
    let read = |&number| async move {
        Ok(none_if_not_found(page.api.version(&summary.subject, number).await)?.map(StoredVersion::brief))
    };
    let versions = side_by_side(numbers.iter().take(VERSIONS).map(read).collect()).await?;
    let first = page.to_subject(&summary.subject).with("view", "history");
    let next = numbers.get(VERSIONS).map(|_| first.clone().with("before", numbers[VERSIONS - 1]));
    Ok(html! {
        ol.timeline {
            @for (at, stored) in versions.iter().enumerate() {
                @if let Some(stored) = stored { (entry(page, summary, stored, numbers.get(at + 1).copied())) }
            }
        }
        (pager(before.map(|_| first), next))
    })
}

fn entry(page: &Page<'_>, summary: &Summary, stored: &StoredVersion, previous: Option<u32>) -> Markup {
    let subject = &summary.subject;
    let number = stored.version;
    html! {
        li {
            p {
                strong { (links::version(page, subject, number)) }
                " "
                (badge(summary.state_of(number)))
                @if summary.latest_version == Some(number) { " " (badge("latest")) }
            }
            p.muted { "By " (links::author(stored.created_by.as_deref())) " · changed " (links::changed(page, stored)) }
            p.muted {
                (links::language(stored.content.schema_type))
                " · "
                (links::id(page, subject.context(), stored.id))
                @if let Some(previous) = previous {
                    " · "
                    a href=(page.to_difference(subject, previous, number)) { "changes since version " (previous) }
                }
            }
        }
    }
}
