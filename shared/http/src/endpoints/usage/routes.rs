//! The route `/x/usage`, which reports when the versions of a subject were last fetched.

use crate::Limits;
use crate::auth::DAY_MILLIS;
use crate::protocol::parameters::{LIMIT, OFFSET, Parameter, integer, text};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{InvalidVersion, NotFound, SubjectNotFound, VersionNotFound};
use registrar_model::{Subject, Version};
use registrar_registry::{RegistryError, UsedVersion};

const MAX_USERS: usize = 20;

static USED_SUBJECT: Parameter = text("subject", "The subject. It must be given.");
static USED_VERSION: Parameter = integer("version", 1, "Only this version; all if absent.");

pub(crate) static GET: Route = Route::get(
    "/x/usage",
    &get,
    RouteInfo {
        id: "getUsage",
        rule: AccessRule::EachFound(Action::ReadSubject),
        group: "Versions",
        summary: "Read when the versions of a subject were last fetched",
        activity: "reading usage",
        success: Success::json("The last fetches.", Named(api::SubjectUsage::NAME)),
    },
)
.details(
    "A page has up to 100 versions. Clients cache schemas, so a version without a recent fetch may still be in use.",
)
.query(&[&USED_SUBJECT, &USED_VERSION, &OFFSET, &LIMIT])
.example_query("subject=orders-value")
.errors(&[NotFound, SubjectNotFound, VersionNotFound, InvalidVersion])
.no_store();

async fn get(call: Call) -> HandlerResult {
    if !call.options().records_usage {
        return Err(RequestError::NoUsage);
    }
    let subject = asked_subject(&call)?;
    let version = |text: &str| {
        text.parse().ok().and_then(Version::new).ok_or_else(|| RegistryError::InvalidVersion(text.to_owned()))
    };
    let version = call.query.first(&USED_VERSION).map(version).transpose()?;
    let page = call.page(Limits { default: 100, max: 100 })?;
    let versions = call.registry().subject_usage(&subject, version, page.offset..page.end()).await?;
    let since = call.registry().store().fetches_since().await?.map(millis);
    json(&api::SubjectUsage {
        subject: subject.to_string().into(),
        since,
        versions: versions.iter().map(show).collect(),
        users_hidden: versions.iter().any(|used| used.hides_fetches).then_some(true),
    })
}

fn asked_subject(call: &Call) -> Result<Subject, RequestError> {
    let missing = || RequestError::BadRequest("Query parameter 'subject' is missing".to_owned());
    Ok(Subject::parse(call.query.first(&USED_SUBJECT).ok_or_else(missing)?))
}

pub(super) fn millis(day: u64) -> u64 {
    day.saturating_mul(DAY_MILLIS)
}

fn show(used: &UsedVersion) -> api::VersionUsage<'_> {
    let users = used.fetches.as_ref().map(|fetches| {
        let recent = fetches.iter().take(MAX_USERS);
        recent
            .map(|fetch| api::SchemaUser {
                principal: fetch.principal.as_str().into(),
                kind: fetch.kind.name().into(),
                last_day: millis(fetch.day),
                shared: used.is_shared && fetch.subject.is_none(),
            })
            .collect()
    });
    api::VersionUsage {
        version: used.row.version.get(),
        id: used.row.id.get(),
        state: used.row.state.undated().name().into(),
        deleted: !used.is_live,
        ts: used.row.written,
        last_day: used.last_day.map(millis),
        users,
    }
}
