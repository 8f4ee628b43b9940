//! The routes for `/`, the OpenAPI document and the server's metadata (rest-api.md §4.8).

use super::bodies::{show_build, show_cluster, show_deployment};
use crate::protocol::read::{Body, map, parse, string};
use crate::protocol::shape::Shape::{Any, Map, Named, Text};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;

const GROUP: &str = "Server";

pub(crate) static ROOT: Route = Route::get(
    "/",
    &root,
    RouteInfo {
        id: "getRoot",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Check that the server responds",
        activity: "reading the root",
        success: Success::json("The server responds.", Named(api::Empty::NAME)),
    },
)
.without_table();

async fn root(_: Call) -> HandlerResult {
    json(&api::Empty {})
}

pub(crate) static POST_ROOT: Route = Route::post(
    "/",
    &post_root,
    RouteInfo {
        id: "postRoot",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Check that the server reads a body",
        activity: "posting to the root",
        success: Success::json("The server responds.", Named(api::Empty::NAME)),
    },
)
.optional_body(Map(&Text), "{}")
.without_table();

/// Handles `POST /`, which only checks that the body is missing, or is a JSON object without arrays or objects as
/// values.
async fn post_root(call: Call) -> HandlerResult {
    if let Body::Present(body) = parse(&call.body)? {
        map(body.root(), string)?;
    }
    json(&api::Empty {})
}

pub(crate) static OPENAPI: Route = Route::get(
    "/openapi.json",
    &openapi,
    RouteInfo {
        id: "getOpenApi",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Read this document",
        activity: "reading the OpenAPI document",
        success: Success::json("An OpenAPI 3.1 document.", Map(&Any)),
    },
)
.without_table();

async fn openapi(_: Call) -> HandlerResult {
    Ok(HandlerOutput::with(DOCUMENT.as_bytes()))
}

pub(crate) static CLUSTER: Route = Route::get(
    "/v1/metadata/id",
    &cluster,
    RouteInfo {
        id: "getClusterId",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Read the cluster id",
        activity: "reading the cluster id",
        success: Success::json("The id.", Named(api::ServerClusterId::NAME)),
    },
)
.without_table();

async fn cluster(call: Call) -> HandlerResult {
    json(&show_cluster(call.options()))
}

pub(crate) static VERSION: Route = Route::get(
    "/v1/metadata/version",
    &version,
    RouteInfo {
        id: "getServerVersion",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Read the server's version",
        activity: "reading the version",
        success: Success::json("The version.", Named(api::SchemaRegistryServerVersion::NAME)),
    },
)
.without_table();

async fn version(call: Call) -> HandlerResult {
    json(&show_build(call.options()))
}

pub(crate) static DEPLOYMENT: Route = Route::get(
    "/v1/metadata/deployment",
    &deployment,
    RouteInfo {
        id: "getDeployment",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "Read the attributes of the deployment",
        activity: "reading the deployment",
        success: Success::json("The attributes of the deployment.", Named(api::SchemaRegistryDeployment::NAME)),
    },
)
.without_table();

async fn deployment(call: Call) -> HandlerResult {
    json(&show_deployment(call.options(), call.registry().store().reserved_range()))
}

/// The OpenAPI document of the REST API, as `GET /openapi.json` serves it. It is the checked-in file
/// `docs/reference/openapi.json`.
pub const DOCUMENT: &str = include_str!("../../../../../docs/reference/openapi.json");
