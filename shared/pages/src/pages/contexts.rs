//! The list of contexts, and the form that creates or describes one.

use crate::address::PageName;
use crate::api::{none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::fields::OPENED_FIELD;
use crate::html::controls::{cursor_pager, hidden, post, table, text_field};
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
    let after = page.fields.given("cursor");
    let mut names: Vec<String> = page.api.fetch(calls::contexts()).await?;
    names.sort_unstable();
    names.retain(|name| after.is_none_or(|after| name.as_str() > after));
    let next = names.get(ROWS).map(|_| names[ROWS - 1].clone());
    let contexts: Vec<_> = names.iter().take(ROWS).filter_map(|name| ContextName::parse(name)).collect();
    let rows = side_by_side(contexts.iter().map(|context| row(page, context)).collect()).await?;

    let may_change = |context: &ContextName| page.may_change(Action::ChangeContext, Resource::Context(context));
    let form = html! {
        (hidden(OPENED_FIELD, &page.fields.text(OPENED_FIELD)))
        div.filters {
            (text_field("Name", "name", page.fields.text("name")))
            div.grow { (text_field("Description", "description", page.fields.text("description"))) }
            button { "Save the context" }
        }
    };
    let create_command = command::curl(page, &calls::create_context(json!({"name": "staging"})));
    let suggestion = html! {
        @if ContextName::parse(".staging").is_some_and(|example| may_change(&example)) {
            (command::suggestion("This creates one:", &create_command))
        }
    };

    Ok(page.show_with(
        error.as_ref(),
        "Contexts",
        &html! {
            p.muted { "A context has its own subjects, ids and settings." }
            @if !rows.is_empty() { (table("Contexts", ["Context", "Description", "More"], rows)) }
            (cursor_pager(page, page.to_here(PageName::Contexts), next))
            @if after.is_none() && contexts.iter().all(ContextName::is_default) {
                (command::empty(&format!("There is no context{} besides the default one.", page.limit_of_permissions()), &suggestion))
            }
            @if contexts.iter().chain([&page.fields.context()]).any(may_change) {
                h2 #describe { "Create or describe a context" }
                (post(page, PageName::Contexts, &form))
            }
        },
    ))
}

/// Returns the table cells of a context: its name, its description and its actions. Only a context without subjects,
/// even soft-deleted ones, gets a link to its deletion.
async fn row(page: &Page<'_>, context: &ContextName) -> Result<[Markup; 3], PageError> {
    let name = context.as_str();
    let scope = Subject::new(context.clone(), "");

    let mut description = Value::from("For subjects that name no context.");
    if !context.is_default() {
        let described: Option<Value> = none_if_not_found(page.api.fetch(calls::context(name)).await)?;
        description = described.unwrap_or_default()["description"].take();
    }

    let description = description.as_str().unwrap_or_default();
    let may_change = !context.is_default() && page.may_change(Action::ChangeContext, Resource::Context(context));
    let is_deletable = may_change && super::context_removal::is_empty(page, context).await?;
    let this_context = page.to(PageName::Contexts).with("name", name);
    let edit = this_context.clone().with(OPENED_FIELD, name).with("description", description);
    Ok([
        html! {
            a href=(page.to(PageName::Subjects).with("context", context.as_str())) {
                bdi {
                    @if context.is_default() { "Default" } @else { (name) }
                }
            }
        },
        html! { bdi { (cut::line(description)) } },
        html! {
            div.actions {
                @if page.may(Action::ReadConfig, Resource::of_scope(&scope)) {
                    a href=(page.to(PageName::Settings).with("scope", &scope)) { "Settings" }
                }
                @if may_change { a href={ (edit) "#describe" } aria-label={ "Describe " (name) } { "Describe" } }
                @if is_deletable { a.danger href=(this_context.flag("delete", true)) aria-label={ "Delete " (name) } { "Delete" } }
            }
        },
    ])
}

/// Creates or describes a context. An empty description erases the stored one only if the form has shown that.
pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let name = page.fields.text("name").trim();
    let description = page.fields.given("description");
    let mut body = json!({ "name": name });
    if description.is_some() || page.fields.text(OPENED_FIELD) == name {
        body["description"] = description.into();
    }

    match page.api.change(calls::create_context(body)).await {
        Ok(()) => Ok(SuccessNotice::Saved.at(page.to(PageName::Contexts))),
        Err(error) => show(page, Some(error.for_form()?)).await,
    }
}
