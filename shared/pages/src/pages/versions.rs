//! The page that lists the versions of all subjects. The numbers on the statistics page link to it.

use crate::address::PageName;
use crate::api::ListPage;
use crate::api::answers::StoredVersion;
use crate::error::PageError;
use crate::html::controls::{cursor_pager, folded_filters, select, state_filter, table};
use crate::html::notice::badge;
use crate::html::{command, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_client::{Call, calls};
use registrar_http::ErrorCode;
use registrar_model::SchemaType;

/// How many versions one request reads, and how many rows make a page full.
const LOOKED_AT: usize = 100;

/// Shows one page of the versions of all subjects, which may be filtered by language and state.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let language_names: Vec<_> = SchemaType::ALL.iter().map(|schema_type| schema_type.name()).collect();
    let language = page.fields.one_of("language", &language_names)?.unwrap_or_default();
    let state = page.fields.text("state");

    let list = calls::schemas().with("subjectPrefix", ":*:").flag("deleted", !state.is_empty());
    let is_wanted = |version: &StoredVersion| {
        let matches_state = state != "deleted" || version.is_deleted();
        let matches_language = language.is_empty() || language == version.content.schema_type.name();
        matches_state && matches_language
    };
    let is_filtered = state == "deleted" || !language.is_empty();
    let ListPage { items, next } = read_rows(page, list, is_filtered.then_some(is_wanted)).await?;

    let first_page = page.to(PageName::Versions).with("language", language).with("state", state);
    let languages = SchemaType::ALL.iter().map(|schema_type| (schema_type.name(), links::language(*schema_type)));
    let active_count = [language, state].iter().filter(|value| !value.is_empty()).count();
    let filters = html! {
        (select("Type", "language", language, [("", "All")].into_iter().chain(languages)))
        (state_filter(state))
        button { "Show" }
    };
    Ok(page.show(
        "Versions in all contexts",
        &html! {
            form.filters action=(page.to(PageName::Versions)) { (folded_filters(active_count, &filters)) }
            @if !items.is_empty() {
                ({
                    table(
                        "Versions",
                        ["Subject", "Version", "Schema", "Type", "Changed"],
                        items,
                    )
                })
            } @else if next.is_some() {
                p.notice { "There is no such version in this part of the registry. Continue on the next page." }
            } @else {
                (command::empty(&format!("There is no such version{}.", page.limit_of_permissions()), &command::register_first(page, "This registers one:")))
            }
            (cursor_pager(page, first_page, next))
        },
    ))
}

/// Returns the rows of one page. The API cannot apply the `filter`, so this reads on until the page is full, and then
/// to the next match, which makes sure that the next page has a row. Only a lack of time ends it earlier.
async fn read_rows(
    page: &Page<'_>,
    list: Call<Vec<impl Sized>>,
    filter: Option<impl Fn(&StoredVersion) -> bool>,
) -> Result<ListPage<[Markup; 5]>, PageError> {
    let mut rows = Vec::new();
    let mut cursor = page.fields.given("cursor").map(str::to_owned);
    loop {
        let ListPage { mut items, next } =
            read_page_that_fits(page, &list.clone().with_each("cursor", cursor.as_ref())).await?;
        items.retain(|version| filter.as_ref().is_none_or(|is_wanted| is_wanted(version)));
        if rows.len() >= LOOKED_AT && !items.is_empty() {
            return Ok(ListPage { items: rows, next: cursor });
        }

        rows.extend(items.iter().map(|version| version_row(page, version)));
        if next.is_none() || filter.is_none() || page.ui_request.is_short_of_time() {
            return Ok(ListPage { items: rows, next });
        }
        cursor = next;
    }
}

fn version_row(page: &Page<'_>, stored: &StoredVersion) -> [Markup; 5] {
    [
        links::subject(page, &stored.subject),
        html! {
            (links::version(page, &stored.subject, stored.version))
            @if stored.is_deleted() { " " (badge("deleted")) }
        },
        links::id(page, stored.subject.context(), stored.id),
        html! { (links::language(stored.content.schema_type)) },
        links::changed(page, stored),
    ]
}

/// Reads one page of versions. If the API refuses it because the texts are too long together, it asks for fewer.
async fn read_page_that_fits(
    page: &Page<'_>,
    list: &Call<Vec<impl Sized>>,
) -> Result<ListPage<StoredVersion>, PageError> {
    let mut limit = LOOKED_AT;
    loop {
        match page.api.list(list.clone().with("limit", limit)).await {
            Err(error) if limit > 1 && error.code == Some(ErrorCode::SchemaTooLarge.number()) => {
                limit = limit.div_ceil(5);
            }
            response => return response,
        }
    }
}
