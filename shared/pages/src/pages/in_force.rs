//! Renders the settings that apply to a subject or context, and where each is set (rest-api.md §6.10).

use crate::api::none_if_not_found;
use crate::error::PageError;
use crate::html::controls::table;
use crate::html::{code, cut, links};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::calls::Setting;
use registrar_client::{SettingInForce, calls, view};
use registrar_model::{Policy, Subject};
use serde_json::Value;

/// The kind of a configuration option, which decides the form control with which it is entered.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MemberKind {
    Level,
    Policy,
    Switch,
    Text,
    Alias,
    Json,
}

/// The members of a configuration, each with its label.
pub(crate) const MEMBERS: [(&str, &str, MemberKind); 15] = [
    ("compatibilityLevel", "Compatibility level", MemberKind::Level),
    ("compatibilityPolicy", "Compatibility policy", MemberKind::Policy),
    ("owner", "Owner", MemberKind::Text),
    ("normalize", "Normalize", MemberKind::Switch),
    ("validateFields", "Validate fields", MemberKind::Switch),
    ("validateNewSchemas", "Validate new schemas", MemberKind::Switch),
    ("validateRules", "Validate rules", MemberKind::Switch),
    ("allowMisreadValues", "Allow misread values", MemberKind::Switch),
    ("compatibilityGroup", "Compatibility group", MemberKind::Text),
    ("alias", "Alias", MemberKind::Alias),
    ("aliasForDeks", "Alias for DEKs", MemberKind::Alias),
    ("defaultMetadata", "Default metadata", MemberKind::Json),
    ("overrideMetadata", "Override metadata", MemberKind::Json),
    ("defaultRuleSet", "Default rule set", MemberKind::Json),
    ("overrideRuleSet", "Override rule set", MemberKind::Json),
];

/// Reads the configuration or mode that is set at exactly this scope, without inherited values; `None` if none is set.
pub(crate) async fn stored(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<Option<Value>, PageError> {
    none_if_not_found(page.api.fetch(calls::setting(setting, scope).flag("stored", true)).await)
}

pub(crate) async fn value(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<Value, PageError> {
    page.api.fetch(view::in_force(setting, scope)).await
}

async fn trace(page: &Page<'_>, setting: Setting, scope: &Subject) -> Result<SettingInForce, PageError> {
    let values = page.api.fetch(view::in_force(setting, scope)).await?;
    SettingInForce::trace(&page.api, setting, scope, values).await
}

/// Renders the table of the mode and the options that apply to a scope, each with the scope that it comes from.
pub(crate) async fn of(page: &Page<'_>, scope: &Subject) -> Result<Markup, PageError> {
    let SettingInForce { values: config, sources } = trace(page, Setting::Config, scope).await?;
    let mode = trace(page, Setting::Mode, scope).await?;

    let mode_value = render_value(page, "Mode", mode.values.get("mode").unwrap_or(&Value::Null));
    let mut rows = vec![[html! { "Mode" }, mode_value, source_link(page, mode.sources.get("mode"))]];
    for (name, label, _) in MEMBERS {
        let default = server_default(page, name);
        if let Some(value) = config.get(name).or(default.as_ref()) {
            rows.push([html! { (label) }, render_value(page, label, value), source_link(page, sources.get(name))]);
        }
    }

    let policy = config.get("compatibilityPolicy").and_then(Value::as_str).and_then(Policy::parse);
    Ok(html! {
        @if let Some(warning) = policy.and_then(Policy::warning) {
            p.notice.warn { (warning) "." }
        }
        (table("Settings in force", ["Setting", "Value", "From"], rows))
    })
}

/// Returns the value to show for an option that no scope sets, or `None` if the option then gets no row.
fn server_default(page: &Page<'_>, option: &str) -> Option<Value> {
    let settings = page.ui_request.settings();
    match option {
        "compatibilityPolicy" => Some(Value::from("STRICT")),
        "normalize" => Some(false.into()),
        "validateFields" => Some(settings.validate_fields.into()),
        "validateNewSchemas" => Some(settings.validate_new_schemas.into()),
        _ => None,
    }
}

fn source_link(page: &Page<'_>, source: Option<&Subject>) -> Markup {
    html! {
        @if let Some(scope) = source { (links::scope(page, scope)) } @else { span.muted { "the server's default" } }
    }
}

fn render_value(page: &Page<'_>, label: &str, value: &Value) -> Markup {
    match value {
        Value::String(text) => html! { code { (cut::line(text)) } },
        Value::Object(_) => html! {
            details {
                summary { "Show" }
                (code::json(page, label, value))
            }
        },
        other => html! { code { (other.to_string()) } },
    }
}
