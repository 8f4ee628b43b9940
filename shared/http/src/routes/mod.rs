//! The route table: every call of the API. Each is declared in the file of its group, above its handler.
//!
//! To add a query parameter to a call:
//!
//! 1. Declare it in `parameters.rs`, and name it in `.query(…)` of the route. A handler sees no other parameters.
//! 2. Read it in the handler, with a function of `query.rs`: `call.query.flag(&NAME)`, `text`, `integer` or `all`.
//! 3. If the registry needs the value, add a field to the options in `shared/registry/src/request.rs`, and use it in the
//!    operation. Lists are filtered in `shared/registry/src/reading/`.
//! 4. Describe it in `docs/internals/spec/rest-api.md`, and name it in the row of the call in `docs/internals/spec/endpoints.tsv` and in
//!    `tests/conformance/endpoints.tsv`. A list has `[]` after its name.
//! 5. Add a case to `tests/conformance/cases/` that sends it.
//! 6. `REGISTRAR_WRITE_DOCS=1 cargo test -p registrar-http openapi` writes `docs/reference/openapi.json`.
//! 7. `cargo test -p registrar-conformance --test endpoints` fails if the route, one of the lists or the cases lack it.
//!    `REGISTRAR_CASES=sc- REGISTRAR_ENTRY=service cargo test -p registrar --test conformance` runs the cases of one file.
//! 8. Name it in `CHANGELOG.md`; if Confluent does not have it, also in `docs/reference/compatibility.md`.
//!
//! To add a call: declare its route above its handler, list it in [`ROUTES`], and go on with step 4.

mod associations;
mod audit;
mod compatibility;
mod config;
mod content_rules;
mod contexts;
mod deks;
mod drafts;
pub(crate) mod health;
mod keks;
mod keys;
mod messages;
mod mode;
pub(crate) mod parameters;
pub(crate) mod path_parameters;
mod policy;
pub(crate) mod route;
pub(crate) mod rule;
mod schemas;
mod search;
mod server;
mod states;
mod stats;
mod subjects;
mod timeout;
mod versions;

pub use route::Route;

use crate::Access;
use http::Method;
use std::collections::HashSet;
use std::sync::LazyLock;

/// Decoded path parameters under their names in the pattern.
pub(crate) type Params = Vec<(&'static str, String)>;

/// All routes, by path.
pub static ROUTES: &[&Route] = &[
    &server::ROOT,
    &server::POST_ROOT,
    &associations::FIND,
    &associations::CREATE,
    &associations::OF_RESOURCE,
    &associations::UPSERT,
    &associations::DELETE,
    &associations::OF_NAME,
    &associations::OF_SUBJECT,
    &associations::BATCH_GET,
    &associations::BATCH_MUTATE,
    &compatibility::ALL,
    &compatibility::ONE,
    &config::GET_TOP,
    &config::PUT_TOP,
    &config::DELETE_TOP,
    &config::GET,
    &config::PUT,
    &config::DELETE,
    &content_rules::LIST_PRESETS,
    &content_rules::LIST,
    &content_rules::ADD,
    &content_rules::GET,
    &content_rules::PUT,
    &content_rules::DELETE,
    &contexts::LIST,
    &contexts::CREATE,
    &contexts::GET,
    &contexts::DELETE,
    &keks::LIST,
    &keks::CREATE,
    &keks::GET,
    &keks::PUT,
    &keks::DELETE,
    &deks::SUBJECTS,
    &deks::CREATE_BY_BODY,
    &deks::FIRST,
    &deks::CREATE,
    &deks::DELETE,
    &deks::UNDELETE,
    &deks::VERSIONS,
    &deks::VERSION,
    &deks::DELETE_VERSION,
    &deks::UNDELETE_VERSION,
    &keks::TEST,
    &keks::UNDELETE,
    &health::HEALTH,
    &health::LIVE,
    &mode::GET_TOP,
    &mode::PUT_TOP,
    &mode::DELETE_TOP,
    &mode::GET,
    &mode::PUT,
    &mode::DELETE,
    &server::OPENAPI,
    &health::READY,
    &schemas::LIST,
    &schemas::BY_GUID,
    &schemas::IDS,
    &schemas::BY_ID,
    &schemas::TEXT_BY_ID,
    &schemas::SUBJECTS,
    &schemas::VERSIONS,
    &schemas::TYPES,
    &search::GET,
    &stats::GET,
    &subjects::LIST,
    &states::SUMMARY,
    &subjects::LOOKUP,
    &subjects::DELETE,
    &drafts::LIST,
    &drafts::CREATE,
    &drafts::GET,
    &drafts::DISCARD,
    &drafts::APPROVE,
    &subjects::WITH_METADATA,
    &content_rules::VALIDATE,
    &versions::LIST,
    &versions::REGISTER,
    &versions::GET,
    &versions::DELETE,
    &versions::REFERENCED_BY,
    &versions::TEXT,
    &versions::TAG,
    &states::GET,
    &states::PUT,
    &states::DEPRECATE,
    &states::DISABLE,
    &states::ENABLE,
    &states::UNDELETE,
    &server::DEPLOYMENT,
    &server::CLUSTER,
    &server::VERSION,
    &audit::LIST,
    &messages::DECODE,
    &messages::ENCODE,
    &policy::EXPLAIN,
    &messages::INFER,
    &keys::LIST,
    &keys::CREATE,
    &keys::REVOKE,
    &keys::ROTATE,
    &policy::GET,
    &policy::PUT,
];

/// A schema to post.
const SCHEMA_EXAMPLE: &str = r#"{"schemaType":"AVRO","schema":"{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}]}"}"#;

/// The routes of one path.
pub(crate) struct MatchedPath {
    routes: &'static [&'static Route],
    pub(crate) params: Params,
}

/// The routes of the path with these decoded segments; `None` if it is unknown.
pub(crate) fn find(segments: &[String]) -> Option<MatchedPath> {
    let path = PATHS.iter().find(|path| path.matches(segments))?;
    let named =
        path.parts.iter().zip(segments).filter_map(|(part, segment)| Some((parameter_name(part)?, segment.clone())));
    Some(MatchedPath { routes: &path.routes, params: named.collect() })
}

/// A pattern, split once, and its routes.
struct Path {
    parts: Vec<&'static str>,
    routes: Vec<&'static Route>,
}

/// In the order of [`ROUTES`].
static PATHS: LazyLock<Vec<Path>> = LazyLock::new(|| {
    let mut seen = HashSet::new();
    ROUTES.iter().map(|route| route.pattern).filter(|pattern| seen.insert(*pattern)).map(Path::of).collect()
});

impl Path {
    fn of(pattern: &'static str) -> Self {
        let parts = pattern.split('/').filter(|part| !part.is_empty()).collect();
        Self { parts, routes: ROUTES.iter().copied().filter(|route| route.pattern == pattern).collect() }
    }

    fn matches(&self, segments: &[String]) -> bool {
        let fits =
            |(part, segment): (&&str, &String)| part == segment || (part.starts_with('{') && !segment.is_empty());
        self.parts.len() == segments.len() && self.parts.iter().zip(segments).all(fits)
    }
}

fn parameter_name(part: &str) -> Option<&str> {
    part.strip_prefix('{')?.strip_suffix('}')
}

impl MatchedPath {
    /// The route for a method: HEAD is served where GET is.
    pub(crate) fn route(&self, method: &Method, access: Access) -> Option<&'static Route> {
        let method = if method == Method::HEAD { &Method::GET } else { method };
        self.routes.iter().find(|route| route.method == *method && route.is_open(access)).copied()
    }

    /// The value of `Allow`.
    pub(crate) fn allow(&self, access: Access) -> String {
        let open = self.routes.iter().filter(|route| route.is_open(access));
        let mut methods: Vec<&str> = open.map(|route| route.method.as_str()).collect();
        if methods.contains(&"GET") {
            methods.push("HEAD");
        }
        methods.push("OPTIONS");
        methods.sort_unstable();
        methods.join(", ")
    }
}

#[cfg(test)]
mod tests;
