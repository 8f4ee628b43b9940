//! What a check has found. The verdict is that of `POST /subjects/{subject}/validate`; the page adds reasons and
//! remedies.

use super::posted::SchemaForm;
use super::{difference, explained, invalid};
use crate::api::answers::{Summary, Validation, Violation};
use crate::api::{found, name_of, permitted};

use crate::error::PageError;
use crate::html::controls::table;
use crate::html::cut::{self, TruncatedList};
use crate::html::encryption::EncryptionMarks;
use crate::html::notice::{badge, part};
use crate::html::{links, tree, verdicts};
use crate::outline;
use crate::page::Page;
use crate::type_names::Imported;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_explain::cause_first;
use registrar_explain::violations::{other_errors, refusing, split_way_forward};
use registrar_formats::Strictness;
use registrar_http::ErrorCode;
use registrar_model::Subject;

/// After a refused registration it has no verdict, because the refusal stands above it.
pub(crate) async fn of(page: &Page<'_>, posted: &SchemaForm, is_refused: bool) -> Result<Markup, PageError> {
    let Ok(subject) = page.fields.subject() else { return only_parsed(page, posted).await };
    let call =
        calls::rules::validate(name_of(&subject), posted.body(page)?).flag("normalize", posted.normalizes(page).await?);
    let (validation, loss) = page.api.through_alias().fetch_with_loss(call).await?;
    let summary = permitted(found(page.api.through_alias().summary(&subject).await))?.flatten();

    let mut unshown = validation.violations.clone();
    let Details { causes, changes } = match &summary {
        _ if is_unparsed(&validation) => {
            let cause = cause_first(validation.message.clone().unwrap_or_default()).message;
            let excerpt = invalid::excerpt(page, posted).await?;
            let causes = html! {
                @if !is_refused { p.lead { samp { (cut::line(&cause)) } } }
                (excerpt)
            };
            Details { causes, ..Details::default() }
        }
        Some(summary) => match details(page, posted, summary, &validation, &mut unshown).await {
            Ok(details) => details,
            Err(error) => {
                unshown.clone_from(&validation.violations);
                Details { changes: part(Err(error))?, ..Details::default() }
            }
        },
        None => Details::default(),
    };

    Ok(html! {
        @if !is_refused { (verdict(page, summary.as_ref().map_or(&subject, |summary| &summary.subject), &validation, loss.as_deref())) }
        @if !causes.0.is_empty() { (causes) h2 { "Steps of the check" } }
        (table("Steps of the check", ["Step", "Result", "Details"], steps(page, &validation, &unshown)))
        (changes)
    })
}

/// What stands above the steps, and below them.
#[derive(Default)]
struct Details {
    causes: Markup,
    changes: Markup,
}

async fn only_parsed(page: &Page<'_>, posted: &SchemaForm) -> Result<Markup, PageError> {
    let content = posted.content(page)?;
    let schema = page.api.parsed(&page.fields.context(), &content, Strictness::New).await?;
    schema.validate(false).map_err(PageError::unfit)?;

    let outline = outline::readable(page, &schema).await?;
    let encryption = EncryptionMarks::of(&schema, &content);
    Ok(html! {
        p.notice.good role="status" { "The schema parses. Name a subject to check its rules and compatibility." }
        (tree::of(page, &outline, None, &Imported::new(), tree::Uses::new(), &encryption)?)
    })
}

fn is_unparsed(validation: &Validation) -> bool {
    validation.error_code == Some(ErrorCode::InvalidSchema.number())
}

fn verdict(page: &Page<'_>, subject: &Subject, validation: &Validation, loss: Option<&str>) -> Markup {
    html! {
        p.notice.(if validation.is_valid { verdicts::tone_of_acceptance(loss) } else { "bad" }) role="status" {
            @match (validation.is_valid, validation.is_new, validation.version) {
                (false, ..) => {
                    strong { "It would be refused." }
                }
                (true, Some(false), Some(version)) => {
                    strong { "It is registered already" }
                    ", as "
                    (links::version(page, subject, version))
                    "."
                }
                (true, _, Some(version)) => {
                    strong { "It would be accepted" }
                    ", as "
                    a href=(page.to_subject(subject)) { "version " (version) }
                    "."
                }
                (true, ..) => {
                    strong { "It would be accepted." }
                }
            }
            (verdicts::loss_warning(loss))
        }
    }
}

/// `unshown` has the violations that do not stand above the steps as losses.
fn steps(page: &Page<'_>, validation: &Validation, unshown: &[Violation]) -> Vec<[Markup; 3]> {
    let Validation { violations, is_compatible, .. } = validation;
    let message = html! {
        samp { (cut::line(validation.message.as_deref().unwrap_or_default())) }
    };
    let step = |name, result, details| {
        [
            html! {
                (name)
            },
            badge(result),
            details,
        ]
    };

    let breaks_rule = refusing(validation).next().is_some();
    if is_unparsed(validation) {
        let skipped = |name| step(name, "not checked", Markup::default());
        return vec![step("Parse", "failed", Markup::default()), skipped("Rules"), skipped("Compatibility")];
    }
    // The mode, a limit or a missing approval may refuse it before any step.
    if !validation.is_valid && !breaks_rule && *is_compatible != Some(false) {
        return vec![step("Registration", "failed", message)];
    }

    let violation = |one: &Violation| {
        html! {
            p {
                (badge(&one.level))
                " "
                code { (one.rule) }
                " "
                samp { (cut::line(split_way_forward(&one.message).0)) }
                @if let Some(path) = &one.path {
                    " at "
                    code { (cut::line(path)) }
                }
            }
        }
    };
    let rules = TruncatedList::of(page, unshown.len(), unshown.iter().map(violation));
    let way_forward = violations.iter().find_map(|one| split_way_forward(&one.message).1);
    let rules = html! {
        @if unshown.len() < violations.len() { p { "See the lost values above." } }
        (rules)
        (rules.note("violations", "Use the API for the full list."))
        @if let Some(way) = way_forward { p { "If this is intended, " samp { (cut::line(way)) } } }
    };

    let mut errors = other_errors(validation).to_vec();
    errors.retain(|error| !registrar_client::quotes_old_schema(error));
    let messages = html! {
        details {
            summary { "The registry's messages" }
            (verdicts::messages(page, &errors))
        }
    };

    vec![
        step("Parse", "passed", Markup::default()),
        step(
            "Rules",
            if breaks_rule {
                "failed"
            } else if violations.is_empty() {
                "passed"
            } else {
                "warning"
            },
            rules,
        ),
        match is_compatible {
            Some(true) => step("Compatibility", "passed", Markup::default()),
            Some(false) => step("Compatibility", "failed", messages),
            None => step("Compatibility", "not checked", Markup::default()),
        },
    ]
}

async fn details(
    page: &Page<'_>,
    posted: &SchemaForm,
    summary: &Summary,
    validation: &Validation,
    unshown: &mut Vec<Violation>,
) -> Result<Details, PageError> {
    let (subject, Some(latest)) = (&summary.subject, summary.latest_version) else { return Ok(Details::default()) };
    let content = posted.content(page)?;
    let schema = page.api.comparable(subject.context(), &content).await?;
    let (causes, affected) = if validation.is_compatible.is_some() && validation.is_new != Some(false) {
        (
            explained::changes(page, summary, &content, &schema, unshown).await?,
            part(explained::affected(page, subject, &schema).await)?,
        )
    } else {
        Default::default()
    };
    let by_field = difference::by_field(page, &page.api.version(subject, latest).await?, &schema.schema).await?;
    let changes = html! {
        (affected)
        h2 { "Changes since " (links::version(page, subject, latest)) }
        (by_field)
    };
    Ok(Details { causes, changes })
}
