//! The page that finds a schema by its id or guid, and lists the versions that use it.

use crate::address::PageName;
use crate::api::answers::{Content, ContextId, NamedVersion};
use crate::api::{ListPage, name_of, none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::controls::{cursor_pager, long_table, table, text_field};
use crate::html::notice::{badge, section_or_notice};
use crate::html::{code, command, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_client::{Call, calls};
use registrar_model::{ContextName, Guid, Subject};

const USERS: usize = 50;

/// Shows the form that looks up an id or guid, and below it the schema that was found.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let query = page.fields.text("q").trim();
    let lookup = match (query.parse(), Guid::parse(query)) {
        _ if query.is_empty() => Ok(None),
        (Ok(id), _) => none_if_not_found(by_id(page, id).await),
        (_, Some(guid)) => none_if_not_found(by_guid(page, guid).await),
        _ => Err(PageError::invalid("Enter the number of an id, or a guid with its hyphens.")),
    };

    let result = match lookup {
        Ok(Some(schema)) => schema,
        Ok(None) => nothing_found(page, query).await?,
        Err(error) => section_or_notice(Err(error))?,
    };

    Ok(page.show(
        "Look up an id or guid",
        &html! {
            form.filters role="search" action=(page.to(PageName::Lookup)) {
                div.grow { (text_field("Id or guid", "q", query)) }
                (text_field("Context of the id", "context", page.fields.text("context")))
                button { "Look up" }
            }
            (result)
        },
    ))
}

/// Renders the advice for a query that is empty or finds no schema.
async fn nothing_found(page: &Page<'_>, query: &str) -> Result<Markup, PageError> {
    let message = if query.is_empty() {
        "Every record names its schema by an id or a guid.".to_owned()
    } else {
        format!("No schema{} has this id or guid here.", page.limit_of_permissions())
    };
    let hint = match query.parse() {
        Ok(id) => Some(registrar_explain::missing::unknown_id(&page.api, &page.fields.context(), id).await?),
        Err(_) => None,
    };
    let advice = html! {
        @if let Some(hint) = hint { samp { (hint) } " " }
        "Ids are counted in each "
        a href=(page.to(PageName::Contexts)) { "context" }
        ". This lists schemas with their ids:"
    };

    let list =
        calls::schemas().with("subjectPrefix", name_of(&Subject::new(page.fields.context(), ""))).with("limit", 10);
    Ok(command::empty(&message, &html! { p { (advice) } (command::curl(page, &list)) }))
}

/// Adds the query parameter with which a request by schema id looks the id up in this context.
pub(crate) fn in_context<T>(call: Call<T>, context: &ContextName) -> Call<T> {
    call.with_each("subject", (!context.is_default()).then(|| Subject::new(context.clone(), "")))
}

async fn by_id(page: &Page<'_>, id: u32) -> Result<Markup, PageError> {
    let context = page.fields.context();
    let content: Content = page.api.fetch(in_context(calls::schema_by_id(id), &context)).await?;
    let list = in_context(calls::versions_of_id(id), &context).flag("deleted", true).with("limit", USERS);
    let ListPage { items, next } =
        page.api.list::<NamedVersion>(list.with_each("cursor", page.fields.given("cursor"))).await?;
    let rows = side_by_side(items.iter().map(|user| user_row(page, user)).collect()).await?;
    Ok(html! {
        h2 { "Versions with " (links::id(page, &context, id)) }
        @if items.is_empty() {
            p { "No subject that you may read uses it." }
        } @else { (table("Versions with this id", ["Subject", "Highest version"], rows)) }
        (cursor_pager(page, page.to_here(PageName::Lookup).with("q", id), next))
        (text(page, &content).await)
    })
}

/// Returns the cells of a version that has the id, with its state unless that is the usual one.
async fn user_row(page: &Page<'_>, user: &NamedVersion) -> Result<[Markup; 2], PageError> {
    let summary = none_if_not_found(page.api.summary(&user.subject).await)?;
    let state = summary.map_or("deleted", |summary| summary.state_of(user.version));
    let version =
        html! { (links::version(page, &user.subject, user.version)) @if state != "enabled" { " " (badge(state)) } };
    Ok([links::subject(page, &user.subject), version])
}

async fn by_guid(page: &Page<'_>, guid: Guid) -> Result<Markup, PageError> {
    let content: Content = page.api.fetch(calls::schema_by_guid(guid)).await?;
    let ids: Vec<ContextId> = page.api.fetch(calls::ids_of_guid(guid)).await?;
    let row = |one: &ContextId| {
        let context = ContextName::parse_lenient(&one.context)?;
        let name = if context.is_default() { "Default" } else { context.as_str() };
        Some([
            html! {
                a href=(page.to(PageName::Subjects).with("context", context.as_str())) {
                    bdi { (name) }
                }
            },
            links::id(page, &context, one.id),
        ])
    };
    Ok(html! {
        h2 { "Ids of this guid" }
        (long_table(page, "Ids of this guid", ["Context", "Schema"], ids.len(), ids.iter().filter_map(row), "Use the API for the full list."))
        (text(page, &content).await)
    })
}

async fn text(page: &Page<'_>, content: &Content) -> Markup {
    page.ui_request.admit(content.schema.len()).await;
    html! {
        h2 { (links::language(content.schema_type)) }
        @if let Some(guid) = &content.guid {
            p {
                "Guid "
                a href=(page.to_here(PageName::Lookup).with("q", guid)) { (guid) }
            }
        }
        (code::schema(page, content))
    }
}
