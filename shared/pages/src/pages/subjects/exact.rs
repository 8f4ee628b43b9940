//! The versions that the search box finds by an id, a guid or `SUBJECT@VERSION`.

use crate::api::answers::{ContextId, NamedVersion};
use crate::api::side_by_side;
use crate::error::PageError;
use crate::html::controls::table;
use crate::html::links;
use crate::page::Page;
use crate::pages::imports::{named_version, unless_refused};
use crate::pages::lookup::in_context;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_model::{ContextName, Guid, Subject};

/// The most contexts in which a search looks a schema id up. Each takes one REST request.
const MAX_CONTEXTS: usize = 20;
/// The most versions that a search lists for one schema id. The id's own page lists all of them.
const USERS_PER_ID: usize = 5;

/// Renders the versions that the search text names exactly, as an id, a guid or `SUBJECT@VERSION`. An id is looked up
/// in the first `MAX_CONTEXTS` of `contexts`. Returns `None` if no version is found and no context was skipped.
pub(super) async fn results(page: &Page<'_>, contexts: &[ContextName]) -> Result<Option<Markup>, PageError> {
    let query = page.fields.text("q").trim();
    let mut context_ids = Vec::new();
    let mut rows = Vec::new();
    if let Ok(id) = query.parse::<u32>() {
        context_ids.extend(contexts.iter().map(|context| (context.clone(), id)));
    } else if let Some(guid) = Guid::parse(query) {
        context_ids = ids_of_guid(page, guid).await?;
    } else if query.contains('@')
        && let Some(stored) = named_version(page, query).await?
    {
        rows.push(row(page, &stored.subject, stored.version, stored.id));
    }

    let lookups = context_ids.iter().take(MAX_CONTEXTS).map(|(context, id)| rows_of_id(page, context, *id));
    let rows_by_id = side_by_side(lookups.collect()).await?;
    let has_more_users = rows_by_id.iter().any(|id_rows| id_rows.len() > USERS_PER_ID);
    for id_rows in rows_by_id {
        rows.extend(id_rows.into_iter().take(USERS_PER_ID));
    }

    let has_skipped_contexts = context_ids.len() > MAX_CONTEXTS;
    if rows.is_empty() && !has_skipped_contexts {
        return Ok(None);
    }
    Ok(Some(html! {
        @if !rows.is_empty() { (table("Exact matches", ["Subject", "Version", "Schema"], rows)) }
        @if has_more_users { p.muted { "More subjects have this schema. Its id leads to all." } }
        @if has_skipped_contexts { p.muted { "Only the first contexts were asked. Choose one to look there." } }
    }))
}

/// Returns each context that has the schema of a guid, with the schema's id there.
async fn ids_of_guid(page: &Page<'_>, guid: Guid) -> Result<Vec<(ContextName, u32)>, PageError> {
    let entries: Vec<ContextId> = unless_refused(page.api.fetch(calls::ids_of_guid(guid)).await)?.unwrap_or_default();
    Ok(entries.iter().filter_map(|entry| Some((ContextName::parse_lenient(&entry.context)?, entry.id))).collect())
}

async fn rows_of_id(page: &Page<'_>, context: &ContextName, id: u32) -> Result<Vec<[Markup; 3]>, PageError> {
    let call = in_context(calls::versions_of_id(id), context).flag("deleted", true).with("limit", USERS_PER_ID + 1);
    let users: Vec<NamedVersion> = unless_refused(page.api.fetch(call).await)?.unwrap_or_default();
    Ok(users.iter().map(|user| row(page, &user.subject, user.version, id)).collect())
}

fn row(page: &Page<'_>, subject: &Subject, version: u32, id: u32) -> [Markup; 3] {
    [links::subject(page, subject), links::version(page, subject, version), links::id(page, subject.context(), id)]
}
