//! The settings in force at a scope, and where each comes from (rest-api.md §6.10).
//!
//! The values are the registry's responses. Only their sources are worked out here, from what is stored at each level.

use crate::api::found;
use crate::error::PageError;
use crate::html::controls::table;
use crate::html::{code, cut, links};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_client::calls::Setting;
use registrar_model::{ContextName, Policy, Subject};
use serde_json::Value;

/// How a member is entered, and whether a configuration that lacks it takes it from the top level.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MemberKind {
    Level,
    Policy,
    Switch,
    Group,
    Alias,
    Json,
}

/// The members of a configuration, each with its label.
pub(crate) const MEMBERS: [(&str, &str, MemberKind); 13] = [
    ("compatibilityLevel", "Compatibility level", MemberKind::Level),
    ("compatibilityPolicy", "Compatibility policy", MemberKind::Policy),
    ("normalize", "Normalize", MemberKind::Switch),
    ("validateFields", "Validate fields", MemberKind::Switch),
    ("validateNewSchemas", "Validate new schemas", MemberKind::Switch),
    ("validateRules", "Validate rules", MemberKind::Switch),
    ("compatibilityGroup", "Compatibility group", MemberKind::Group),
    ("alias", "Alias", MemberKind::Alias),
    ("aliasForDeks", "Alias for DEKs", MemberKind::Alias),
    ("defaultMetadata", "Default metadata", MemberKind::Json),
    ("overrideMetadata", "Override metadata", MemberKind::Json),
    ("defaultRuleSet", "Default rule set", MemberKind::Json),
    ("overrideRuleSet", "Override rule set", MemberKind::Json),
];

/// What is set exactly at a scope.
pub(crate) async fn stored(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<Option<Value>, PageError> {
    found(page.api.fetch(calls::setting(setting, scope).flag("stored", true)).await)
}

pub(crate) async fn value(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<Value, PageError> {
    page.api.fetch(calls::setting(setting, scope).flag("defaultToGlobal", true)).await
}

/// The scope and those above it, nearest first.
pub(crate) fn levels(scope: &Subject) -> Vec<Subject> {
    let mut levels =
        vec![scope.clone(), Subject::new(scope.context().clone(), ""), Subject::new(ContextName::global(), "")];
    levels.dedup();
    levels
}

/// The nearest level at which something is set, and what.
async fn nearest(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<Option<(Subject, Value)>, PageError> {
    for level in levels(scope) {
        if let Some(stored) = stored(page, setting, &level).await? {
            return Ok(Some((level, stored)));
        }
    }
    Ok(None)
}

pub(crate) async fn of(page: &Page<'_>, scope: &Subject) -> Result<Markup, PageError> {
    let config = value(page, Setting::Config, scope).await?;
    let mode = value(page, Setting::Mode, scope).await?;
    let config_source = nearest(page, Setting::Config, scope).await?;
    let mode_source = nearest(page, Setting::Mode, scope).await?;
    let source = |level: Option<&Subject>| {
        html! {
            @if let Some(level) = level { (links::scope(page, level)) } @else {
                span.muted { "the server's default" }
            }
        }
    };
    let settings = page.ui_request.settings();
    let top = Subject::parse("");
    let row = |&(name, label, kind): &(&str, &str, MemberKind)| {
        let default = match name {
            "compatibilityPolicy" => Some(Value::from("STRICT")),
            "normalize" => Some(false.into()),
            "validateFields" => Some(settings.validate_fields.into()),
            "validateNewSchemas" => Some(settings.validate_new_schemas.into()),
            _ => None,
        };
        let level = match &config_source {
            Some((level, stored)) if stored.get(name).is_some() => Some(level),
            _ if kind != MemberKind::Level && config.get(name).is_some() => Some(&top),
            _ => None,
        };
        Some([
            html! {
                (label)
            },
            shown(page, label, config.get(name).or(default.as_ref())?),
            source(level),
        ])
    };
    let mode = [
        html! {
            "Mode"
        },
        shown(page, "Mode", &mode["mode"]),
        source(mode_source.as_ref().map(|(level, _)| level)),
    ];
    let rows = std::iter::once(mode).chain(MEMBERS.iter().filter_map(row));
    let is_logical = config["compatibilityPolicy"] == Policy::Logical.name();
    Ok(html! {
        @if is_logical {
            p.notice.warn { "The policy LOGICAL is compared as STRICT; logical types are not checked." }
        }
        (table("Settings in force", ["Setting", "Value", "From"], rows))
    })
}

fn shown(page: &Page<'_>, label: &str, value: &Value) -> Markup {
    match value {
        Value::String(text) => html! {
            code { (cut::line(text)) }
        },
        Value::Object(_) => html! {
            details {
                summary { "Show" }
                (code::json(page, label, value))
            }
        },
        other => html! {
            code { (other.to_string()) }
        },
    }
}
