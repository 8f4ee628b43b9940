//! The table of subjects: its order, its pages and its rows.

use super::subject_search::Hit;
use crate::address::Address;
use crate::api::answers::Summary;
use crate::api::{ListPage, none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::controls::{numbered_pager, sortable_table};
use crate::html::links;
use crate::html::notice::badge;
use crate::html::time::instant;
use crate::page::Page;
use maud::{Markup, html};
use std::cmp::Ordering;
use strum::{EnumString, IntoStaticStr};

const ROWS: usize = 25;
const COLUMNS: [(Column, &str); 5] = [
    (Column::Name, "Subject"),
    (Column::Type, "Type"),
    (Column::Level, "Level"),
    (Column::Versions, "Versions"),
    (Column::Change, "Last change"),
];

#[derive(Clone, Copy, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
enum Column {
    Name,
    Type,
    Level,
    Versions,
    Change,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Order {
    column: Column,
    is_descending: bool,
}

/// The data of one row in the table of subjects, such as the subject's schema type, level and number of versions.
struct Row<'a> {
    hit: &'a Hit,
    badges: Markup,
    schema_type: &'static str,
    level: String,
    versions: usize,
    changed: Option<u64>,
}

/// Renders one page of the table of subjects, with its pager. `first` is the list's address without order and page.
pub(super) async fn of(page: &Page<'_>, hits: &ListPage<Hit>, first: &Address) -> Result<Markup, PageError> {
    let cursor = page.fields.given("cursor");
    let is_whole = cursor.is_none() && hits.next.is_none();
    let column = if is_whole { page.fields.text("sort").parse().ok() } else { None };
    let order = column.map(|column| Order { column, is_descending: page.fields.flag("descending") });
    let pages = hits.items.len().div_ceil(ROWS).max(1);
    let number = page.fields.number("page")?.unwrap_or(1).clamp(1, pages);
    let rows = rows(page, &hits.items, order, (number - 1) * ROWS).await?;
    let here = order.map_or_else(|| first.clone(), |order| order.address(first)).with_some("cursor", cursor);
    let further = hits.next.as_ref().map(|next| first.clone().with("cursor", next));
    let heading = |(column, label)| {
        (
            label,
            if is_whole {
                heading(first, column, label, order)
            } else {
                html! { th scope="col" { (label) } }
            },
        )
    };
    Ok(html! {
        @if !rows.is_empty() { (sortable_table("Subjects", COLUMNS.map(heading), rows.iter().map(|row| row.cells(page)))) }
        (numbered_pager(&here, number, pages, cursor.map(|_| first), further))
    })
}

fn heading(first: &Address, column: Column, label: &str, order: Option<Order>) -> Markup {
    let own = order.filter(|order| order.column == column);
    let is_descending = own.map_or(matches!(column, Column::Versions | Column::Change), |order| !order.is_descending);
    html! {
        th scope="col" aria-sort=[own.map(|order| if order.is_descending { "descending" } else { "ascending" })] {
            a href=(Order { column, is_descending }.address(first)) { (label) }
        }
    }
}

/// Sorts the subjects, and reads the rows of one page of the table. Sorting by any column but the name has to read the
/// subjects of all pages.
async fn rows<'a>(
    page: &Page<'_>,
    hits: &'a [Hit],
    order: Option<Order>,
    skipped: usize,
) -> Result<Vec<Row<'a>>, PageError> {
    let mut hits: Vec<_> = hits.iter().collect();
    match order {
        Some(order) if order.column == Column::Name => {
            hits.sort_by(|one, other| order.directed(one.subject.cmp(&other.subject)));
        }
        Some(order) => {
            let mut all = read(page, &hits).await?;
            all.sort_by(|one, other| order.directed(one.key(order.column).cmp(&other.key(order.column))));
            return Ok(all.into_iter().skip(skipped).take(ROWS).collect());
        }
        None => {}
    }
    read(page, &hits[skipped..hits.len().min(skipped + ROWS)]).await
}

/// Reads the table row of each subject. A subject that is gone since it was listed gets no row.
async fn read<'a>(page: &Page<'_>, hits: &[&'a Hit]) -> Result<Vec<Row<'a>>, PageError> {
    let rows =
        side_by_side(hits.iter().map(|&hit| async move { none_if_not_found(Row::read(page, hit).await) }).collect())
            .await?;
    Ok(rows.into_iter().flatten().collect())
}

impl Order {
    fn address(self, first: &Address) -> Address {
        first.clone().with("sort", <&str>::from(self.column)).flag("descending", self.is_descending)
    }

    fn directed(self, ascending: Ordering) -> Ordering {
        if self.is_descending { ascending.reverse() } else { ascending }
    }
}

impl<'a> Row<'a> {
    async fn read(page: &Page<'_>, hit: &'a Hit) -> Result<Self, PageError> {
        let summary = page.api.summary(&hit.subject).await?;
        let highest = none_if_not_found(
            page.api.version(&summary.subject, summary.all_versions().pop().unwrap_or_default()).await,
        )?;
        Ok(Self {
            hit,
            badges: badges(&summary),
            schema_type: highest.as_ref().map_or("", |one| links::language(one.content.schema_type)),
            level: summary.compatibility_level.as_deref().unwrap_or_default().to_owned(),
            versions: if summary.versions.is_empty() { summary.deleted_versions.len() } else { summary.versions.len() },
            changed: highest.and_then(|one| one.ts),
        })
    }

    fn key(&self, column: Column) -> (&str, u64) {
        match column {
            Column::Name => (self.hit.subject.name(), 0),
            Column::Type => (self.schema_type, 0),
            Column::Level => (&self.level, 0),
            Column::Versions => ("", self.versions as u64),
            Column::Change => ("", self.changed.unwrap_or_default()),
        }
    }

    fn cells(&self, page: &Page<'_>) -> [Markup; 5] {
        [
            html! { (links::subject(page, &self.hit.subject)) (self.badges) (self.hit.reason.shown(page)) },
            html! { (self.schema_type) },
            html! { (self.level) },
            html! { samp { (self.versions) } },
            self.changed.map(instant).unwrap_or_default(),
        ]
    }
}

/// Renders badges for a subject's state and mode, unless they are the usual ones: enabled and READWRITE.
fn badges(summary: &Summary) -> Markup {
    html! {
        @if summary.state() != "enabled" { " " (badge(summary.state())) }
        @if let Some(mode) = summary.unusual_mode() { " " (badge(mode)) }
    }
}
