//! The routes for the data encryption keys (DEKs) of field encryption (rest-api.md appendix B;
//! `docs/guides/field-encryption.md`).

use super::bodies::{DEK_REQUEST, DekBody, read_dek, show_dek};
use super::keks::{GROUP, WHOLE, invalid, kek_name};
use super::parameters::{ALGORITHM, DELETED_KEYS, REWRAP};
use crate::protocol::parameters::{CONTEXT, LIMIT, OFFSET, PERMANENT};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{Integer, List, Named, Text};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode;
use registrar_api::ErrorCode::{
    InvalidKekOrDek, InvalidVersion, KekOrDekExists, KekOrDekNotFound, KekOrDekNotSoftDeleted, KekSoftDeleted,
    KmsFailed, KmsForbidden, NotFound, TooManyDeks, UnsupportedMediaType,
};
use registrar_model::{DekAlgorithm, DekName, DekSubject, Version, VersionSpec};
use registrar_registry::{DekChange, DekVersions};

const CREATION_ERRORS: &[ErrorCode] =
    &[KekOrDekNotFound, KekOrDekExists, TooManyDeks, InvalidKekOrDek, KmsForbidden, KmsFailed];
const LATEST: &str = "As in Confluent, `latest` and `-1` change only a version that was created with the number -1.";

pub(crate) static SUBJECTS: Route = Route::get(
    "/dek-registry/v1/keks/{name}/deks",
    &subjects,
    RouteInfo {
        id: "listDekSubjects",
        rule: AccessRule::Registry(Action::ReadKek),
        group: GROUP,
        summary: "List the subjects of a KEK's DEKs",
        activity: "listing DEKs",
        success: Success::json("The readable subjects, sorted.", List(&Text)),
    },
)
.query(&[&DELETED_KEYS, &OFFSET, &LIMIT])
.errors(&[KekOrDekNotFound, InvalidKekOrDek]);

async fn subjects(call: Call) -> HandlerResult {
    let page = call.page(WHOLE)?;
    let deleted = call.query.flag(&DELETED_KEYS);
    let subjects = page.of(call.registry().dek_subjects(&kek_name(&call)?, deleted, page.end()).await?);
    json(&subjects.iter().map(DekSubject::as_str).collect::<Vec<_>>())
}

pub(crate) static CREATE_BY_BODY: Route = Route::post(
    "/dek-registry/v1/keks/{name}/deks",
    &create_by_body,
    RouteInfo {
        id: "createDekByBody",
        rule: AccessRule::EachFound(Action::CreateDek),
        group: GROUP,
        summary: "Create a DEK of the subject in the body",
        activity: "creating a DEK",
        success: Success::json("The version of the DEK.", Named(api::Dek::NAME)),
    },
)
.writes()
.details("Newer clients put the subject in the path instead. It follows no alias.")
.query(&[&CONTEXT])
.body(&DEK_REQUEST, r#"{"subject":"orders-value","encryptedKeyMaterial":"d3JhcHBlZA=="}"#)
.errors(CREATION_ERRORS)
.secret();

async fn create_by_body(call: Call) -> HandlerResult {
    let DekBody { mut subject, algorithm, request } = call.read("createDek.request", |body| read_dek(body, false))?;
    call.qualify(&mut subject)?;
    let name = dek_name(&call, subject.as_deref().unwrap_or_default(), algorithm)?;
    json(&show_dek(&call.registry().without_aliases().create_dek(&name, &request).await?))
}

pub(crate) static CREATE: Route = Route::post(
    "/dek-registry/v1/keks/{name}/deks/{subject}",
    &create,
    RouteInfo {
        id: "createDek",
        rule: AccessRule::Subject(Action::CreateDek),
        group: GROUP,
        summary: "Create a DEK",
        activity: "creating a DEK",
        success: Success::json("The version of the DEK.", Named(api::Dek::NAME)),
    },
)
.writes()
.details("A request that replaces a version, or has `deleted`, needs `manageDeks` as well.")
.query(&[&REWRAP])
.body(&DEK_REQUEST, r#"{"encryptedKeyMaterial":"d3JhcHBlZA=="}"#)
.errors(CREATION_ERRORS)
.secret();

async fn create(call: Call) -> HandlerResult {
    let body = call.read("createDek.request", |body| read_dek(body, call.query.flag(&REWRAP)))?;
    let name = dek_name(&call, call.param("subject"), body.algorithm)?;
    json(&show_dek(&call.registry().create_dek(&name, &body.request).await?))
}

pub(crate) static FIRST: Route = Route::get(
    "/dek-registry/v1/keks/{name}/deks/{subject}",
    &first,
    RouteInfo {
        id: "getDek",
        rule: AccessRule::Subject(Action::ReadDek),
        group: GROUP,
        summary: "Get version 1 of a DEK",
        activity: "reading a DEK",
        success: Success::json("The version of the DEK.", Named(api::Dek::NAME)),
    },
)
.query(&[&ALGORITHM, &DELETED_KEYS])
.errors(&[NotFound, KekOrDekNotFound, InvalidKekOrDek, KmsForbidden, KmsFailed])
.secret();

async fn first(call: Call) -> HandlerResult {
    answer_version(&call, &addressed(&call)?, VersionSpec::Number(Version::FIRST)).await
}

pub(crate) static VERSION: Route = Route::get(
    "/dek-registry/v1/keks/{name}/deks/{subject}/versions/{version}",
    &version,
    RouteInfo {
        id: "getDekVersion",
        rule: AccessRule::Subject(Action::ReadDek),
        group: GROUP,
        summary: "Get a version of a DEK",
        activity: "reading a DEK",
        success: Success::json("The version of the DEK.", Named(api::Dek::NAME)),
    },
)
.query(&[&ALGORITHM, &DELETED_KEYS])
.errors(&[NotFound, KekOrDekNotFound, InvalidVersion, InvalidKekOrDek, KmsForbidden, KmsFailed])
.secret();

async fn version(call: Call) -> HandlerResult {
    answer_version(&call, &addressed(&call)?, call.version()?).await
}

async fn answer_version(call: &Call, name: &DekName, version: VersionSpec) -> HandlerResult {
    json(&show_dek(&call.registry().dek(name, version, call.query.flag(&DELETED_KEYS)).await?))
}

pub(crate) static VERSIONS: Route = Route::get(
    "/dek-registry/v1/keks/{name}/deks/{subject}/versions",
    &versions,
    RouteInfo {
        id: "listDekVersions",
        rule: AccessRule::Subject(Action::ReadDek),
        group: GROUP,
        summary: "List the versions of a DEK",
        activity: "listing the versions of a DEK",
        success: Success::json("The versions, ascending; none for an unknown subject.", List(&Integer(1))),
    },
)
.query(&[&ALGORITHM, &DELETED_KEYS, &OFFSET, &LIMIT])
.errors(&[KekOrDekNotFound, InvalidKekOrDek]);

async fn versions(call: Call) -> HandlerResult {
    let page = call.page(WHOLE)?;
    let name = addressed(&call)?;
    json(&page.of(call.registry().dek_versions(&name, call.query.flag(&DELETED_KEYS)).await?))
}

pub(crate) static DELETE: Route = Route::delete(
    "/dek-registry/v1/keks/{name}/deks/{subject}",
    &delete,
    RouteInfo {
        id: "deleteDek",
        rule: AccessRule::Subject(Action::ManageDeks),
        group: GROUP,
        summary: "Delete all versions of a DEK",
        activity: "deleting a DEK",
        success: Success::nothing("The versions are deleted."),
    },
)
.query(&[&ALGORITHM, &PERMANENT])
.errors(&[NotFound, KekOrDekNotFound, KekOrDekNotSoftDeleted, InvalidKekOrDek]);

async fn delete(call: Call) -> HandlerResult {
    answer_change(&call, &addressed(&call)?, DekVersions::All, deletion(&call)).await
}

pub(crate) static DELETE_VERSION: Route = Route::delete(
    "/dek-registry/v1/keks/{name}/deks/{subject}/versions/{version}",
    &delete_version,
    RouteInfo {
        id: "deleteDekVersion",
        rule: AccessRule::Subject(Action::ManageDeks),
        group: GROUP,
        summary: "Delete a version of a DEK",
        activity: "deleting a DEK",
        success: Success::nothing("The version is deleted."),
    },
)
.details(LATEST)
.query(&[&ALGORITHM, &PERMANENT])
.errors(&[NotFound, KekOrDekNotFound, KekOrDekNotSoftDeleted, InvalidVersion, InvalidKekOrDek]);

async fn delete_version(call: Call) -> HandlerResult {
    answer_change(&call, &addressed(&call)?, DekVersions::One(call.version()?), deletion(&call)).await
}

pub(crate) static UNDELETE: Route = Route::post(
    "/dek-registry/v1/keks/{name}/deks/{subject}/undelete",
    &undelete,
    RouteInfo {
        id: "undeleteDek",
        rule: AccessRule::Subject(Action::ManageDeks),
        group: GROUP,
        summary: "Undelete all versions of a DEK",
        activity: "undeleting a DEK",
        success: Success::nothing("The versions are live."),
    },
)
.writes()
.query(&[&ALGORITHM])
.errors(&[NotFound, KekOrDekNotFound, KekSoftDeleted, InvalidKekOrDek, UnsupportedMediaType]);

async fn undelete(call: Call) -> HandlerResult {
    answer_change(&call, &addressed(&call)?, DekVersions::All, DekChange::Undelete).await
}

pub(crate) static UNDELETE_VERSION: Route = Route::post(
    "/dek-registry/v1/keks/{name}/deks/{subject}/versions/{version}/undelete",
    &undelete_version,
    RouteInfo {
        id: "undeleteDekVersion",
        rule: AccessRule::Subject(Action::ManageDeks),
        group: GROUP,
        summary: "Undelete a version of a DEK",
        activity: "undeleting a DEK",
        success: Success::nothing("The version is live."),
    },
)
.writes()
.details(LATEST)
.query(&[&ALGORITHM])
.errors(&[NotFound, KekOrDekNotFound, KekSoftDeleted, InvalidVersion, InvalidKekOrDek, UnsupportedMediaType]);

async fn undelete_version(call: Call) -> HandlerResult {
    answer_change(&call, &addressed(&call)?, DekVersions::One(call.version()?), DekChange::Undelete).await
}

async fn answer_change(call: &Call, name: &DekName, versions: DekVersions, change: DekChange) -> HandlerResult {
    call.registry().change_dek(name, versions, change).await?;
    Ok(HandlerOutput::with(""))
}

fn deletion(call: &Call) -> DekChange {
    if call.query.flag(&PERMANENT) { DekChange::PermanentDelete } else { DekChange::SoftDelete }
}

/// Returns the name of the data encryption key (DEK) that the request's path and query refer to. An unknown algorithm
/// is a plain 404 (rest-api.md §1.6).
fn addressed(call: &Call) -> Result<DekName, RequestError> {
    let algorithm = call.query.first(&ALGORITHM).filter(|text| !text.is_empty()).map(str::parse).transpose();
    dek_name(call, call.param("subject"), algorithm.map_err(|_| RequestError::NotFound)?.unwrap_or_default())
}

fn dek_name(call: &Call, subject: &str, algorithm: DekAlgorithm) -> Result<DekName, RequestError> {
    let kek = kek_name(call)?;
    Ok(DekName { kek, subject: DekSubject::parse(subject).ok_or_else(|| invalid("subject"))?, algorithm })
}
