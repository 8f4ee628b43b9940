//! The schemas that refer to earlier versions of a subject. Without them, a shared type would look unused after each
//! new version.

use super::relations;
use crate::api::answers::Summary;
use crate::api::{name_of, none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::controls::long_table;
use crate::html::links;
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_model::Subject;

const TITLE: &str = "Users of earlier versions";
/// The most earlier versions that are searched for referrers. Each takes one REST request.
const SEARCHED_VERSIONS: usize = 100;
/// Once the page has named this many schemas that refer to earlier versions, each further version only gets a link to
/// its referrers. Naming one takes two REST requests.
const NAMED_REFERRERS: usize = 30;

/// Renders the table of the schemas that refer to the subject's live versions before `shown_version`. Returns `None` if
/// all those versions were searched, and none has a referrer that the visitor may read.
pub(super) async fn section(
    page: &Page<'_>,
    summary: &Summary,
    shown_version: u32,
) -> Result<Option<Markup>, PageError> {
    let subject = &summary.subject;
    let mut earlier: Vec<_> = summary.versions.iter().rev().copied().filter(|number| *number < shown_version).collect();
    let first_left_out = earlier.get(SEARCHED_VERSIONS).copied();
    earlier.truncate(SEARCHED_VERSIONS);

    let rows = rows(page, subject, &earlier).await?;
    if rows.is_empty() && first_left_out.is_none() {
        return Ok(None);
    }

    Ok(Some(html! {
        h2 { (TITLE) }
        @if !rows.is_empty() {
            (long_table(page, TITLE, ["Version", "Used by"], rows.len(), rows, "Each version lists its own."))
        }
        @if let Some(number) = first_left_out {
            p.muted {
                "Only the " (SEARCHED_VERSIONS) " versions before this one were searched. "
                (references_link(page, subject, number, "See the older ones"))
                "."
            }
        }
    }))
}

async fn rows(page: &Page<'_>, subject: &Subject, versions: &[u32]) -> Result<Vec<[Markup; 2]>, PageError> {
    let counts = side_by_side(versions.iter().map(|number| count_referrers(page, subject, *number)).collect()).await?;

    let mut rows = Vec::new();
    let mut named = 0;
    for (&number, count) in versions.iter().zip(counts) {
        if count == 0 {
            continue;
        }
        let users = if named < NAMED_REFERRERS {
            users_of(page, subject, number).await?
        } else {
            references_link(page, subject, number, "See all its referrers")
        };
        named += count;
        rows.push([links::version(page, subject, number), users]);
    }
    Ok(rows)
}

/// Counts the schemas that refer to a version, but only those on the first page of their list.
async fn count_referrers(page: &Page<'_>, subject: &Subject, number: u32) -> Result<usize, PageError> {
    let call = calls::referenced_by(name_of(subject), number).with("limit", relations::REFERRERS);
    let ids = none_if_not_found(page.api.list::<u32>(call).await)?;
    Ok(ids.map_or(0, |ids| ids.items.len()))
}

async fn users_of(page: &Page<'_>, subject: &Subject, number: u32) -> Result<Markup, PageError> {
    let stored = page.api.version(subject, number).await?;
    let (users, is_whole) = relations::newest_users(page, &stored).await?;

    Ok(html! {
        @for user in &users { (relations::user_line(page, user)) }
        @if !is_whole { p { (references_link(page, subject, number, "See all its referrers")) } }
    })
}

fn references_link(page: &Page<'_>, subject: &Subject, number: u32, text: &str) -> Markup {
    html! { a href=(page.to_version(subject, number).with("view", "references")) { (text) } }
}
