//! The difference of two versions: by field, and as a verdict for each level.

use super::in_force;
use crate::address::PageName;
use crate::api::answers::{StoredVersion, Summary};
use crate::api::{permitted, route};
use crate::comparison::{Comparison, Verdict};
use crate::error::PageError;
use crate::html::controls::{hidden, select, table};
use crate::html::notice::{badge, part};
use crate::html::{changes, code, command, links};
use crate::outline;
use crate::page::{Answer, Page};
use maud::{Markup, html};
use registrar_formats::review;
use registrar_formats::{Schema, Strictness};
use registrar_model::{Level, Policy, Subject};
use serde_json::{Value, json};

/// Without the fields `old` and `new`, the two highest versions are compared.
pub(crate) async fn show(page: &Page<'_>) -> Answer {
    let summary = page.api.shown_subject(&page.fields.subject()?).await?;
    let (subject, all) = (&summary.subject, summary.all_versions());
    let title = format!("Difference in {subject}");
    let new: u32 = page.fields.number("new")?.or(all.last().copied()).unwrap_or_default();
    let Some(old) = page.fields.number("old")?.or(all.iter().copied().rfind(|other| *other < new)) else {
        let next = html! {
            "A difference needs two. "
            a href=(page.to(PageName::Check).with("subject", subject).with("from", new)) { "Check a change" }
            ", or register its TEXT:"
        };
        // A made-up schema would be refused, or become a version of a real subject.
        let language = page.api.version(subject, new).await?.content.schema_type.name();
        let body = json!({ "schemaType": language, "schema": "TEXT" }).to_string();
        let register = command::curl(page, "POST", &route("/subjects", subject, "/versions"), Some(&body));
        return Ok(page.show(&title, &command::empty("There is no earlier version.", &next, &register)));
    };
    let (old, new) = (page.api.version(subject, old).await?, page.api.version(subject, new).await?);
    let choice = |label, name, chosen: u32| {
        select(label, name, &chosen.to_string(), all.iter().rev().map(|number| (number.to_string(), *number)))
    };
    let judged = part(judged(page, &summary, &old, &new).await)?;
    Ok(page.show(
        &title,
        &html! {
            form.filters action=(page.to(PageName::Difference)) {
                (hidden("subject", subject))
                (choice("Old version", "old", old.version))
                (choice("New version", "new", new.version))
                button { "Compare" }
            }
            p {
                "From "
                (links::version(page, subject, old.version))
                " to "
                (links::version(page, subject, new.version))
                " of "
                (links::subject(page, subject))
                "."
            }
            (judged)
            h2 { "Texts" }
            div.split {
                @for one in [&old, &new] {
                    div {
                        p { (links::version(page, subject, one.version)) }
                        (code::schema(&one.content))
                    }
                }
            }
        },
    ))
}

/// The configuration in force; empty if the visitor may not read it.
pub(crate) async fn config(page: &Page<'_>, subject: &Subject) -> Result<Value, PageError> {
    Ok(permitted(in_force::value(page, "/config", subject).await)?.unwrap_or_default())
}

pub(crate) fn policy(config: &Value) -> Policy {
    config["compatibilityPolicy"].as_str().and_then(Policy::parse).unwrap_or(Policy::Strict)
}

/// The changes by field from a stored version to a schema.
pub(crate) async fn by_field(page: &Page<'_>, old: &StoredVersion, new: &Schema) -> Result<Markup, PageError> {
    if old.content.schema_type != new.schema_type() {
        return Ok(html! {
            p {
                "The language changes from "
                (links::language(old.content.schema_type))
                " to "
                (links::language(new.schema_type()))
                "."
            }
        });
    }
    let old = page.api.parsed(old.subject.context(), &old.content, Strictness::Existing).await?;
    let (old, new) = (outline::of(page, &old).await?, outline::of(page, new).await?);
    Ok(changes::by_field(&review::changes(&old, &new)))
}

async fn judged(
    page: &Page<'_>,
    summary: &Summary,
    old: &StoredVersion,
    new: &StoredVersion,
) -> Result<Markup, PageError> {
    let subject = &summary.subject;
    let config = config(page, subject).await?;
    let schema = page.api.parsed(subject.context(), &new.content, Strictness::Existing).await?;
    let below = summary.versions.iter().rev().copied().filter(|other| *other < old.version);
    let earlier: Vec<_> = [old.version].into_iter().chain(below).collect();
    let comparison = Comparison::of(page.api, &schema, (subject, &earlier), policy(&config)).await?;
    let row = |&level: &Level| {
        let in_force = summary.compatibility_level.as_deref() == Some(level.name());
        let (verdict, why) = match comparison.verdict(level) {
            Verdict::Compatible => (
                "compatible",
                html! {
                    (promise(level))
                },
            ),
            Verdict::Undecided(why) => (
                "undecided",
                html! {
                    samp { (why) }
                },
            ),
            Verdict::Incompatible(obstacles) => (
                "incompatible",
                html! {
                    details open[in_force] {
                        summary { "Why" }
                        (changes::obstacles(page, subject, &obstacles))
                    }
                },
            ),
        };
        [
            html! {
                code { (level.name()) }
                @if in_force { " " (badge("in force")) }
            },
            badge(verdict),
            why,
        ]
    };
    Ok(html! {
        h2 { "By field" }
        (part(by_field(page, old, &schema).await)?)
        @for (what, differs) in {
            [
                ("references", old.content.references != new.content.references),
                ("metadata", old.content.metadata != new.content.metadata),
                ("rule sets", old.content.rule_set != new.content.rule_set),
            ]
        } {
            @if differs {
                p { "The " (what) " differ, too." }
            }
        }
        h2 { "Verdicts" }
        (table("Verdicts", ["Level", "Verdict", "Reason"], Level::ALL.iter().map(row)))
        p.muted {
            "Each says whether the new version could follow the old one. "
            "A transitive level also compares the live versions below the old one."
            @if config.get("compatibilityGroup").is_some() {
                " This subject has compatibility groups, which are not regarded here."
            }
        }
    })
}

fn promise(level: Level) -> &'static str {
    match (level.checks_backward(), level.checks_forward()) {
        (true, true) => "Each reads the data of the other. Upgrade in any order.",
        (true, false) => "The new schema reads old data. Upgrade consumers first.",
        (false, true) => "Old readers read new data. Upgrade producers first.",
        (false, false) => "Nothing is compared.",
    }
}
