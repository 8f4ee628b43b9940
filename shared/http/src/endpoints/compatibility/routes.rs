//! The routes that check a schema's compatibility with one or all versions of a subject (rest-api.md §4.4).

use super::parameters::VERBOSE;
use crate::endpoints::common::answers::show_verdict;
use crate::endpoints::common::schema_request::{SCHEMA_EXAMPLE, SCHEMA_REQUEST};
use crate::protocol::operation_id;
use crate::protocol::parameters::NORMALIZE;
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{Disabled, InvalidSchema, InvalidVersion, SchemaTooLarge, VersionNotFound};
use registrar_registry::{CheckOptions, CompatibilityResult, RegistryError};

const GROUP: &str = "Compatibility";

pub(crate) static ALL: Route = Route::post(
    "/compatibility/subjects/{subject}/versions",
    &all,
    RouteInfo {
        id: operation_id::CHECK_COMPATIBILITY,
        rule: AccessRule::Subject(Action::CheckCompatibility),
        group: GROUP,
        summary: "Check a schema as registration would",
        activity: "checking compatibility",
        success: Success::json("The verdict.", Named(api::CompatibilityCheckResponse::NAME)),
    },
)
.cacheable()
.details(
    "Against the live versions that the compatibility level of the subject asks for. With `verbose`, an invalid schema \
     is a verdict and not an error. With an unknown subject every schema is compatible.",
)
.query(&[&NORMALIZE, &VERBOSE])
.body(&SCHEMA_REQUEST, SCHEMA_EXAMPLE)
.errors(&[Disabled, InvalidSchema, SchemaTooLarge]);

async fn all(call: Call) -> HandlerResult {
    let request = call.schema("check.request")?;
    let verdict = call.registry().check_all(&call.subject(), request, options(&call)).await;
    respond(&call, verdict)
}

pub(crate) static ONE: Route = Route::post(
    "/compatibility/subjects/{subject}/versions/{version}",
    &one,
    RouteInfo {
        id: operation_id::CHECK_COMPATIBILITY_WITH_VERSION,
        rule: AccessRule::Subject(Action::CheckCompatibility),
        group: GROUP,
        summary: "Check a schema against one version",
        activity: "checking compatibility",
        success: Success::json("The verdict.", Named(api::CompatibilityCheckResponse::NAME)),
    },
)
.cacheable()
.details(
    "With `verbose`, an invalid schema is a verdict and not an error. Every schema is compatible with `latest` of an \
     unknown subject.",
)
.query(&[&NORMALIZE, &VERBOSE])
.body(&SCHEMA_REQUEST, SCHEMA_EXAMPLE)
.errors(&[Disabled, VersionNotFound, InvalidSchema, InvalidVersion, SchemaTooLarge]);

async fn one(call: Call) -> HandlerResult {
    let request = call.schema("check.request")?;
    let version = call.version()?;
    let verdict = Box::pin(call.registry().check_one(&call.subject(), version, request, options(&call))).await;
    respond(&call, verdict)
}

fn options(call: &Call) -> CheckOptions {
    CheckOptions { normalize: call.query.flag(&NORMALIZE) }
}

/// Builds the response to a compatibility check. With `verbose`, a schema is reported as incompatible if it is invalid,
/// refers to a disabled version, or is itself a disabled version. Without `verbose`, these are errors.
fn respond(call: &Call, verdict: Result<CompatibilityResult, RegistryError>) -> HandlerResult {
    let verbose = call.query.flag(&VERBOSE);
    let verdict = match verdict {
        Err(
            error @ (RegistryError::InvalidSchema(_)
            | RegistryError::TargetDisabled(..)
            | RegistryError::Disabled(registrar_registry::DisabledUse::Content(..))),
        ) if verbose => CompatibilityResult { is_compatible: false, messages: vec![error.to_string()], advice: None },
        other => other?,
    };
    json(&show_verdict(&verdict, verbose))
}
