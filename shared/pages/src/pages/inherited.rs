//! Renders the metadata and rules that a new version inherits, and what the form's own ones would drop of them.

use super::imports::unless_refused;
use super::posted::SchemaForm;
use crate::api::answers::StoredVersion;
use crate::api::name_of;
use crate::error::PageError;
use crate::html::{code, cut, links};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_model::Subject;
use serde_json::Value;

/// The two parts of the form that are about inherited metadata and rules.
#[derive(Default)]
pub(crate) struct Inherited {
    /// What the latest version has, which belongs beside the fields.
    pub(super) current: Markup,
    /// What the typed metadata or rules would drop, which belongs above the buttons.
    pub(super) dropped: Markup,
}

/// Reads the latest version of `subject`, if there is one, and compares its metadata and rules with those of the form.
pub(super) async fn of(
    page: &Page<'_>,
    subject: Option<&Subject>,
    posted: &SchemaForm,
) -> Result<Inherited, PageError> {
    let Some(subject) = subject else { return Ok(Inherited::default()) };
    let latest: Option<StoredVersion> =
        unless_refused(page.api.fetch(calls::version(name_of(subject), "latest")).await)?;
    let Some(latest) = latest else { return Ok(Inherited::default()) };
    let version = links::version(page, subject, latest.version);

    let typed = posted.body(page).unwrap_or_default();
    let members =
        [("metadata", "metadata", &latest.content.metadata), ("ruleSet", "rule set", &latest.content.rule_set)];
    let mut dropped = Vec::new();
    for (name, _, value) in members {
        if let Some(value) = value.as_ref().filter(|_| !typed[name].is_null()) {
            let kept = entries(&typed[name]);
            dropped.extend(entries(value).into_iter().filter(|entry| !kept.contains(entry)));
        }
    }

    Ok(Inherited {
        current: html! {
            @for (_, label, value) in members {
                @if let Some(value) = value {
                    p.muted { "A new version inherits this " (label) " of " (version) ". What you type into that field replaces all of it." }
                    (code::json(page, &format!("Inherited {label}"), value))
                }
            }
        },
        dropped: html! {
            @if !dropped.is_empty() {
                p.notice.warn {
                    "What you have typed replaces the metadata or rules of " (version) ", and drops "
                    samp { (cut::line(&dropped.join(", "))) } ". To keep them, copy them from below."
                }
            }
        },
    })
}

/// Returns a name for each property and tagged path of metadata, or for each rule of a rule set.
fn entries(value: &Value) -> Vec<String> {
    let keys = |member: &str| value[member].as_object().into_iter().flat_map(|map| map.keys());
    let properties =
        keys("properties").filter(|name| *name != "confluent:version").map(|name| format!("the property {name}"));
    let tags = keys("tags").map(|path| format!("the tags of {path}"));
    let lists =
        ["domainRules", "migrationRules", "encodingRules"].into_iter().filter_map(|list| value[list].as_array());
    let rules = lists.flatten().filter_map(|rule| rule["name"].as_str()).map(|name| format!("the rule {name}"));
    properties.chain(tags).chain(rules).collect()
}
