//! The `/config` routes, which read, set and delete the configuration of the registry, a context or a subject
//! (rest-api.md §4.5).

use super::bodies::read;
use crate::endpoints::common::pending_response::{SentTexts, limit_response_size};
use crate::protocol::conditions::{IF_MODE, IF_TAG};
use crate::protocol::parameters::{ALLOW_PLAIN, DEFAULT_TO_GLOBAL, STORED};
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{
    ConfigNotSet, Denied, Incompatible, InvalidLevel, InvalidRuleSet, InvalidSubject, SchemaTooLarge, SubjectNotFound,
};
use registrar_model::Update;
use registrar_registry::{RegistryError, SettingStamp};

const GROUP: &str = "Configuration";
const EXAMPLE: &str = r#"{"compatibility":"FULL"}"#;

pub(crate) static GET_TOP: Route = Route::get(
    "/config",
    &get,
    RouteInfo {
        id: "getTopLevelConfig",
        rule: AccessRule::Scope(Action::ReadConfig),
        group: GROUP,
        summary: "Read the top-level configuration",
        activity: "reading the configuration",
        success: Success::json("The configuration.", Named(api::Config::NAME)),
    },
)
.details("Members that are not set have the server's defaults.")
.query(&[&DEFAULT_TO_GLOBAL, &STORED])
.errors(&[ConfigNotSet]);

pub(crate) static GET: Route = Route::get(
    "/config/{subject}",
    &get,
    RouteInfo {
        id: "getConfig",
        rule: AccessRule::Scope(Action::ReadConfig),
        group: GROUP,
        summary: "Read the configuration of a subject or context",
        activity: "reading the configuration",
        success: Success::json("The configuration.", Named(api::Config::NAME)),
    },
)
.query(&[&DEFAULT_TO_GLOBAL, &STORED])
.errors(&[ConfigNotSet]);

async fn get(call: Call) -> HandlerResult {
    let (config, stamp) = if call.query.flag(&STORED) {
        let (config, _) = call.registry().stored_settings(call.scope().as_ref()).await?;
        let stamp = SettingStamp::of_config(config.as_ref());
        (config.ok_or_else(|| RegistryError::ConfigNotSet(call.subject()))?, stamp)
    } else {
        call.registry().stamped_config(call.scope().as_ref(), call.query.flag(&DEFAULT_TO_GLOBAL)).await?
    };
    Ok(json(&api::Config::from(&config))?.stamped(stamp))
}

pub(crate) static PUT_TOP: Route = Route::put(
    "/config",
    &put,
    RouteInfo {
        id: "updateTopLevelConfig",
        rule: AccessRule::Scope(Action::UpdateConfig),
        group: GROUP,
        summary: "Change the top-level configuration",
        activity: "updating the configuration",
        success: Success::json("All members that are set after the change.", Named(api::ConfigUpdateRequest::NAME)),
    },
)
.conditional()
.named_body(api::ConfigUpdateRequest::NAME, EXAMPLE)
.errors(&[Incompatible, InvalidLevel, Denied, SchemaTooLarge, InvalidRuleSet])
.query(&[&ALLOW_PLAIN, &IF_TAG]);

pub(crate) static PUT: Route = Route::put(
    "/config/{subject}",
    &put,
    RouteInfo {
        id: "updateConfig",
        rule: AccessRule::Scope(Action::UpdateConfig),
        group: GROUP,
        summary: "Change the configuration of a subject or context",
        activity: "updating the configuration",
        success: Success::json("All members that are set after the change.", Named(api::ConfigUpdateRequest::NAME)),
    },
)
.conditional()
.details("The subject need not exist. It inherits each option that it does not set.")
.query(&[&ALLOW_PLAIN, &IF_MODE, &IF_TAG])
.named_body(api::ConfigUpdateRequest::NAME, EXAMPLE)
.errors(&[Incompatible, InvalidLevel, Denied, InvalidSubject, SchemaTooLarge, InvalidRuleSet]);

async fn put(mut call: Call) -> HandlerResult {
    let update = call.read("updateConfig.request", read)?;
    let sent = SentTexts::of(&update);
    let warning = if let Update::Set(policy) = update.policy { policy.warning() } else { None };
    if let Some(room) = call.room {
        call.registry = limit_response_size(room, call.registry, Some(sent.clone()));
    }
    let registry = call.registry().allowing_plain_text(call.query.flag(&ALLOW_PLAIN));
    let config = registry.set_config(call.scope().as_ref(), update).await?;
    if let Some(warning) = &warning {
        tracing::warn!("a configuration has got a policy that is not implemented: {warning}");
    }
    let warning = warning.map(|warning| format!("299 - \"{warning}\"").into());
    Ok(HandlerOutput { warning, ..json(&api::ConfigUpdateRequest::from(&sent.repeated_in(config)))? })
}

pub(crate) static DELETE_TOP: Route = Route::delete(
    "/config",
    &delete,
    RouteInfo {
        id: "deleteTopLevelConfig",
        rule: AccessRule::Scope(Action::UpdateConfig),
        group: GROUP,
        summary: "Reset the top-level configuration",
        activity: "deleting the configuration",
        success: Success::json("The configuration before the delete.", Named(api::Config::NAME)),
    },
)
.conditional()
.errors(&[Incompatible, Denied])
.query(&[&ALLOW_PLAIN, &IF_TAG]);

pub(crate) static DELETE: Route = Route::delete(
    "/config/{subject}",
    &delete,
    RouteInfo {
        id: "deleteConfig",
        rule: AccessRule::Scope(Action::UpdateConfig),
        group: GROUP,
        summary: "Delete the configuration of a subject or context",
        activity: "deleting the configuration",
        success: Success::json("The configuration before the delete.", Named(api::Config::NAME)),
    },
)
.conditional()
.query(&[&ALLOW_PLAIN, &IF_MODE, &IF_TAG])
.errors(&[SubjectNotFound, Incompatible, Denied]);

async fn delete(call: Call) -> HandlerResult {
    let registry = call.registry().allowing_plain_text(call.query.flag(&ALLOW_PLAIN));
    json(&api::Config::from(&registry.delete_config(call.scope().as_ref()).await?))
}
