//! The routes that read and set a version's state (enabled, deprecated or disabled), undelete a version, and summarize
//! a subject. They are not in Confluent's API (`docs/guides/versions.md`).

use super::bodies::{NOTE_REQUEST, STATE_REQUEST, read, read_note, show_state, show_summary};
use crate::protocol::conditions::{IF_ID, IF_MODE};
use crate::protocol::dry_run::NO_DRY_RUN;
use crate::protocol::parameters::{ALLOW_PLAIN, DELETED, FORCE_REGISTER, Parameter, flag, text};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{Named, Object};
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode;
use registrar_api::ErrorCode::{
    Disabled, Incompatible, InvalidSchema, InvalidState, InvalidVersion, LegacyIncompatible, SchemaTooLarge,
    SubjectNotFound, VersionNotFound,
};
use registrar_model::{Update, Version, VersionSpec, VersionState};
use registrar_registry::{AssumedLive, StatedVersion};

const GROUP: &str = "Versions";
const ERRORS: &[ErrorCode] = &[SubjectNotFound, VersionNotFound, InvalidVersion];
const CHANGE_ERRORS: &[ErrorCode] = &[SubjectNotFound, VersionNotFound, InvalidVersion, Incompatible];
const STATED: Success = Success::json("The version with its state.", Named(api::VersionState::NAME));

const fn change(id: &'static str, summary: &'static str) -> RouteInfo {
    let rule = AccessRule::Subject(Action::ChangeVersionState);
    let activity = "changing the state of a version";
    RouteInfo { id, rule, group: GROUP, summary, activity, success: STATED }
}

fn respond(stated: &StatedVersion) -> HandlerResult {
    Ok(json(&show_state(stated))?.about(stated.version, stated.state))
}

async fn set(call: &Call, state: VersionState, note: &Update<String>) -> HandlerResult {
    let registry = call.registry().allowing_plain_text(call.query.flag(&ALLOW_PLAIN));
    respond(&registry.set_version_state(&call.subject(), call.version()?, state, note).await?)
}

/// Reads the note of a request that needs no body.
fn optional_note(call: &Call) -> Result<Update<String>, RequestError> {
    match call.read("note.request", |body| read_note(body, &NOTE_REQUEST)) {
        Err(RequestError::MissingBody(_)) => Ok(Update::Keep),
        read => read,
    }
}

pub(crate) static GET: Route = Route::get(
    "/subjects/{subject}/versions/{version}/state",
    &get,
    RouteInfo {
        id: "getVersionState",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "Read the state of a version",
        activity: "reading the state of a version",
        success: STATED,
    },
)
.details("Only in registrar.")
.query(&[&DELETED])
.errors(ERRORS)
.with_state_headers();

async fn get(call: Call) -> HandlerResult {
    respond(&call.registry().version_state(&call.subject(), call.version()?, call.query.flag(&DELETED)).await?)
}

pub(crate) static PUT: Route = Route::put(
    "/subjects/{subject}/versions/{version}/state",
    &put,
    change("setVersionState", "Change the state of a version"),
)
.details("A live version can go from each state to each other one. Only in registrar.")
.body(&STATE_REQUEST, r#"{"state":"DEPRECATED"}"#)
.errors(&[SubjectNotFound, VersionNotFound, InvalidVersion, InvalidState, Incompatible])
.with_state_headers()
.query(&[&ALLOW_PLAIN, &IF_ID, &IF_MODE]);

async fn put(call: Call) -> HandlerResult {
    let (state, note) = call.read("setVersionState.request", read)?;
    set(&call, state, &note).await
}

pub(crate) static DEPRECATE: Route = Route::post(
    "/subjects/{subject}/versions/{version}/deprecate",
    &deprecate,
    change("deprecateVersion", "Deprecate a version"),
)
.details("The version works as before, and responses about it have `Deprecation` and `Warning`. Only in registrar.")
.writes()
.query(&[&ALLOW_PLAIN])
.optional_body(Object(&NOTE_REQUEST), r#"{"note":"Use version 3"}"#)
.errors(CHANGE_ERRORS)
.with_state_headers();

async fn deprecate(call: Call) -> HandlerResult {
    set(&call, VersionState::Deprecated, &optional_note(&call)?).await
}

pub(crate) static DISABLE: Route = Route::post(
    "/subjects/{subject}/versions/{version}/disable",
    &disable,
    change("disableVersion", "Disable a version"),
)
.details(
    "The version is refused by number and by content, is skipped by `latest`, and gets no new referrers. It stays \
     readable by id and guid. Only in registrar.",
)
.writes()
.query(&[&ALLOW_PLAIN])
.optional_body(Object(&NOTE_REQUEST), r#"{"note":"Use version 3"}"#)
.errors(CHANGE_ERRORS)
.with_state_headers();

async fn disable(call: Call) -> HandlerResult {
    set(&call, VersionState::Disabled, &optional_note(&call)?).await
}

pub(crate) static ENABLE: Route =
    Route::post("/subjects/{subject}/versions/{version}/enable", &enable, change("enableVersion", "Enable a version"))
        .details("Only in registrar.")
        .writes()
        .query(&[&ALLOW_PLAIN])
        .errors(CHANGE_ERRORS)
        .with_state_headers();

async fn enable(call: Call) -> HandlerResult {
    set(&call, VersionState::Enabled, &Update::Clear).await
}

static TRIAL_AFTER: Parameter = text(
    "trialAfter",
    "Only check the undelete, as if these versions had been undeleted before, such as `2-5,7` or `none`. Nothing is written.",
);

pub(crate) static UNDELETE: Route = Route::post(
    "/subjects/{subject}/versions/{version}/undelete",
    &undelete,
    RouteInfo {
        id: "undeleteVersion",
        rule: AccessRule::Subject(Action::UndeleteVersion),
        group: GROUP,
        summary: "Make a soft-deleted version live again",
        activity: "undeleting a version",
        success: STATED,
    },
)
.details(
    "The version needs its number. It keeps its id and state, and must be compatible with the live versions, except \
     those that were deleted together with it and its subject. Only in registrar.",
)
.writes()
.query(&[&FORCE_REGISTER, &ALLOW_PLAIN, &NO_DRY_RUN, &IF_ID, &IF_MODE, &TRIAL_AFTER])
.errors(&[
    registrar_api::ErrorCode::ContentRuleBroken,
    Disabled,
    SubjectNotFound,
    VersionNotFound,
    LegacyIncompatible,
    Incompatible,
    InvalidSchema,
    InvalidVersion,
    SchemaTooLarge,
])
.with_state_headers();

async fn undelete(call: Call) -> HandlerResult {
    let VersionSpec::Number(version) = call.version()? else {
        return Err(RequestError::BadRequest(
            "The latest version is never deleted; name a version by its number".to_owned(),
        ));
    };
    let (subject, force) = (call.subject(), call.query.flag(&FORCE_REGISTER));
    let registry = call.registry().allowing_plain_text(call.query.flag(&ALLOW_PLAIN));
    let Some(earlier) = call.query.first(&TRIAL_AFTER) else {
        return respond(&registry.undelete_version(&subject, version, force).await?);
    };

    let invalid = || RequestError::BadRequest("Query parameter 'trialAfter' is not a list such as 2-5,7".to_owned());
    let assumed = parse_assumed(earlier).ok_or_else(invalid)?;
    respond(&registry.check_undelete_after(&subject, version, force, &assumed).await?)
}

fn parse_assumed(text: &str) -> Option<AssumedLive> {
    let range = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        Some(first.parse().ok()?..=last.parse().ok()?)
    };
    text.split(',').filter(|part| *part != "none").map(range).collect::<Option<_>>().map(AssumedLive)
}

static DELETED_WITH_SUBJECT: Parameter = flag(
    "deletedWithSubject",
    "Whether `deletedVersions` has only the versions that the last delete of the whole subject has taken.",
);

pub(crate) static SUMMARY: Route = Route::get(
    "/subjects/{subject}",
    &summary,
    RouteInfo {
        id: "getSubject",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: "Subjects",
        summary: "Summarize a subject",
        activity: "reading a subject",
        success: Success::json("The summary.", Named(api::SubjectSummary::NAME)),
    },
)
.details("Only in registrar.")
.query(&[&DELETED, &DELETED_WITH_SUBJECT])
.errors(&[SubjectNotFound]);

async fn summary(call: Call) -> HandlerResult {
    let mut summary = call.registry().subject_summary(&call.subject(), call.query.flag(&DELETED)).await?;
    if !call.query.flag(&DELETED_WITH_SUBJECT) {
        return json(&show_summary(&summary));
    }

    summary.deleted.clone_from(&summary.deleted_with_subject);
    let last_latest_version = match summary.latest {
        Some(_) => None,
        None => call.registry().last_latest_version(&summary.subject).await?.map(Version::get),
    };
    json(&api::SubjectSummary { deleted_with_subject: Some(true), last_latest_version, ..show_summary(&summary) })
}
