//! The references and referrers of a version, which are a view of its page.

use super::earlier_users;
use crate::api::answers::{NamedVersion, StoredVersion, Summary};
use crate::api::references::Target;
use crate::api::{ListPage, name_of, none_if_denied, none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::controls::{cursor_pager, long_table, table};
use crate::html::graph::{self, Node};
use crate::html::{command, cut, links};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_model::{ContextName, Reference, Subject};
use serde_json::json;

/// How many referring schemas one page lists.
pub(super) const REFERRERS: usize = 10;
/// The most subjects that are listed for one referring schema. The page of its id lists all of them.
const USERS: usize = 5;
/// The most referrers, and the most references, that the picture of a version shows.
const PICTURED: usize = 24;
/// The most contexts in which the id of a referrer is looked for.
const CONTEXTS: usize = 20;

/// A schema that refers to the shown version: its id, its context, and the first few versions that have that id.
struct Referrer {
    id: u32,
    /// The context to which the referrer's id belongs, or `None` if it was in none of the contexts that were searched.
    context: Option<ContextName>,
    users: ListPage<NamedVersion>,
}

/// Renders what a version refers to, and which schemas refer to it, as a picture and two tables. A section on the users
/// of its earlier versions follows.
pub(crate) async fn of(page: &Page<'_>, summary: &Summary, stored: &StoredVersion) -> Result<Markup, PageError> {
    let subject = &stored.subject;
    let number = stored.version;
    let targets = page.api.transitive_references(subject.context(), &stored.content).await?.targets;
    let ListPage { items: referrers, next } = page_of_referrers(page, stored, page.fields.given("cursor")).await?;
    let earlier_users = earlier_users::section(page, summary, number).await?;
    let is_related = !targets.is_empty() || !referrers.is_empty() || next.is_some();
    if !is_related && earlier_users.is_none() {
        return Ok(unrelated(page, stored));
    }

    let referring_versions: Vec<_> = referrers.iter().flat_map(|referrer| &referrer.users.items).collect();
    Ok(html! {
        @if is_related { (picture(page, stored, &referring_versions, &targets)) }
        @if referring_versions.len().max(targets.len()) > PICTURED {
            p.muted { "The picture has only the first entries of these lists." }
        }
        h2 { "References" }
        @if targets.is_empty() {
            p { "This version refers to no other." }
        } @else {
            ({
                long_table(
                    page,
                    "References",
                    ["Name", "Target", "Used by"],
                    targets.len(),
                    targets.iter().map(|target| target_row(page, target, &targets)),
                    "The API has the references of each version.",
                )
            })
        }
        h2 { "Referrers" }
        @if referrers.is_empty() {
            p { "No live schema that you may read refers to this version." }
        } @else { ({
            table(
                "Referrers",
                ["Schema", "Versions"],
                referrers.iter().map(|referrer| referrer_row(page, referrer)),
            )
        }) }
        (cursor_pager(page, page.to_version(subject, number).with("view", "references"), next))
        (earlier_users.unwrap_or_default())
    })
}

async fn page_of_referrers(
    page: &Page<'_>,
    stored: &StoredVersion,
    cursor: Option<&str>,
) -> Result<ListPage<Referrer>, PageError> {
    let list = calls::referenced_by(name_of(&stored.subject), stored.version)
        .flag("deleted", stored.is_deleted())
        .with("limit", REFERRERS);
    let ids = none_if_not_found(page.api.list::<u32>(list.with_each("cursor", cursor)).await)?;
    let ListPage { items: mut ids, next } = ids.unwrap_or(ListPage { items: Vec::new(), next: None });
    ids.sort_unstable();
    let referrers =
        side_by_side(ids.chunk_by(PartialEq::eq).map(|same| referrers(page, stored, same)).collect()).await?;
    Ok(ListPage { items: referrers.into_iter().flatten().collect(), next })
}

/// Returns the versions that refer to `stored`, but only the newest one of each subject. It reads only the first page
/// of referrers, and also returns whether the result is complete.
pub(super) async fn newest_users(
    page: &Page<'_>,
    stored: &StoredVersion,
) -> Result<(Vec<NamedVersion>, bool), PageError> {
    let ListPage { items, next } = page_of_referrers(page, stored, None).await?;
    let is_whole = next.is_none() && items.iter().all(|one| one.context.is_some() && one.users.next.is_none());
    let mut users: Vec<_> = items.into_iter().flat_map(|referrer| referrer.users.items).collect();
    users.sort_by(|a, b| a.subject.cmp(&b.subject).then(b.version.cmp(&a.version)));
    users.dedup_by(|a, b| a.subject == b.subject);
    Ok((users, is_whole))
}

/// Whether `reference` points to the version `stored`. `context` is that of the schema which has the reference.
pub(super) fn leads_to(reference: &Reference, context: &ContextName, stored: &StoredVersion) -> bool {
    reference.target(context) == stored.subject && reference.version.unsigned_abs() == stored.version
}

/// Finds the context and the versions of each schema that has one particular id and refers to `stored`. The REST API
/// lists referrers as ids without contexts, and repeats an id for each context in which it refers; `same` has those
/// repetitions. So the id is looked up in one context after another, beginning with the context of `stored`.
async fn referrers(page: &Page<'_>, stored: &StoredVersion, same: &[u32]) -> Result<Vec<Referrer>, PageError> {
    let id = same[0];
    let own = stored.subject.context();
    let mut referrers = Vec::from_iter(referrer_in(page, stored, id, own.clone()).await?);
    if referrers.len() < same.len() {
        let names: Vec<String> = page.api.fetch(calls::contexts().with("limit", CONTEXTS)).await?;
        for context in names.iter().filter_map(|name| ContextName::parse(name)).filter(|context| context != own) {
            referrers.extend(referrer_in(page, stored, id, context).await?);
            if referrers.len() == same.len() {
                break;
            }
        }
    }
    referrers.resize_with(same.len(), || Referrer {
        id,
        context: None,
        users: ListPage { items: Vec::new(), next: None },
    });
    Ok(referrers)
}

/// Returns the schema with this id in this context as a referrer. Returns `None` if it does not refer to `stored`, or
/// if no version of it is found that the visitor may read.
async fn referrer_in(
    page: &Page<'_>,
    stored: &StoredVersion,
    id: u32,
    context: ContextName,
) -> Result<Option<Referrer>, PageError> {
    let list = super::lookup::in_context(calls::versions_of_id(id), &context);
    let users = page.api.list::<NamedVersion>(list.flag("deleted", stored.is_deleted()).with("limit", USERS)).await;
    let Some(users) = none_if_denied(none_if_not_found(users))?.flatten() else { return Ok(None) };
    let Some(first) = users.items.first() else { return Ok(None) };
    let first = none_if_not_found(page.api.version(&first.subject, first.version).await)?;
    let mut references = first.iter().flat_map(|first| &first.content.references);
    let refers = references.any(|one| leads_to(one, &context, stored));
    Ok(refers.then_some(Referrer { id, context: Some(context), users }))
}

/// Draws a version with its referrers in the column to its left, and its references to its right, with one column for
/// each level of depth.
fn picture(page: &Page<'_>, stored: &StoredVersion, referrers: &[&NamedVersion], targets: &[Target]) -> Markup {
    let node = |subject: &Subject, version, column| Node {
        name: subject.to_string(),
        version,
        address: Some(page.to_version(subject, version).with("view", "references")),
        column,
        is_centre: false,
    };

    // The version itself is node 0, so the node of a target has its index in `targets` plus one.
    let centre_column = usize::from(!referrers.is_empty());
    let mut nodes = vec![Node { is_centre: true, ..node(&stored.subject, stored.version, centre_column) }];
    let mut arrows = Vec::new();
    for target in targets.iter().take(PICTURED) {
        let parent_index = target.referrer.map_or(0, |index| index + 1);
        let target_node = node(&target.subject, target.version, nodes[parent_index].column + 1);
        arrows.push((parent_index, nodes.len()));
        let address = if target.is_readable { target_node.address } else { None };
        nodes.push(Node { address, ..target_node });
    }

    for referrer in referrers.iter().take(PICTURED) {
        arrows.push((nodes.len(), 0));
        nodes.push(node(&referrer.subject, referrer.version, 0));
    }

    graph::of(&nodes, &arrows)
}

fn target_row(page: &Page<'_>, target: &Target, all: &[Target]) -> [Markup; 3] {
    [
        html! { code { (cut::line(&target.name)) } },
        html! {
            @if target.is_readable {
                (links::subject(page, &target.subject))
                ", "
                (links::version(page, &target.subject, target.version))
            } @else {
                bdi { (target.subject.to_string()) }
                span.muted { ", which you may not read" }
            }
        },
        html! {
            @if let Some(at) = target.referrer { (links::subject(page, &all[at].subject)) } @else { "this version" }
        },
    ]
}

fn referrer_row(page: &Page<'_>, referrer: &Referrer) -> [Markup; 2] {
    let Some(context) = &referrer.context else {
        let why = html! { span.muted { "It belongs to another context. Choose that context to look it up." } };
        return [links::id(page, &ContextName::default_context(), referrer.id), why];
    };
    let users = html! {
        @for user in &referrer.users.items { (user_line(page, user)) }
        @if referrer.users.next.is_some() {
            p { "and more with " (links::id(page, context, referrer.id)) }
        }
    };
    [links::id(page, context, referrer.id), users]
}

pub(super) fn user_line(page: &Page<'_>, user: &NamedVersion) -> Markup {
    html! { p { (links::subject(page, &user.subject)) ", " (links::version(page, &user.subject, user.version)) } }
}

fn unrelated(page: &Page<'_>, stored: &StoredVersion) -> Markup {
    let body = json!({
        "schemaType": stored.content.schema_type.name(),
        "schema": "TEXT",
        "references": [{ "name": "NAME", "subject": stored.subject.name(), "version": stored.version }],
    });
    let referrer = Subject::new(stored.subject.context().clone(), "referrer-value");
    let next = html! {
        "To use it in another schema, put in that schema's TEXT, and the NAME by which it uses this one:"
    };
    command::empty(
        "This version has no references and no referrers.",
        &next,
        &command::curl(page, &calls::register(referrer, body)),
    )
}
