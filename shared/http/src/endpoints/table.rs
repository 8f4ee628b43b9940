//! The route table: every call of the API. Each is declared in the folder of its feature, above its handler.
//!
//! To add a query parameter to a call:
//!
//! 1. Declare it in `parameters.rs` of the feature, or of `protocol` if several share it, and name it in `.query(…)` of
//!    the route. A handler sees no other parameters.
//! 2. Read it in the handler, with a function of `protocol/query.rs`: `call.query.flag(&NAME)`, `text`, `integer` or
//!    `all`.
//! 3. If the registry needs the value, add a field to the options in `shared/registry/src/request.rs`, and use it in
//!    the operation. An operation without options, such as `Registry::subjects`, takes another argument instead. Lists
//!    are filtered in `shared/registry/src/reading/`.
//! 4. Describe it in `tests/spec/rest-api.md`, and name it in the row of the call in `tests/spec/endpoints.tsv` and in
//!    `tests/conformance/endpoints.tsv`. A list has `[]` after its name.
//! 5. Add a case to `tests/conformance/cases/` that sends it.
//! 6. `REGISTRAR_WRITE_DOCS=1 cargo test -p registrar-http openapi` writes `docs/reference/openapi.json`.
//! 7. `cargo test -p registrar-conformance` fails if the route, one of the lists or the cases lack it.
//!    `REGISTRAR_CASES=sc- REGISTRAR_ENTRY=service cargo test -p registrar conformance::` runs the cases of one file.
//! 8. Name it in `CHANGELOG.md`; if Confluent does not have it, also in `docs/reference/compatibility.md`.
//!
//! To add a call: declare its route above its handler, list it in [`ROUTES`], and go on with step 4.

use super::access::{keys, policy};
use super::associations::routes as associations;
use super::audit::routes as audit;
use super::backup;
use super::changes::{feed, webhooks};
use super::compatibility::routes as compatibility;
use super::config::routes as config;
use super::content_rules::routes as content_rules;
use super::contexts::routes as contexts;
use super::drafts::routes as drafts;
use super::exporters::routes as exporters;
use super::key_registry::{deks, keks};
use super::messages::routes as messages;
use super::mode::routes as mode;
use super::schemas::routes as schemas;
use super::search::routes as search;
use super::server::{health, routes as server, stats};
use super::states::routes as states;
use super::subject_lists::{details, importers};
use super::subjects::{routes as subjects, versions};
use super::usage::routes as usage;
use crate::service::route::Route;

/// All routes of the REST API. If several path patterns match a request, the first one in this list wins.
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
    &exporters::LIST,
    &exporters::CREATE,
    &exporters::GET,
    &exporters::PUT,
    &exporters::DELETE,
    &exporters::GET_CONFIG,
    &exporters::PUT_CONFIG,
    &exporters::PAUSE,
    &exporters::RESET,
    &exporters::RESUME,
    &exporters::STATUS,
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
    &drafts::LIST_ALL,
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
    &feed::LIST,
    &feed::SWITCH,
    &messages::DECODE,
    &messages::ENCODE,
    &policy::EXPLAIN,
    &messages::INFER,
    &backup::inventory::GET,
    &backup::keys::EXPORT,
    &backup::restore::RESTORE,
    &keys::LIST,
    &keys::CREATE,
    &keys::REVOKE,
    &keys::ROTATE,
    &policy::GET,
    &policy::PUT,
    &details::LIST,
    &importers::LIST,
    &webhooks::LIST,
    &webhooks::FORGET,
    &webhooks::DEAD_LETTERS,
    &webhooks::RESEND,
    &usage::GET,
    &super::usage::principal::GET,
    &super::usage::refusals::LIST,
];

#[cfg(test)]
mod tests;
