//! The subjects that the list is asked for, and why each was found.

use crate::api::answers::FoundVersion;
use crate::api::{ListPage, none_if_not_found, side_by_side};
use crate::error::PageError;
use crate::html::{cut, tree};
use crate::page::Page;
use maud::{Markup, html};
use registrar_client::calls;
use registrar_formats::search::SearchTerms;
use registrar_model::{SchemaContent, SchemaType, Subject};

/// The most subject names that the list of subjects reads in one request; a search of the schemas reads `RESULTS`
/// instead. Only a list that fits into one such read is counted and can be sorted.
const NAMES: usize = 1_000;
const RESULTS: usize = 100;
/// The most pages of search results that the web UI fetches for one search. A page may be empty although more follow.
/// The visitor can then ask for more.
const SEARCH_PAGES: usize = 12;
const SHOWN_MATCHES: usize = 3;
/// The fewest letters of a prefix for which the search index helps. For a shorter one, every schema would be read.
const INDEXED_LETTERS: usize = 3;

pub(super) struct Hit {
    pub(super) subject: Subject,
    pub(super) reason: Reason,
}

pub(super) enum Reason {
    /// The subject comes from the plain list of subjects, not from a search of the schemas.
    Listed,
    /// The search has matched types or fields in this version of the subject.
    Entities(FoundVersion),
    Name,
    Owners(String),
    /// The search words occur only in a namespace, or each in a different part of the schema.
    Scattered,
}

pub(super) async fn hits(page: &Page<'_>) -> Result<ListPage<Hit>, PageError> {
    let fields = &page.fields;
    let words = page.fields.text("q").trim();
    let context =
        if fields.means_all_contexts() { ":*:".to_owned() } else { format!(":{}:", fields.context().as_str()) };
    if words.is_empty() || fields.text("by") == "name" || !page.ui_request.settings().search || is_too_short(page) {
        return by_name(page, &format!("{context}{words}")).await;
    }
    let terms = terms(words, fields.text("by"));
    let ListPage { mut items, next } = search(page, &terms, &context).await?;
    if fields.text("state") == "deleted" {
        items = of_deleted_subjects(page, items).await?;
    }
    // Each subject is listed once, with its newest version that matches.
    items.reverse();
    items.dedup_by(|one, other| one.subject == other.subject);
    items.reverse();
    items.sort_by_cached_key(|found| found.rank(words));
    let hit = |found: FoundVersion| Hit { subject: found.subject.clone(), reason: Reason::of(found, &terms) };
    Ok(ListPage { items: items.into_iter().map(hit).collect(), next })
}

/// Returns whether the search text is too short for the search index, so that only subject names are searched.
pub(super) fn is_too_short(page: &Page<'_>) -> bool {
    let words = page.fields.text("q").trim();
    page.ui_request.settings().search
        && page.fields.text("by").is_empty()
        && (1..INDEXED_LETTERS).contains(&words.chars().count())
        && !words.contains(['*', '"'])
}

async fn by_name(page: &Page<'_>, prefix: &str) -> Result<ListPage<Hit>, PageError> {
    let state = page.fields.text("state");
    let list = calls::subjects().with("subjectPrefix", prefix).with("limit", NAMES);
    let list = list.flag("deleted", state == "all").flag("deletedOnly", state == "deleted");
    let ListPage { items, next } =
        page.api.list::<String>(list.with_each("cursor", page.fields.given("cursor"))).await?;
    Ok(ListPage {
        items: items.iter().map(|name| Hit { subject: Subject::parse(name), reason: Reason::Listed }).collect(),
        next,
    })
}

async fn search(page: &Page<'_>, terms: &str, prefix: &str) -> Result<ListPage<FoundVersion>, PageError> {
    let fields = &page.fields;
    let search = calls::search(terms).with("subjectPrefix", prefix);
    let search = search.flag("deleted", fields.given("state").is_some()).flag("latestOnly", !fields.flag("older"));
    let mut all = ListPage { items: Vec::new(), next: fields.given("cursor").map(str::to_owned) };
    for _ in 0..SEARCH_PAGES {
        let rest = search.clone().with("limit", RESULTS - all.items.len()).with_each("cursor", all.next.take());
        let ListPage { items, next } = page.api.list::<FoundVersion>(rest).await?;
        all.items.extend(items);
        all.next = next;
        if all.next.is_none() || all.items.len() >= RESULTS {
            break;
        }
    }
    Ok(all)
}

async fn of_deleted_subjects(page: &Page<'_>, all: Vec<FoundVersion>) -> Result<Vec<FoundVersion>, PageError> {
    let check = |one: FoundVersion| async move {
        let is_deleted = one.deleted
            && none_if_not_found(page.api.summary(&one.subject).await)?
                .is_some_and(|summary| summary.versions.is_empty());
        Ok(is_deleted.then_some(one))
    };
    Ok(side_by_side(all.into_iter().map(check).collect()).await?.into_iter().flatten().collect())
}

/// Turns the text of the search box into search terms (`docs/guides/search.md`). The last term becomes a prefix, since
/// the visitor may still be typing it, unless the text has a quote or all terms are too short for the index.
fn terms(words: &str, by: &str) -> String {
    if words.contains('"') {
        let names_kind = words.split('"').next().is_some_and(|before| before.contains(':'));
        return if by.is_empty() || names_kind { words.to_owned() } else { format!("{by}:{words}") };
    }
    let term = |word: &str| if by.is_empty() || word.contains(':') { word.to_owned() } else { format!("{by}:{word}") };
    let terms = words.split_whitespace().map(term).collect::<Vec<_>>().join(" ");
    if terms.ends_with('*') || terms.split(' ').all(is_short_term) { terms } else { terms + "*" }
}

fn is_short_term(term: &str) -> bool {
    let (kind, value) = term.split_once(':').unwrap_or(("", term));
    kind != "subject" && (1..INDEXED_LETTERS).contains(&value.chars().count())
}

impl Reason {
    fn of(found: FoundVersion, terms: &str) -> Self {
        let owners = found.owners.join(", ");
        if !found.matches.is_empty() {
            Self::Entities(found)
        } else if is_all_in(terms, found.subject.name()) {
            Self::Name
        } else if terms.contains("owner:") || is_all_in(terms, &owners) {
            Self::Owners(owners)
        } else {
            Self::Scattered
        }
    }

    pub(super) fn shown(&self, page: &Page<'_>) -> Markup {
        let text = match self {
            Self::Listed => return Markup::default(),
            Self::Entities(found) => entities(page, found),
            Self::Name => html! { "The name matches." },
            Self::Owners(owners) => html! { "Its owner is " bdi { (cut::line(owners)) } "." },
            Self::Scattered => html! { "The words are in its namespace, or in separate places." },
        };
        html! { p.muted.matches { (text) } }
    }
}

/// Whether `name` alone matches all search terms. That is tested by searching an empty schema with this subject name.
fn is_all_in(terms: &str, name: &str) -> bool {
    let empty = SchemaContent {
        schema_type: SchemaType::Json,
        text: "{}".to_owned(),
        references: Vec::new(),
        metadata: None,
        rule_set: None,
    };
    SearchTerms::parse(terms).is_ok_and(|terms| matches!(terms.matches(name, &empty), Ok(Some(_))))
}

fn entities(page: &Page<'_>, found: &FoundVersion) -> Markup {
    let more = found.match_count.saturating_sub(found.matches.len().min(SHOWN_MATCHES));
    html! {
        @if page.fields.flag("older") { "In version " samp { (found.version) } ": " }
        @for (at, one) in found.matches.iter().take(SHOWN_MATCHES).enumerate() {
            @if at > 0 { ", " }
            a href={ (page.to_version(&found.subject, found.version)) "#" (tree::anchor(&one.path)) } { code { (cut::line(&one.path)) } }
        }
        @if more > 0 { " and " samp { (more) } " more" }
    }
}

#[cfg(test)]
mod tests {
    use super::terms;

    #[test]
    fn words_become_terms() {
        for (words, by, expected) in [
            ("ord", "", "ord*"),
            ("id", "field", "field:id"),
            ("tag:P", "", "tag:P"),
            ("subject:o", "", "subject:o*"),
            ("field:email  tag:P", "", "field:email tag:P*"),
            ("email tag:PII", "field", "field:email tag:PII*"),
            ("cust*", "record", "record:cust*"),
            ("\"Team Blue\"", "owner", "owner:\"Team Blue\""),
            ("tag:\"a b\"", "owner", "tag:\"a b\""),
        ] {
            assert_eq!(terms(words, by), expected);
        }
    }
}
