//! The list of contexts, and the forms that create, describe and delete one.

use crate::address::PageName;
use crate::api::{name_of, none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::controls::{hidden, pager, post, table, text_field};
use crate::html::notice::SuccessNotice;
use crate::html::{command, cut};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::calls;
use registrar_model::{ContextName, Subject};
use serde_json::{Value, json};

const ROWS: usize = 50;

/// Shows one page of contexts, and the form that creates one. `error` says why a posted form was refused.
pub(crate) async fn show(page: &Page<'_>, error: Option<PageError>) -> PageResult {
    let offset = page.fields.number::<u32>("offset")?.unwrap_or_default() as usize;
    let names: Vec<String> = page.api.fetch(calls::contexts().with("offset", offset).with("limit", ROWS + 1)).await?;
    let contexts: Vec<_> = names.iter().take(ROWS).filter_map(|name| ContextName::parse(name)).collect();
    let rows = side_by_side(contexts.iter().map(|context| row(page, context)).collect()).await?;

    let first_page = page.to_here(PageName::Contexts);
    let next_page = (names.len() > ROWS).then(|| first_page.clone().with("offset", offset + ROWS));

    let may_change = |context: &ContextName| page.may_change(Action::ChangeContext, Resource::Context(context));
    let form = html! {
        div.filters {
            (text_field("Name", "name", page.fields.text("name")))
            div.grow { (text_field("Description", "description", page.fields.text("description"))) }
            button { "Save the context" }
        }
    };
    let create_command = command::curl(page, &calls::create_context(json!({"name": "staging"})));

    Ok(page.show_with(
        error.as_ref(),
        "Contexts",
        &html! {
            p.muted { "A context has its own subjects, ids and settings." }
            @if !rows.is_empty() { (table("Contexts", ["Context", "Description", "More"], rows)) }
            (pager((offset > 0).then_some(first_page), next_page))
            @if offset == 0 && contexts.iter().all(ContextName::is_default) {
                ({
                    command::empty(
                        "There is no context besides the default one.",
                        &html! { "This creates one:" },
                        &create_command,
                    )
                })
            }
            @if contexts.iter().chain([&page.fields.context()]).any(may_change) {
                h2 { "Create or describe a context" }
                (post(page, PageName::Contexts, &form))
            }
        },
    ))
}

/// Returns the table cells of a context: its name, its description and its actions. Only a context without subjects,
/// even soft-deleted ones, gets a Delete button.
async fn row(page: &Page<'_>, context: &ContextName) -> Result<[Markup; 3], PageError> {
    let name = context.as_str();
    let scope = Subject::new(context.clone(), "");

    let mut description = Value::from("For subjects that name no context.");
    if !context.is_default() {
        let described: Option<Value> = none_if_not_found(page.api.fetch(calls::context(name)).await)?;
        description = described.unwrap_or_default()["description"].take();
    }

    let mut is_deletable = false;
    if !context.is_default() && page.may_change(Action::ChangeContext, Resource::Context(context)) {
        let subjects = calls::subjects().with("subjectPrefix", &scope).flag("deleted", true).with("limit", 1);
        is_deletable = page.api.fetch::<Vec<String>>(subjects).await?.is_empty();
    }

    let delete_form = html! {
        (hidden("name", &name))
        button.danger name="delete" value="true" aria-label={ "Delete " (name) } { "Delete" }
    };
    Ok([
        html! {
            a href=(page.to(PageName::Subjects).with("context", context.as_str())) {
                bdi {
                    @if context.is_default() { "Default" } @else { (name) }
                }
            }
        },
        html! { bdi { (cut::line(description.as_str().unwrap_or_default())) } },
        html! {
            div.actions {
                @if page.may(Action::ReadConfig, Resource::of_scope(&scope)) {
                    a href=(page.to(PageName::Settings).with("scope", &scope)) { "Settings" }
                }
                @if is_deletable { (post(page, PageName::Contexts, &delete_form)) }
            }
        },
    ])
}

pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let name = page.fields.text("name");
    let deletes = page.fields.flag("delete");
    let changed = if deletes {
        page.api.change(calls::delete_context(name_of(&name))).await
    } else {
        let body = json!({ "name": name.trim(), "description": page.fields.given("description") });
        page.api.change(calls::create_context(body)).await
    };
    match changed {
        Ok(()) => Ok(if deletes { SuccessNotice::DeletedPermanently } else { SuccessNotice::Saved }
            .at(page.to(PageName::Contexts))),
        Err(error) => show(page, Some(error.for_form()?)).await,
    }
}
