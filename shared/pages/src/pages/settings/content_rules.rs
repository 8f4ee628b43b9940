//! Renders the content rules (checks of new schemas) on the settings page: all of them, or those that apply to one
//! subject.

use crate::api::none_if_denied;
use crate::api::pattern_counts::PatternCounts;
use crate::error::PageError;
use crate::html::controls::long_table;
use crate::html::notice::badge;
use crate::html::{command, cut};
use crate::page::Page;
use maud::{Markup, html};
use registrar_api::ContentRule;
use registrar_client::coverage::{PatternPlace, rule_covers};
use registrar_client::{Transport, calls};
use registrar_model::Subject;

const TITLE: &str = "Content rules";
const IF_CUT: &str = "Use the API for the full list.";

pub(super) async fn all(page: &Page<'_>) -> Result<Markup, PageError> {
    let rules = page.api.call(calls::rules::list()).await?;
    if rules.is_empty() {
        let presets = command::curl(page, &calls::rules::presets());
        let next =
            command::suggestion("A rule refuses schemas by their content, or warns. This lists the presets:", &presets);
        return Ok(command::empty("There are no content rules.", &next));
    }

    if rules.iter().all(|rule| rule.subjects.is_empty()) {
        return Ok(table(page, &rules));
    }
    let counts = PatternCounts::read(page.api, PatternPlace::Rule).await;
    let row = |rule: &ContentRule<'_>| {
        let [name, severity, subjects, content] = cells(rule);
        [name, severity, subjects, html! { (cut::line(&counts.describe(&rule.subjects))) }, content]
    };
    let columns = ["Name", "Severity", "Subjects", "Matches", "Rule"];
    Ok(long_table(page, TITLE, columns, rules.len(), rules.iter().map(row), IF_CUT))
}

pub(super) async fn of_subject(page: &Page<'_>, subject: &Subject) -> Result<Markup, PageError> {
    let Some(mut rules) = none_if_denied(page.api.call(calls::rules::list()).await)? else {
        return Ok(
            html! { p.muted { "It is unknown which rules guard this subject, because you may not read them." } },
        );
    };
    rules.retain(|rule| rule.active && rule_covers(rule, subject));
    if rules.is_empty() {
        return Ok(html! { p.muted { "No content rule guards this subject." } });
    }
    Ok(table(page, &rules))
}

fn table(page: &Page<'_>, rules: &[ContentRule<'_>]) -> Markup {
    long_table(page, TITLE, ["Name", "Severity", "Subjects", "Rule"], rules.len(), rules.iter().map(cells), IF_CUT)
}

fn cells(rule: &ContentRule<'_>) -> [Markup; 4] {
    [
        html! { code { (rule.name) } },
        html! {
            (badge(&rule.level))
            @if !rule.active { " " (badge("off")) }
        },
        html! {
            @if rule.subjects.is_empty() { "All, in every context" } @else {
                code { (cut::line(&rule.subjects.join(", "))) }
            }
            @if !rule.schema_types.is_empty() { " (only " code { (cut::line(&rule.schema_types.join(", "))) } ")" }
        },
        html! { (rule.rule_type) " " code { (cut::line(&rule.config)) } },
    ]
}
