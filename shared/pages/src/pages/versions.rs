//! The versions of all subjects, to which the numbers of the statistics lead.

use crate::address::PageName;
use crate::api::ListPage;
use crate::api::answers::StoredVersion;
use crate::error::PageError;
use crate::html::controls::{cursor_pager, select, state_filter, table};
use crate::html::notice::badge;
use crate::html::{command, links};
use crate::page::{Page, PageResult};
use maud::html;
use registrar_client::{Call, calls};
use registrar_http::ErrorCode;
use registrar_model::SchemaType;

/// The route has no filter for language or state, so a page shows those of so many versions that pass.
const LOOKED_AT: usize = 100;

pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let names: Vec<_> = SchemaType::ALL.iter().map(|one| one.name()).collect();
    let language = page.fields.one_of("language", &names)?.unwrap_or_default();
    let state = page.fields.text("state");

    let list = calls::schemas().with("subjectPrefix", ":*:").flag("deleted", !state.is_empty());
    let ListPage { mut items, next } =
        within_limit(page, &list.with_each("cursor", page.fields.given("cursor"))).await?;
    items.retain(|one| {
        (one.is_deleted() || state != "deleted") && [one.content.schema_type.name(), ""].contains(&language)
    });

    let row = |one: &StoredVersion| {
        [
            links::subject(page, &one.subject),
            html! {
                (links::version(page, &one.subject, one.version))
                @if one.is_deleted() { " " (badge("deleted")) }
            },
            links::id(page, one.subject.context(), one.id),
            html! {
                (links::language(one.content.schema_type))
            },
            links::written(page, one),
        ]
    };

    let languages = SchemaType::ALL.iter().map(|one| (one.name(), links::language(*one)));
    Ok(page.show(
        "Versions in all contexts",
        &html! {
            form.filters action=(page.to(PageName::Versions)) {
                ({
                    select(
                        "Type",
                        "language",
                        language,
                        [("", "All")].into_iter().chain(languages),
                    )
                })
                (state_filter(state))
                button { "Show" }
            }
            @if !items.is_empty() {
                ({
                    table(
                        "Versions",
                        ["Subject", "Version", "Schema", "Type", "Written"],
                        items.iter().map(row),
                    )
                })
            } @else if next.is_some() {
                p.notice { "There is no such version in this part of the registry. Continue on the next page." }
            } @else {
                ({
                    command::empty(
                        "There is no such version.",
                        &html! {
                            "Choose another filter, or register a schema:"
                        },
                        &command::register_first(page),
                    )
                })
            }
            ({
                cursor_pager(
                    page,
                    page
                        .to(PageName::Versions)
                        .with("language", language)
                        .with("state", state),
                    next,
                )
            })
        },
    ))
}

/// The route refuses a page whose texts are too long together. It is then asked for fewer.
async fn within_limit(page: &Page<'_>, list: &Call<Vec<impl Sized>>) -> Result<ListPage<StoredVersion>, PageError> {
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
