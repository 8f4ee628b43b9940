//! The settings page of a subject, a context, the default context or all contexts.

mod content_rules;
mod missed;

use super::in_force::{self, MEMBERS, MemberKind};
use super::mode;
use super::shown_setting::{self, ShownSetting};
use crate::address::PageName;
use crate::api::none_if_denied;
use crate::byte_budget;
use crate::error::PageError;
use crate::fields::MAX_LINE_FIELD_BYTES;
use crate::html::controls::{explained_select, hidden, post, select, text_area, text_field};
use crate::html::links;
use crate::html::notice::{SuccessNotice, section_or_notice};
use crate::page::{Page, PageResult};
use bytes::Bytes;
use http::Response;
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::calls;
use registrar_client::calls::Setting;
use registrar_explain::exposure::by_configuration;
use registrar_formats::json_text::indented;
use registrar_model::{Level, Policy, Subject};
use serde_json::{Map, Value};

/// Returns the subject or context whose settings the page is about: the field `scope`, or else the visitor's context.
pub(crate) fn scope(page: &Page<'_>) -> Subject {
    page.fields.given("scope").map_or_else(|| Subject::new(page.fields.context(), ""), Subject::parse)
}

pub(crate) fn saved(page: &Page<'_>, scope: &Subject) -> Response<Bytes> {
    SuccessNotice::Saved.at(page.to(PageName::Settings).with("scope", scope))
}

/// Shows the settings in force in a scope, a warning of where they have no effect, the forms that change them, and the
/// content rules. `error` says why a posted form was refused.
pub(crate) async fn show(page: &Page<'_>, error: Option<PageError>) -> PageResult {
    let scope = scope(page);
    let in_force = in_force::of(page, &scope).await?;
    let config = ShownSetting::read(page, Setting::Config, &scope).await?;
    let is_read_only = mode::is_read_only(page, &scope).await?;

    let alias_target = missed::alias_target(&scope, &config);
    let coverage_warning = match &alias_target {
        Some(target) => missed::by_alias(page, target),
        None if scope.is_context() => {
            section_or_notice(missed::within_context(page, &scope, &config, is_read_only).await)?
        }
        None => Markup::default(),
    };

    let may_change = page.may_change(Action::UpdateConfig, Resource::of_scope(&scope));
    let rules = content_rules_section(page, &scope, alias_target.as_ref()).await?;

    // A refused form keeps the visitor's input, unless the stored configuration has changed in the meantime.
    let keeps_input = error.is_some() && page.name == PageName::Settings && config.is_posted(page);

    Ok(page.show_with(
        error.as_ref(),
        &format!("Settings of {}", links::scope_name(&scope)),
        &html! {
            (scope_links(page, &scope))
            (coverage_warning)
            h2 { "In force" }
            (in_force)
            (mode::form(page, &scope).await?)
            @if may_change {
                h2 { "Configuration of this scope" }
                @if is_read_only {
                    p.notice { "The mode is read-only, so the configuration cannot be changed." }
                } @else { (form(page, &scope, &config, keeps_input)) }
            }
            @if let Some(rules) = rules {
                h2 { "Content rules" }
                (rules)
            }
        },
    ))
}

/// Renders the content rules that guard a subject, or its target if it is an alias. The default context shows all
/// rules, if the visitor may read them. Any other context has no such section.
async fn content_rules_section(
    page: &Page<'_>,
    scope: &Subject,
    alias_target: Option<&Subject>,
) -> Result<Option<Markup>, PageError> {
    if !scope.is_context() {
        Ok(Some(content_rules::of_subject(page, alias_target.unwrap_or(scope)).await?))
    } else if scope.context().is_default() {
        none_if_denied(content_rules::all(page).await)
    } else {
        Ok(None)
    }
}

/// Renders links back to the subject, to the scopes above this one, and to the default context.
fn scope_links(page: &Page<'_>, scope: &Subject) -> Markup {
    // This list begins with the scope itself.
    let mut scopes = registrar_client::scopes_above(scope);
    let default_context = Subject::parse("");
    if !scopes.contains(&default_context) {
        scopes.push(default_context);
    }

    html! {
        p {
            @if !scope.is_context() { "Back to " (links::subject(page, scope)) ". " }
            "Other scopes: "
            @for (index, other_scope) in scopes.iter().skip(1).enumerate() {
                @if index > 0 { ", " }
                (links::scope(page, other_scope))
            }
            "."
        }
    }
}

/// Renders the form that edits the configuration of a scope. It has the stored values, or with `keeps_input` those that
/// the visitor has just posted.
fn form(page: &Page<'_>, scope: &Subject, config: &ShownSetting, keeps_input: bool) -> Markup {
    let text_of = |name: &str| match config.stored.as_ref().and_then(|stored| stored.get(name)) {
        _ if keeps_input => page.fields.text(name).to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(value) => indented(&value.to_string()).trim_end().to_owned(),
        None => String::new(),
    };

    let fits_on_page = |&(name, _, kind): &(&str, &str, MemberKind)| {
        let text = text_of(name);
        (kind == MemberKind::Json || text.len() <= MAX_LINE_FIELD_BYTES) && page.room.take(byte_budget::of_text(&text))
    };
    // Saving the form without a member would remove that member.
    if !MEMBERS.iter().all(fits_on_page) {
        return html! {
            p.notice { "The configuration is too long for a form on this page. Change it through the API." }
        };
    }

    let control =
        |&(name, label, kind): &(&str, &str, MemberKind)| member_control(scope, name, label, kind, &text_of(name));

    let (json_members, simple_members): (Vec<_>, Vec<_>) =
        MEMBERS.iter().partition(|(.., kind)| *kind == MemberKind::Json);
    post(
        page,
        PageName::Settings,
        &html! {
            (hidden("scope", scope))
            (config.field())
            p.muted {
                "Once you save settings here, they replace the inherited ones and stop following them, unless the server inherits each option. "
                "The first save therefore copies the inherited level, metadata and rules. "
                "With nothing set, this scope has no configuration."
            }
            div.fields {
                @for member in simple_members { (control(member)) }
            }
            details open[keeps_input] {
                summary { "Metadata and rule sets, as JSON" }
                @for member in json_members { (control(member)) }
            }
            div.actions {
                button { "Save the configuration" }
            }
        },
    )
}

/// Renders the input for one member of the configuration, with `text` as its value.
fn member_control(scope: &Subject, name: &str, label: &str, kind: MemberKind, text: &str) -> Markup {
    let choice = |names: Vec<&'static str>| {
        select(label, name, text, [("", "Not set")].into_iter().chain(names.into_iter().map(|name| (name, name))))
    };
    match kind {
        MemberKind::Level => {
            let levels: Vec<_> = Level::ALL.iter().map(|level| (level.name(), explanation(*level))).collect();
            explained_select(label, name, text, &levels)
        }
        MemberKind::Policy => choice(Policy::ALL.iter().map(|policy| policy.name()).collect()),
        MemberKind::Switch => choice(vec!["true", "false"]),
        MemberKind::Alias if scope.is_context() => hidden(name, &text),
        MemberKind::Group | MemberKind::Alias => text_field(label, name, text),
        MemberKind::Json => text_area(label, name, text, 4),
    }
}

/// Returns the sentence that says what a compatibility level refuses, and who must upgrade first.
fn explanation(level: Level) -> &'static str {
    match level {
        Level::None => "No change is refused as incompatible, so producers and consumers may have to upgrade together.",
        Level::Backward => "Consumers upgrade first: a new schema must read the data of the latest version.",
        Level::BackwardTransitive => {
            "Consumers upgrade first: a new schema must read the data of all earlier versions."
        }
        Level::Forward => "Producers upgrade first: the latest version must read the data of a new schema.",
        Level::ForwardTransitive => "Producers upgrade first: all earlier versions must read the data of a new schema.",
        Level::Full => {
            "Either side may upgrade first: a new schema and the latest version must read each other's data."
        }
        Level::FullTransitive => {
            "Either side may upgrade first: a new schema and each earlier version must read each other's data."
        }
    }
}

pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let scope = scope(page);
    match store(page, &scope).await {
        Err(error) => show(page, Some(error.for_form()?)).await,
        response => response,
    }
}

/// Saves the posted configuration of a scope, or removes the configuration if the form is empty. It fails if the stored
/// one has changed since the form was shown. Only the members that differ are sent, because setting an alias needs a
/// permission on its target. A scope's first configuration also takes over inherited values.
async fn store(page: &Page<'_>, scope: &Subject) -> PageResult {
    let config = ShownSetting::read(page, Setting::Config, scope).await?;
    if !config.is_posted(page) {
        return Err(shown_setting::outdated());
    }

    let stored = config.stored;
    let mut update = Map::new();
    let mut is_form_empty = true;
    for (name, label, kind) in MEMBERS {
        let value = match (page.fields.text(name), kind) {
            (text, _) if text.trim().is_empty() => Value::Null,
            (text, MemberKind::Switch | MemberKind::Json) => page.json_member(name, label, text)?,
            (text, _) => text.into(),
        };
        is_form_empty &= value.is_null();

        let stored_value = stored.as_ref().map_or(&Value::Null, |stored| &stored[name]);
        if value != *stored_value {
            let name_in_request = if kind == MemberKind::Level { "compatibility" } else { name };
            update.insert(name_in_request.to_owned(), value);
        }
    }

    let exposures = Box::pin(by_configuration(&page.api, scope, (!is_form_empty).then_some(&update))).await?;
    let way_back = page.to(PageName::Settings).with("scope", scope);
    if let Some(question) = super::exposure::unconfirmed(page, &exposures, &way_back)? {
        return Ok(question);
    }

    if is_form_empty {
        // Remove the configuration, because an empty one would still hide the inherited one.
        if stored.is_some() {
            shown_setting::save(page, calls::reset(Setting::Config, scope)).await?;
        }
        return Ok(saved(page, scope));
    }

    // A scope's first configuration can hide the inherited one, so it takes over the inherited values.
    if stored.is_none() {
        registrar_client::carry_inherited(&page.api, &scope.to_string(), &mut update).await?;
    }
    shown_setting::save(page, calls::set(Setting::Config, scope, update.into())).await?;
    Ok(saved(page, scope))
}
