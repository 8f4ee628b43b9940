//! The recent refused registrations and lookups of a subject. One of them is explained, at first the newest.

use super::explained;
use crate::address::PageName;
use crate::api::answers::Content;
use crate::api::name_of;
use crate::error::PageError;
use crate::html::controls::table;
use crate::html::notice::section_or_notice;
use crate::html::time::instant;
use crate::html::{code, links, verdicts};
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_api::{Refusals, RefusedRequest};
use registrar_client::calls;
use registrar_explain::missing::FailedLookup;
use registrar_explain::{Advice, for_caller};
use registrar_model::Subject;

pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let subject = page.fields.subject()?;
    let Refusals { stored, alone, refusals } = page.api.fetch(calls::refusals(name_of(&subject))).await?;
    let chosen = refusals.iter().find(|one| one.id == page.fields.text("request")).or(refusals.first());
    let details = if let Some(chosen) = chosen {
        details(page, &subject, chosen).await?
    } else {
        html! { p { "No refusal is known." } }
    };
    let row = |one: &RefusedRequest| {
        [
            html! { a href=(page.to(PageName::Refusals).with("subject", &subject).with("request", &one.id)) { (one.operation) " " (one.id) } },
            html! { bdi { (one.principal) } },
            html! { samp { (one.error_code) } },
            html! { samp { (one.count) } },
            instant(one.ts),
        ]
    };
    Ok(page.show("Refusals", &html! {
        p { "These are the recent refused registrations and lookups of " (links::subject(page, &subject)) ", apart from those in the web UI." }
        @if !stored && !alone { p.muted { "Only one process is asked. Several servers need REGISTRAR_STORE_REFUSALS, and a stack needs StoreRefusals." } }
        @if !refusals.is_empty() { (table("Refusals", ["Request", "Who", "Error", "Count", "Last"], refusals.iter().map(row))) }
        (details)
    }))
}

/// Renders one refused request with its causes and its schema. It first looks for the reason of a failed lookup, or for
/// a client that uses the wrong subject or setting. If it finds none, it compares the schema with the subject's
/// versions.
async fn details(page: &Page<'_>, subject: &Subject, refused: &RefusedRequest) -> Result<Markup, PageError> {
    let heading = html! { h2 { "Request " code { (refused.id) } } p { samp { (refused.message) } } };
    let Some(lookup) = FailedLookup::of(subject, refused) else {
        return Ok(html! { (heading) p { "Its schema is not kept." } });
    };
    let Ok(content) = Content::try_from(lookup.schema.clone()) else {
        return Ok(html! { (heading) p { "Its schema type is unknown." } });
    };

    let causes = async {
        let api = page.api.through_alias();
        let mut advice = if refused.is_miss() {
            lookup.explain(&api).await?
        } else {
            Vec::from_iter(lookup.misdirected(&api).await?)
        };
        if !advice.is_empty() {
            for_caller(&api, &[], &mut advice).await?;
            return Ok(verdicts::messages(page, &advice.iter().map(Advice::line).collect::<Vec<_>>()));
        }

        let schema = page.api.comparable(subject.context(), &content).await?;
        explained::changes(page, &page.api.through_alias().summary(subject).await?, &content, &schema, &mut Vec::new())
            .await
    };

    Ok(html! {
        (heading)
        @if refused.had_metadata { p.notice { "The request also had metadata or rules. They are not kept, so a fix lacks them." } }
        (section_or_notice(causes.await)?)
        h2 { "Text" } (code::schema(page, &content))
    })
}
