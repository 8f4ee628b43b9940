//! The form that checks a schema and registers it.

use super::posted::SchemaForm;
use super::{check_report, imports, in_force, invalid, mode};
use crate::address::PageName;
use crate::api::none_if_denied;
use crate::error::PageError;
use crate::html::controls::share;
use crate::html::links;
use crate::page::{Page, PageResult};
use http::Method;
use maud::{Markup, html};
use registrar_client::calls::Setting;
use registrar_client::view::alias_in;
use registrar_model::Subject;

pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let posted = SchemaForm::read(page).await?;
    let is_sent = page.ui_request.request().method == Method::POST || page.fields.given("schema").is_some();
    if !is_sent {
        return with_form(page, &posted, None, &Markup::default()).await;
    }
    match check_report::of(page, &posted, false).await {
        Ok(report) => {
            with_form(
                page,
                &posted,
                None,
                &html! {
                    (report)
                    (share(&posted.address(page)))
                },
            )
            .await
        }
        Err(error) => with_form(page, &posted, Some(&error.for_form()?), &invalid::excerpt(page, &posted).await?).await,
    }
}

pub(crate) async fn with_form(
    page: &Page<'_>,
    posted: &SchemaForm,
    error: Option<&PageError>,
    report: &Markup,
) -> PageResult {
    let title = if page.name == PageName::Register { "Register a schema" } else { "Check a schema" };
    let target = target(page).await?;
    let alias = target.as_ref().filter(|target| page.fields.subject().is_ok_and(|asked| asked != **target));
    let form = posted.form(page, &imports::offers(page, posted).await?, &offer(page, target.as_ref()).await?);
    Ok(page.show_with(
        error,
        title,
        &html! {
            @if let Some(target) = alias {
                p.notice {
                    "This name is an alias. As for a client, the schema is checked and registered in "
                    (links::subject(page, target))
                    "."
                }
            }
            (report)
            p.muted {
                "A check stores nothing. It says what a registration would do, and then offers it if you may register. "
                "Without a subject, the schema is only parsed."
            }
            (form)
        },
    ))
}

/// Returns the subject that a registration from the form would change: the named subject, or its target if it is an
/// alias. Returns `None` if the form names no subject.
async fn target(page: &Page<'_>) -> Result<Option<Subject>, PageError> {
    let Ok(asked) = page.fields.subject() else { return Ok(None) };
    let config = none_if_denied(in_force::stored(page, Setting::Config, &asked).await)?.flatten().unwrap_or_default();
    Ok(Some(alias_in(&config, &asked).unwrap_or(asked)))
}

/// Renders the buttons "Register" and "Propose as a draft", each only if the visitor may do that. It renders nothing
/// without a subject, or if the subject is read-only.
async fn offer(page: &Page<'_>, subject: Option<&Subject>) -> Result<Markup, PageError> {
    let Some(subject) = subject else { return Ok(Markup::default()) };
    let proposes = page.may_propose(subject);
    let registers = page.may_register(subject);
    let is_open = (registers || proposes) && !mode::is_read_only(page, subject).await?;
    Ok(html! {
        @if is_open && registers {
            button formaction=(page.to(PageName::Register)) { "Register" }
        }
        @if is_open && proposes {
            button formaction=(page.to(PageName::Register)) name="draft" value="true" { "Propose as a draft" }
        }
    })
}
