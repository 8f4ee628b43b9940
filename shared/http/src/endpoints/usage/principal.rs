//! The route `/x/fetches`, which reports the schemas that one principal has fetched.

use super::routes::millis;
use crate::protocol::parameters::{Parameter, text};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::{Action, AuthMethod, Principal};
use registrar_api as api;
use registrar_api::ErrorCode::NotFound;
use registrar_model::{Version, VersionState};
use registrar_registry::{SchemaUse, UsingVersion};

static PRINCIPAL: Parameter =
    text("principal", "The principal, such as `key:checkout`, or `anonymous`. It must be given.");

pub(crate) static GET: Route = Route::get(
    "/x/fetches",
    &get,
    RouteInfo {
        id: "getPrincipalUsage",
        rule: AccessRule::EachFound(Action::ReadAudit),
        group: "Versions",
        summary: "Read which schemas a principal has fetched",
        activity: "reading usage",
        success: Success::json("The last fetches.", Named(api::PrincipalUsage::NAME)),
    },
)
.details("Every principal may ask about itself. Another's fetch needs `readAudit` on each subject that it can mean.")
.query(&[&PRINCIPAL])
.example_query("principal=anonymous")
.errors(&[NotFound])
.no_store();

async fn get(call: Call) -> HandlerResult {
    if !call.options().records_usage {
        return Err(RequestError::NoUsage);
    }
    let principal = call.query.first(&PRINCIPAL).unwrap_or_default();
    if principal != AuthMethod::Anonymous.name() && Principal::parse(principal).is_none() {
        return Err(RequestError::BadRequest(
            "Query parameter 'principal' is not a name such as key:checkout".to_owned(),
        ));
    }

    let usage = call.registry().principal_usage(principal).await?;
    json(&api::PrincipalUsage {
        principal: principal.to_owned(),
        since: call.registry().store().fetches_since().await?.map(millis),
        uses: usage.uses.iter().map(show_use).collect(),
        partial: usage.is_cut,
    })
}

fn show_use(used: &SchemaUse) -> api::SchemaUse {
    let named = if used.is_named { used.versions.first() } else { None };
    api::SchemaUse {
        subject: named.map(|version| version.subject.to_string()),
        kind: used.kind.name().to_owned(),
        last_day: millis(used.day),
        subject_count: used.subject_count,
        versions: used.versions.iter().map(show_version).collect(),
    }
}

fn show_version(using: &UsingVersion) -> api::UsingVersion {
    api::UsingVersion {
        subject: using.subject.to_string(),
        version: using.version.get(),
        id: using.id.get(),
        state: using.state.map_or(api::SubjectDetails::DELETED, VersionState::name).to_owned(),
        latest_version: using.latest.map(Version::get),
    }
}
