//! The `/mode` routes, which read, set and delete the mode of the registry, a context or a subject (rest-api.md §4.6).

use super::bodies::read;
use super::parameters::{FORCE_MODE, RECURSIVE};
use crate::endpoints::common::timeout::UPDATE_MODE;
use crate::protocol::conditions::{IF_ID, IF_MODE};
use crate::protocol::parameters::{DEFAULT_TO_GLOBAL, STORED};
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{Denied, InvalidMode, InvalidSubject, ModeNotSet, Referenced, SubjectNotFound};
use registrar_registry::{RegistryError, SettingStamp};

const GROUP: &str = "Modes";
const EXAMPLE: &str = r#"{"mode":"READWRITE"}"#;
const TO_IMPORT: &str =
    "IMPORT can be set only if there is no live version; soft-deleted versions are then deleted permanently.";

pub(crate) static GET_TOP: Route = Route::get(
    "/mode",
    &get,
    RouteInfo {
        id: "getTopLevelMode",
        rule: AccessRule::Scope(Action::ReadMode),
        group: GROUP,
        summary: "Read the top-level mode",
        activity: "reading the mode",
        success: Success::json("The mode.", Named(api::Mode::NAME)),
    },
)
.details("READWRITE if no mode is set.")
.query(&[&DEFAULT_TO_GLOBAL, &STORED])
.errors(&[ModeNotSet]);

pub(crate) static GET: Route = Route::get(
    "/mode/{subject}",
    &get,
    RouteInfo {
        id: "getMode",
        rule: AccessRule::Scope(Action::ReadMode),
        group: GROUP,
        summary: "Read the mode of a subject or context",
        activity: "reading the mode",
        success: Success::json("The mode.", Named(api::Mode::NAME)),
    },
)
.query(&[&DEFAULT_TO_GLOBAL, &STORED])
.errors(&[ModeNotSet]);

async fn get(call: Call) -> HandlerResult {
    let (mode, stamp) = if call.query.flag(&STORED) {
        let (_, mode) = call.registry().stored_settings(call.scope().as_ref()).await?;
        (mode.ok_or_else(|| RegistryError::ModeNotSet(call.subject()))?, SettingStamp::of_mode(mode))
    } else {
        call.registry().stamped_mode(call.scope().as_ref(), call.query.flag(&DEFAULT_TO_GLOBAL)).await?
    };
    Ok(json(&api::Mode::from(Some(mode)))?.stamped(stamp))
}

pub(crate) static PUT_TOP: Route = Route::put(
    "/mode",
    &put,
    RouteInfo {
        id: "updateTopLevelMode",
        rule: AccessRule::Scope(Action::UpdateMode),
        group: GROUP,
        summary: "Set the top-level mode",
        activity: "updating the mode",
        success: Success::json("The request.", Named(api::ModeUpdateRequest::NAME)),
    },
)
.conditional()
.details(TO_IMPORT)
.timeout(UPDATE_MODE)
.query(&[&FORCE_MODE])
.named_body(api::ModeUpdateRequest::NAME, EXAMPLE)
.errors(&[InvalidMode, Denied, Referenced]);

pub(crate) static PUT: Route = Route::put(
    "/mode/{subject}",
    &put,
    RouteInfo {
        id: "updateMode",
        rule: AccessRule::Scope(Action::UpdateMode),
        group: GROUP,
        summary: "Set the mode of a subject or context",
        activity: "updating the mode",
        success: Success::json("The request.", Named(api::ModeUpdateRequest::NAME)),
    },
)
.conditional()
.details(TO_IMPORT)
.timeout(UPDATE_MODE)
.query(&[&FORCE_MODE, &IF_ID, &IF_MODE])
.named_body(api::ModeUpdateRequest::NAME, EXAMPLE)
.errors(&[InvalidMode, Denied, Referenced, InvalidSubject]);

async fn put(call: Call) -> HandlerResult {
    let update = call.read("updateMode.request", read)?;
    call.room.map_or(Ok(()), |room| room.take(&api::ModeUpdateRequest::from(&update)))?;
    let force = call.query.flag(&FORCE_MODE);
    Box::pin(call.registry().set_mode(call.scope().as_ref(), update.clone(), force)).await?;
    json(&api::ModeUpdateRequest::from(&update))
}

pub(crate) static DELETE_TOP: Route = Route::delete(
    "/mode",
    &delete,
    RouteInfo {
        id: "deleteTopLevelMode",
        rule: AccessRule::Scope(Action::UpdateMode),
        group: GROUP,
        summary: "Reset the top-level mode",
        activity: "deleting the mode",
        success: Success::json("The mode before the delete.", Named(api::Mode::NAME)),
    },
)
.conditional()
.query(&[&RECURSIVE])
.errors(&[Denied]);

pub(crate) static DELETE: Route = Route::delete(
    "/mode/{subject}",
    &delete,
    RouteInfo {
        id: "deleteMode",
        rule: AccessRule::Scope(Action::UpdateMode),
        group: GROUP,
        summary: "Delete the mode of a subject or context",
        activity: "deleting the mode",
        success: Success::json("The mode before the delete.", Named(api::Mode::NAME)),
    },
)
.conditional()
.query(&[&RECURSIVE])
.errors(&[SubjectNotFound, Denied]);

async fn delete(call: Call) -> HandlerResult {
    let mode = call.registry().delete_mode(call.scope().as_ref(), call.query.flag(&RECURSIVE)).await?;
    json(&api::Mode::from(mode))
}
