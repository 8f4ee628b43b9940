//! The routes of the REST API, with one folder for each feature.
//!
//! A folder has the routes with their handlers and, where the feature needs them, `parameters.rs` for its query
//! parameters, `bodies.rs` for the readers of its requests and the making of its responses, and `errors.rs` for its own
//! kinds of errors. `table` lists all routes, and `errors` maps every failure to a code. No feature uses those two.

pub(crate) mod access;
pub(crate) mod associations;
pub(crate) mod audit;
pub(crate) mod backup;
pub(crate) mod changes;
pub(crate) mod common;
pub(crate) mod compatibility;
pub(crate) mod config;
pub(crate) mod content_rules;
pub(crate) mod contexts;
pub(crate) mod drafts;
pub(crate) mod errors;
pub(crate) mod exporters;
pub(crate) mod key_registry;
pub(crate) mod messages;
pub(crate) mod mode;
pub(crate) mod schemas;
pub(crate) mod search;
pub(crate) mod server;
pub(crate) mod states;
pub(crate) mod subject_lists;
pub(crate) mod subjects;
pub(crate) mod table;
pub(crate) mod usage;

use crate::service::call::Endpoints;
use crate::service::router::Router;
use crate::{HttpOptions, HttpService};
use registrar_registry::Registry;
use std::sync::LazyLock;

static ENDPOINTS: LazyLock<Endpoints> = LazyLock::new(|| Endpoints {
    router: Router::new(table::ROUTES),
    refusal: errors::refusal,
    limit_response_size: |room, registry| common::pending_response::limit_response_size(room, registry, None),
});

/// Builds the HTTP service that serves the REST API of `registry`.
pub fn service(registry: Registry, options: HttpOptions) -> HttpService {
    HttpService::new(registry, options, &ENDPOINTS)
}
