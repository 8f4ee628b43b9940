//! The list of subjects, and the search.

use super::subject_search::{self, Hit, Reason};
use super::{exact_search, subject_list};
use crate::address::{Address, PageName};
use crate::api::ListPage;
use crate::error::PageError;
use crate::html::command;
use crate::html::controls::{check_box, select, state_filter};
use crate::html::notice::section_or_notice;
use crate::page::{Page, PageResult};
use maud::{Markup, html};
use registrar_access::{Action, Resource};
use registrar_client::{Transport, calls};
use registrar_http::UiPermissions;
use registrar_model::{ContextName, Subject};

/// The most contexts that are read for the search form's menu. The page Contexts lists all of them.
const CONTEXTS: usize = 100;
const BY: [(&str, &str); 7] = [
    ("", "Anything"),
    ("name", "Start of the name"),
    ("record", "Record"),
    ("field", "Field"),
    ("doc", "Documentation"),
    ("tag", "Tag"),
    ("owner", "Owner"),
];

/// Shows the search form, the versions that its text names exactly, and the matching subjects.
pub(crate) async fn show(page: &Page<'_>) -> PageResult {
    let fields = &page.fields;
    let mut contexts: Vec<String> = page.api.fetch(calls::contexts().with("limit", CONTEXTS)).await?;
    let context = fields.context().as_str().to_owned();
    if !contexts.contains(&context) {
        contexts.push(context.clone());
    }

    let searched_contexts = contexts.iter().filter(|name| fields.means_all_contexts() || **name == context);
    let searched_contexts: Vec<_> = searched_contexts.filter_map(|name| ContextName::parse_lenient(name)).collect();
    let exact_matches = exact_search::results(page, &searched_contexts).await?;

    let context_options = contexts.iter().map(|name| (name.as_str(), if name == "." { "Default" } else { name }));
    let chosen_context = if fields.means_all_contexts() { "*" } else { &context };
    let search_kinds = BY.into_iter().filter(|(by, _)| page.ui_request.settings().search || *by == "name");
    let results = section_or_notice(results(page, exact_matches.is_some()).await)?;

    Ok(page.show(
        "Subjects",
        &html! {
            form.filters role="search" action=(page.to(PageName::Subjects)) data-live {
                div.field.grow {
                    label for="q" { "Search" }
                    input
                        #q
                        type="search"
                        name="q"
                        value=(fields.text("q"))
                        placeholder="orders, field:email, an id or guid"
                        autocomplete="off"
                        autocapitalize="none"
                        spellcheck="false";
                }
                (select("In", "by", fields.text("by"), search_kinds))
                (select("Context", "context", chosen_context, context_options.chain([("*", "All contexts")])))
                (state_filter(fields.text("state")))
                @if page.ui_request.settings().search { (check_box("Older versions, too", "older", fields.flag("older"))) }
                button { "Search" }
            }
            p #announcement.unseen role="status" {}
            div #results { (exact_matches.unwrap_or_default()) (results) }
        },
    ))
}

/// Renders the subjects that match the search, with their count, or says why there are none. If an exact match is on
/// the page already, an empty result renders nothing.
async fn results(page: &Page<'_>, has_exact_match: bool) -> Result<Markup, PageError> {
    let fields = &page.fields;
    let mut hits = subject_search::hits(page).await?;
    let hit_count = hits.items.len();
    if hit_count == 0 && hits.next.is_none() && has_exact_match {
        return Ok(Markup::default());
    }

    // A scattered hit has the words only in a namespace or in separate places. Better hits hide it, unless asked for.
    let is_close_match = |hit: &Hit| !matches!(hit.reason, Reason::Scattered);
    if !fields.flag("scattered") && hits.items.iter().any(is_close_match) {
        hits.items.retain(is_close_match);
    }

    let search_fields = ["q", "by", "context", "state", "older", "scattered"].into_iter();
    let first_page =
        search_fields.fold(page.to(PageName::Subjects), |address, name| address.with(name, fields.text(name)));
    Ok(html! {
        div.actions.total {
            p {
                (total(page, &hits).await?)
                @if hits.items.len() < hit_count {
                    " · "
                    a href=(first_page.clone().flag("scattered", true).with("cursor", fields.text("cursor"))) {
                        (hit_count - hits.items.len()) " more with the words in a namespace or in separate places"
                    }
                }
            }
            @if let Some(context) = context_for_new_subject(page) {
                a.button.quiet href=(page.to(PageName::Register).within(&context)) { "New subject" }
            }
        }
        @if subject_search::is_too_short(page) {
            p.muted { "Only the starts of names were searched. To search the schemas, type a third letter or add a star." }
        }
        @if hit_count == 0 && hits.next.is_some() {
            p.notice { "Nothing was found in this part of the registry. Continue on the next page." }
        } @else if hit_count == 0 && has_no_role(page).await? {
            p.notice.warn {
                "You have no role, so you may not read any subject. Ask an administrator to grant one to you or your group."
            }
        } @else if hit_count == 0 { (no_subjects_notice(page, &first_page)) }
        (subject_list::of(page, &hits, &first_page).await?)
    })
}

/// Returns a context in which the visitor may create a subject, by a registration or a draft. It prefers the context
/// that the page shows.
fn context_for_new_subject(page: &Page<'_>) -> Option<ContextName> {
    let shown = page.fields.context();
    // A pattern covers its own beginning, which for all subjects is the empty name.
    let mut samples = vec![Subject::new(shown.clone(), "")];
    for grant in page.ui_permissions.iter().flat_map(UiPermissions::grants) {
        let contexts = [shown.clone()].into_iter().chain(ContextName::parse_lenient(grant.contexts.stem()));
        samples.extend(contexts.map(|context| Subject::new(context, grant.subjects.stem())));
    }
    samples.sort_by_key(|sample| *sample.context() != shown);
    samples
        .iter()
        .find(|sample| page.may_register(sample) || page.may_propose(sample))
        .map(|sample| sample.context().clone())
}

/// Whether the list is empty because the signed-in visitor has no role, as after a first sign-in. The page says so,
/// since the registry would otherwise look empty.
async fn has_no_role(page: &Page<'_>) -> Result<bool, PageError> {
    // A policy may permit subjects that a filter hides.
    if !page.fields.means_all_contexts()
        || ["q", "state", "cursor"].iter().any(|name| page.fields.given(name).is_some())
    {
        return Ok(false);
    }

    let is_signed_in = page.ui_permissions.as_ref().is_some_and(|permissions| permissions.principal().is_some());
    if !is_signed_in || page.may(Action::ReadSubject, Resource::Subject(&Subject::new(page.fields.context(), ""))) {
        return Ok(false);
    }
    Ok(page.api.call(calls::explain(Action::ReadServer.name())).await?.roles.is_empty())
}

/// Renders the number of listed subjects. If the list is too long to be counted, it adds the registry's total, provided
/// that the visitor may read the statistics.
async fn total(page: &Page<'_>, hits: &ListPage<Hit>) -> Result<Markup, PageError> {
    let count = hits.items.len();
    let is_first = page.fields.given("cursor").is_none();
    let subjects = html! { samp { (count) } @if count == 1 { " subject" } @else { " subjects" } };
    if is_first && hits.next.is_none() {
        return Ok(subjects);
    }
    let counts =
        if page.may(Action::ReadAudit, Resource::Registry) { Some(page.api.call(calls::stats()).await?) } else { None };
    Ok(html! {
        @if is_first { "These are the first " } @else { "These are the next " }
        (subjects)
        @if let Some(counts) = counts.filter(|counts| !counts.needs_recount) { "; the registry has " samp { (counts.subjects) } }
        ". Narrow the list to sort it."
    })
}

fn no_subjects_notice(page: &Page<'_>, first: &Address) -> Markup {
    let is_filtered = page.fields.given("q").or(page.fields.given("state")).is_some();
    let everywhere = first.clone().with("context", "*").with("state", "all").flag("older", true);
    let next = html! {
        @if is_filtered {
            a href=(everywhere) { "Search all contexts, states and versions" }
            ", or register a schema:"
        } @else {
            "A subject begins with its first schema. "
            a href=(page.to_here(PageName::Check)) { "Paste one" }
            ", or run:"
        }
    };
    command::empty(
        if is_filtered { "No subject matches." } else { "There are no subjects here yet." },
        &next,
        &command::register_first(page),
    )
}
