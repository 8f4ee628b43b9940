//! The settings page of a subject, a context, the default context or all contexts.

mod content_rules;
mod missed;
mod saving;

use super::in_force::{self, MEMBERS, MemberKind};
use super::mode;
use super::shown_setting::ShownSetting;
use crate::address::PageName;
use crate::api::none_if_denied;
use crate::byte_budget;
use crate::error::PageError;
use crate::fields::MAX_LINE_FIELD_BYTES;
use crate::html::controls::{explained_select, hidden, post, select, text_area, text_field};
use crate::html::notice::section_or_notice;
use crate::html::{cut, links};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::calls::Setting;
use registrar_formats::json_text::indented;
use registrar_model::{Level, Policy, Subject};
use serde_json::Value;

/// Returns the subject or context whose settings the page is about: the field `scope`, or else the visitor's context.
fn scope(page: &Page<'_>) -> Subject {
    page.fields.given("scope").map_or_else(|| Subject::new(page.fields.context(), ""), Subject::parse)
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
        Some(target) => missed::by_alias(page, target).await?,
        None if scope.is_context() => {
            section_or_notice(missed::within_context(page, &scope, &config, is_read_only).await)?
        }
        None => Markup::default(),
    };

    let may_change = page.may_change(Action::UpdateConfig, Resource::of_scope(&scope));
    let rules = content_rules_section(page, &scope, alias_target.as_ref()).await?;

    // A refused form keeps the visitor's input, unless the stored configuration has changed in the meantime.
    let has_input = error.is_some() && page.fields.has("compatibilityLevel");
    let keeps_input = has_input && config.is_posted(page);
    let mode_controls = mode::controls(page, &scope).await?;
    let config_controls = if may_change && !is_read_only { controls(page, &scope, &config, keeps_input) } else { None };
    let form = html! {
        (hidden("scope", &scope))
        (mode_controls)
        @if may_change {
            h2 { "Configuration of this scope" }
            @if let Some(controls) = &config_controls { (controls) } @else if is_read_only {
                p.notice { "The mode is read-only, so the configuration cannot be changed." }
            } @else {
                p.notice { "The configuration is too long for a form on this page. Change it through the API." }
            }
        }
        div.actions {
            @if config_controls.is_some() || !mode_controls.0.is_empty() { button { "Save the settings" } }
            @if may_change && !is_read_only && config.stored.is_some() {
                button.quiet name="inherit" value="true" { "Return to the inherited configuration" }
            }
        }
    };

    Ok(page.show_with(
        error.as_ref(),
        &format!("Settings of {}", links::scope_name(&scope)),
        &html! {
            (scope_links(page, &scope))
            (coverage_warning)
            h2 { "In force" }
            (in_force)
            @if has_input && !keeps_input { (unsaved_input(page)) }
            @if may_change || !mode_controls.0.is_empty() { (post(page, PageName::Settings, &form)) }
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

/// Renders what the visitor has entered, for a form that has to show somebody else's configuration instead.
fn unsaved_input(page: &Page<'_>) -> Markup {
    html! {
        div.notice {
            p { "You had entered this:" }
            @for (name, label, _) in MEMBERS {
                @if let Some(text) = page.fields.given(name) { p { (label) ": " code { (cut::line(text)) } } }
            }
        }
    }
}

/// Renders the controls that edit the configuration of a scope, or `None` if they do not fit on the page. They have the
/// stored values, or with `keeps_input` those that the visitor has just posted.
fn controls(page: &Page<'_>, scope: &Subject, config: &ShownSetting, keeps_input: bool) -> Option<Markup> {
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
        return None;
    }

    let control =
        |&(name, label, kind): &(&str, &str, MemberKind)| member_control(scope, name, label, kind, &text_of(name));

    let (json_members, simple_members): (Vec<_>, Vec<_>) =
        MEMBERS.iter().partition(|(.., kind)| *kind == MemberKind::Json);
    Some(html! {
        (config.field())
        p.muted {
            "An option that you leave empty is inherited. With nothing set, this scope has no configuration."
            @if let Some(names) = config.stored.as_ref().and_then(|stored| stored["notInherited"].as_array()) {
                " Until it returns to the inherited configuration, it does not inherit "
                (names.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(", ")) "."
            }
        }
        div.fields {
            @for member in simple_members { (control(member)) }
        }
        details open[keeps_input] {
            summary { "Metadata and rule sets, as JSON" }
            @for member in json_members { (control(member)) }
        }
    })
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
        MemberKind::Text | MemberKind::Alias => text_field(label, name, text),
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
    match Box::pin(saving::save(page, &scope)).await {
        Err(error) => show(page, Some(error.for_form()?)).await,
        response => response,
    }
}
