//! The top of the References tab: how many of the subjects that import a subject use its latest version, and which are
//! behind.

use crate::address::Address;
use crate::api::answers::Summary;
use crate::error::PageError;
use crate::html::controls::{PageOfList, long_table};
use crate::html::links;
use crate::page::Page;
use maud::{Markup, html};
use registrar_api::Importer;
use registrar_explain::browse::{ListPart, latest_imports};
use registrar_model::Subject;

/// How many importers one page of a table lists.
pub(super) const ROWS: usize = 200;

/// Renders the counts of the subjects whose latest version imports the subject of `summary`, the table of those that
/// are behind, and folded that of the others. It renders nothing if there are none. `here` is the URL of the tab.
pub(super) fn section(
    page: &Page<'_>,
    summary: &Summary,
    importers: &ListPart<Importer<'_>>,
    here: &Address,
) -> Result<Markup, PageError> {
    let latest = summary.latest_version.or(summary.versions.last().copied()).unwrap_or_default();
    let status = latest_imports(&importers.items, latest);
    if status.behind.is_empty() && status.current.is_empty() {
        return Ok(Markup::default());
    }

    let is_paged_here = page.fields.given("current").is_some();
    Ok(html! {
        p.lead {
            "Importers" (page.limit_of_permissions()) ": " samp { (status.to_string()) }
            @if importers.next.is_some() { ", among the first " samp { (importers.items.len()) } " versions that import it" }
        }
        p.muted { "An importer is behind if its latest version refers to an earlier one than " (links::version(page, &summary.subject, latest)) "." }
        (table(page, "Importers that are behind", "behind", &status.behind, &summary.subject, here)?)
        @if !status.current.is_empty() {
            details open[is_paged_here] {
                summary { "Current importers" }
                (table(page, "Current importers", "current", &status.current, &summary.subject, here)?)
            }
        }
    })
}

/// Renders the page of `importers` that the query parameter `page_parameter` names.
fn table(
    page: &Page<'_>,
    label: &str,
    page_parameter: &'static str,
    importers: &[&Importer<'_>],
    imported: &Subject,
    here: &Address,
) -> Result<Markup, PageError> {
    let list_page = PageOfList::read(page, page_parameter, importers.len(), ROWS)?;
    let shown = list_page.of(importers);
    let row = |importer: &&Importer<'_>| {
        let subject = Subject::parse(&importer.subject);
        [
            links::subject(page, &subject),
            links::version(page, &subject, importer.version),
            links::version(page, imported, importer.imported_version),
        ]
    };

    let instead = "The command registrar referrers --importers lists all.";
    Ok(html! {
        @if !shown.is_empty() {
            (long_table(page, label, ["Subject", "Its latest", "Imports"], shown.len(), shown.iter().map(row), instead))
        }
        (list_page.pager(label, here, None, None))
    })
}
