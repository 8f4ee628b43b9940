//! The route that searches the registered schemas. It is not in Confluent's API (`docs/guides/search.md`).

use super::bodies::show_found;
use crate::Limits;
use crate::protocol::parameters::{CURSOR, DELETED, LATEST_ONLY, LIMIT, OFFSET, Parameter, SUBJECT_PREFIX, flag};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named, Text};
use crate::service::call::{Call, HandlerResult, json_page};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::NotFound;
use registrar_formats::search::SearchTerms;
use registrar_model::SubjectPrefix;
use registrar_registry::SearchQuery;

static TERMS: Parameter = Parameter {
    name: "q",
    shape: Text,
    meaning: "One or more terms, all of which must match: a word, or a name after `subject:`, `record:`, `field:`, `tag:` or \
              `owner:`, or a word after `doc:`. A `*` at the end makes a prefix, and a `-` at the start negates a term. \
              Case is ignored.",
};

static IMPORTS: Parameter = flag(
    "imports",
    "Whether a search with `tag:` or `field:` takes the types that a version imports as a part of it. It then reads \
     every subject. Versions that cannot be judged are listed with `unjudged`.",
);

pub(crate) static GET: Route = Route::get(
    "/search",
    &get,
    RouteInfo {
        id: "searchSchemas",
        rule: AccessRule::EachFound(Action::ReadSubject),
        group: "Schemas",
        summary: "Search names, documentation, tags and owners",
        activity: "searching schemas",
        success: Success::json("The versions, by context, subject and number.", List(&Named(api::FoundVersion::NAME))),
    },
)
.details(
    "Without a prefix, all contexts are searched. A page has 100 versions by default. Its work is bounded, so a short or \
     empty page may have a next one. Only in registrar.",
)
.query(&[&TERMS, &SUBJECT_PREFIX, &DELETED, &LATEST_ONLY, &IMPORTS, &OFFSET, &LIMIT, &CURSOR])
.example_query("q=email")
.errors(&[NotFound]);

async fn get(call: Call) -> HandlerResult {
    if !call.registry().settings().search {
        return Err(RequestError::NoSearch);
    }
    let query = SearchQuery {
        terms: SearchTerms::parse(&call.query.text(&TERMS))
            .map_err(|why| RequestError::BadRequest(format!("Query parameter 'q' {why}")))?,
        prefix: SubjectPrefix::parse(call.query.first(&SUBJECT_PREFIX).unwrap_or(":*:")),
        deleted: call.query.flag(&DELETED),
        latest_only: call.query.flag(&LATEST_ONLY),
        imports: call.query.flag(&IMPORTS),
        window: call.window(Limits { default: 100, max: 1_000 })?,
    };
    json_page(&call.registry().search_versions(&query).await?, show_found)
}
