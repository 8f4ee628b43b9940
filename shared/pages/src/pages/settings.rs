//! The configuration of a subject, a context, the default context or all contexts.

mod content_rules;
mod missed;

use super::in_force::{self, MEMBERS, MemberKind};
use super::mode;
use super::shown_setting::{self, ShownSetting};
use crate::address::PageName;
use crate::api::permitted;
use crate::byte_budget;
use crate::error::PageError;
use crate::fields::MAX_LINE_FIELD_BYTES;
use crate::html::controls::{hidden, post, select, text_area, text_field};
use crate::html::links;
use crate::html::notice::{SuccessNotice, part};
use crate::page::{Page, PageResult};
use bytes::Bytes;
use http::Response;
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::calls;
use registrar_client::calls::Setting;
use registrar_formats::json_text::indented;
use registrar_model::{Level, Policy, Subject};
use serde_json::{Map, Value};

/// The field `scope`, or else the visitor's context.
pub(crate) fn scope(page: &Page<'_>) -> Subject {
    page.fields.given("scope").map_or_else(|| Subject::new(page.fields.context(), ""), Subject::parse)
}

pub(crate) fn saved(page: &Page<'_>, scope: &Subject) -> Response<Bytes> {
    SuccessNotice::Saved.at(page.to(PageName::Settings).with("scope", scope))
}

pub(crate) async fn show(page: &Page<'_>, error: Option<PageError>) -> PageResult {
    let scope = scope(page);
    let in_force = in_force::of(page, &scope).await?;
    let shown = ShownSetting::read(page, Setting::Config, &scope).await?;
    let is_read_only = mode::is_read_only(page, &scope).await?;

    let alias_target = missed::alias_target(&scope, &shown);
    let missed = match &alias_target {
        Some(target) => missed::by_alias(page, target),
        None if scope.is_context() => part(missed::within_context(page, &scope, &shown, is_read_only).await)?,
        None => Markup::default(),
    };

    let may_change = page.may_change(Action::UpdateConfig, Resource::of_scope(&scope));
    let rules = if !scope.is_context() {
        Some(content_rules::of_subject(page, alias_target.as_ref().unwrap_or(&scope)).await?)
    } else if scope.context().is_default() {
        permitted(content_rules::all(page).await)?
    } else {
        None
    };

    let is_repeated = error.is_some() && page.name == PageName::Settings && shown.is_posted(page);
    let mut scopes = registrar_client::scopes_above(&scope);
    if !scopes.contains(&Subject::parse("")) {
        scopes.push(Subject::parse(""));
    }

    Ok(page.show_with(
        error.as_ref(),
        &format!("Settings of {}", links::scope_name(&scope)),
        &html! {
            p {
                @if !scope.is_context() { "Back to " (links::subject(page, &scope)) ". " }
                "Other scopes: "
                @for (at, other) in scopes.iter().skip(1).enumerate() {
                    @if at > 0 { ", " }
                    (links::scope(page, other))
                }
                "."
            }
            (missed)
            h2 { "In force" }
            (in_force)
            (mode::form(page, &scope).await?)
            @if may_change {
                h2 { "Configuration of this scope" }
                @if is_read_only {
                    p.notice { "The mode is read-only, so the configuration cannot be changed." }
                } @else { (form(page, &scope, &shown, is_repeated)) }
            }
            @if let Some(rules) = rules {
                h2 { "Content rules" }
                (rules)
            }
        },
    ))
}

/// With `is_repeated` it has what the visitor has entered.
fn form(page: &Page<'_>, scope: &Subject, shown: &ShownSetting, is_repeated: bool) -> Markup {
    let text_of = |name: &str| match shown.stored.as_ref().and_then(|stored| stored.get(name)) {
        _ if is_repeated => page.fields.text(name).to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(value) => indented(&value.to_string()).trim_end().to_owned(),
        None => String::new(),
    };

    let fits = |&(name, _, kind): &(&str, &str, MemberKind)| {
        let text = text_of(name);
        (kind == MemberKind::Json || text.len() <= MAX_LINE_FIELD_BYTES) && page.room.take(byte_budget::of_text(&text))
    };
    // Saving the form without a member would remove that member.
    if !MEMBERS.iter().all(fits) {
        return html! {
            p.notice { "The configuration is too long for a form on this page. Change it through the API." }
        };
    }

    let control = |&(name, label, kind): &(&str, &str, MemberKind)| {
        let text = text_of(name);
        let choice = |names: Vec<&'static str>| {
            select(label, name, &text, [("", "Not set")].into_iter().chain(names.into_iter().map(|name| (name, name))))
        };
        match kind {
            MemberKind::Level => choice(Level::ALL.iter().map(|level| level.name()).collect()),
            MemberKind::Policy => choice(Policy::ALL.iter().map(|policy| policy.name()).collect()),
            MemberKind::Switch => choice(vec!["true", "false"]),
            MemberKind::Alias if scope.is_context() => hidden(name, &text),
            MemberKind::Group | MemberKind::Alias => text_field(label, name, &text),
            MemberKind::Json => text_area(label, name, &text, 4),
        }
    };

    let (long, short): (Vec<_>, Vec<_>) = MEMBERS.iter().partition(|(.., kind)| *kind == MemberKind::Json);
    post(
        page,
        PageName::Settings,
        &html! {
            (hidden("scope", scope))
            (shown.field())
            p.muted {
                "Once you save settings here, they replace the inherited ones and stop following them, unless the server inherits each option. "
                "The first save therefore copies the inherited level, metadata and rules. "
                "With nothing set, this scope has no configuration."
            }
            div.fields {
                @for member in short { (control(member)) }
            }
            details open[is_repeated] {
                summary { "Metadata and rule sets, as JSON" }
                @for member in long { (control(member)) }
            }
            div.actions {
                button { "Save the configuration" }
            }
        },
    )
}

pub(crate) async fn change(page: &Page<'_>) -> PageResult {
    let scope = scope(page);
    match store(page, &scope).await {
        Ok(()) => Ok(saved(page, &scope)),
        Err(error) => show(page, Some(error.for_form()?)).await,
    }
}

/// Sends only the members that differ: setting an alias needs a right on its target.
async fn store(page: &Page<'_>, scope: &Subject) -> Result<(), PageError> {
    let shown = ShownSetting::read(page, Setting::Config, scope).await?;
    if !shown.is_posted(page) {
        return Err(shown_setting::outdated());
    }

    let stored = shown.stored;
    let mut update = Map::new();
    let mut is_empty = true;
    for (name, label, kind) in MEMBERS {
        let value = match (page.fields.text(name), kind) {
            (text, _) if text.trim().is_empty() => Value::Null,
            (text, MemberKind::Switch | MemberKind::Json) => page.json_member(name, label, text)?,
            (text, _) => text.into(),
        };
        is_empty &= value.is_null();
        if value != *stored.as_ref().map_or(&Value::Null, |stored| &stored[name]) {
            update.insert(if kind == MemberKind::Level { "compatibility" } else { name }.to_owned(), value);
        }
    }

    if !is_empty && stored.is_none() {
        registrar_client::carry_inherited(&page.api, &scope.to_string(), &mut update).await?;
    }
    match (is_empty, stored) {
        // An empty configuration would hide those above it.
        (true, Some(_)) => shown_setting::save(page, calls::reset(Setting::Config, scope)).await,
        (true, None) => Ok(()),
        (false, _) => shown_setting::save(page, calls::set(Setting::Config, scope, update.into())).await,
    }
}
