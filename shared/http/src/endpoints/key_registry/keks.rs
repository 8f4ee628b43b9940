//! The routes for the key encryption keys (KEKs) of field encryption (rest-api.md appendix B;
//! `docs/guides/field-encryption.md`).

use super::bodies::{KEK_REQUEST, KEK_UPDATE, read_kek, read_kek_update, show_kek};
use super::parameters::{DEK_SUBJECT_PREFIXES, DELETED_KEYS, TEST_SHARING};
use crate::Limits;
use crate::protocol::parameters::{LIMIT, OFFSET, PERMANENT};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named, Text};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{
    InvalidKekOrDek, KekOrDekExists, KekOrDekNotFound, KekOrDekNotSoftDeleted, KekReferenced, KmsFailed, KmsForbidden,
    UnsupportedMediaType,
};
use registrar_model::KekName;
use registrar_registry::{KeyRegistryError, RegistryError};

pub(crate) const GROUP: &str = "Key registry";
/// The page limits for lists of KEKs and DEKs, which in effect have no default and no maximum page size.
pub(crate) const WHOLE: Limits = Limits { default: i32::MAX.unsigned_abs(), max: i32::MAX.unsigned_abs() };

pub(crate) static LIST: Route = Route::get(
    "/dek-registry/v1/keks",
    &list,
    RouteInfo {
        id: "listKeks",
        rule: AccessRule::Registry(Action::ReadKek),
        group: GROUP,
        summary: "List KEKs",
        activity: "listing KEKs",
        success: Success::json("The names, sorted.", List(&Text)),
    },
)
.query(&[&DEK_SUBJECT_PREFIXES, &DELETED_KEYS, &OFFSET, &LIMIT]);

async fn list(call: Call) -> HandlerResult {
    let page = call.page(WHOLE)?;
    let deleted = call.query.flag(&DELETED_KEYS);
    let prefixes: Vec<&str> = call.query.all(&DEK_SUBJECT_PREFIXES).collect();
    let names = page.of(call.registry().kek_names(&prefixes, deleted, page.end()).await?);
    json(&names.iter().map(KekName::as_str).collect::<Vec<_>>())
}

pub(crate) static CREATE: Route = Route::post(
    "/dek-registry/v1/keks",
    &create,
    RouteInfo {
        id: "createKek",
        rule: AccessRule::Registry(Action::ManageKeks),
        group: GROUP,
        summary: "Create a KEK",
        activity: "creating a KEK",
        success: Success::json("The KEK.", Named(api::Kek::NAME)),
    },
)
.writes()
.details("An existing KEK is replaced only by one that differs in nothing but `deleted`.")
.query(&[&TEST_SHARING])
.body(&KEK_REQUEST, r#"{"name":"orders","kmsType":"local-kms","kmsKeyId":"orders"}"#)
.errors(&[KekOrDekExists, InvalidKekOrDek, KmsForbidden, KmsFailed]);

async fn create(call: Call) -> HandlerResult {
    let request = call.read("createKek.request", read_kek)?;
    json(&show_kek(&call.registry().create_kek(request, call.query.flag(&TEST_SHARING)).await?))
}

pub(crate) static GET: Route = Route::get(
    "/dek-registry/v1/keks/{name}",
    &get,
    RouteInfo {
        id: "getKek",
        rule: AccessRule::Registry(Action::ReadKek),
        group: GROUP,
        summary: "Get a KEK",
        activity: "reading a KEK",
        success: Success::json("The KEK.", Named(api::Kek::NAME)),
    },
)
.query(&[&DELETED_KEYS])
.errors(&[KekOrDekNotFound, InvalidKekOrDek]);

async fn get(call: Call) -> HandlerResult {
    json(&show_kek(&call.registry().kek(&kek_name(&call)?, call.query.flag(&DELETED_KEYS)).await?))
}

pub(crate) static PUT: Route = Route::put(
    "/dek-registry/v1/keks/{name}",
    &put,
    RouteInfo {
        id: "updateKek",
        rule: AccessRule::Registry(Action::ManageKeks),
        group: GROUP,
        summary: "Change a KEK",
        activity: "changing a KEK",
        success: Success::json("The KEK.", Named(api::Kek::NAME)),
    },
)
.query(&[&TEST_SHARING])
.body(&KEK_UPDATE, r#"{"doc":"For the personal data of orders"}"#)
.errors(&[KekOrDekNotFound, InvalidKekOrDek, KmsForbidden, KmsFailed]);

async fn put(call: Call) -> HandlerResult {
    let update = call.read("putKek.request", read_kek_update)?;
    let name = kek_name(&call)?;
    let tests_sharing = call.query.flag(&TEST_SHARING);
    json(&show_kek(&call.registry().update_kek(&name, &update, tests_sharing).await?))
}

pub(crate) static DELETE: Route = Route::delete(
    "/dek-registry/v1/keks/{name}",
    &delete,
    RouteInfo {
        id: "deleteKek",
        rule: AccessRule::Registry(Action::ManageKeks),
        group: GROUP,
        summary: "Delete a KEK",
        activity: "deleting a KEK",
        success: Success::nothing("The KEK is deleted."),
    },
)
.details("A soft delete needs a KEK without live DEKs, a permanent delete one without any.")
.query(&[&PERMANENT])
.errors(&[KekOrDekNotFound, KekOrDekNotSoftDeleted, InvalidKekOrDek, KekReferenced]);

async fn delete(call: Call) -> HandlerResult {
    call.registry().delete_kek(&kek_name(&call)?, call.query.flag(&PERMANENT)).await?;
    Ok(HandlerOutput::with(""))
}

pub(crate) static UNDELETE: Route = Route::post(
    "/dek-registry/v1/keks/{name}/undelete",
    &undelete,
    RouteInfo {
        id: "undeleteKek",
        rule: AccessRule::Registry(Action::ManageKeks),
        group: GROUP,
        summary: "Undelete a KEK",
        activity: "undeleting a KEK",
        success: Success::nothing("The KEK is live."),
    },
)
.writes()
.errors(&[KekOrDekNotFound, InvalidKekOrDek, UnsupportedMediaType]);

async fn undelete(call: Call) -> HandlerResult {
    call.registry().undelete_kek(&kek_name(&call)?).await?;
    Ok(HandlerOutput::with(""))
}

/// The route that tests whether a shared KEK's KMS key can wrap and unwrap a key. It stores nothing, but counts as a
/// write, because the Lambda function that serves reads may not encrypt with a KMS key.
pub(crate) static TEST: Route = Route::post(
    "/dek-registry/v1/keks/{name}/test",
    &test,
    RouteInfo {
        id: "testKek",
        rule: AccessRule::Registry(Action::ManageKeks),
        group: GROUP,
        summary: "Test a shared KEK",
        activity: "testing a KEK",
        success: Success::json("The KEK: its KMS key has wrapped and unwrapped a new key.", Named(api::Kek::NAME)),
    },
)
.writes()
.errors(&[KekOrDekNotFound, InvalidKekOrDek, KmsForbidden, KmsFailed, UnsupportedMediaType]);

async fn test(call: Call) -> HandlerResult {
    json(&show_kek(&call.registry().test_kek(&kek_name(&call)?).await?))
}

pub(crate) fn kek_name(call: &Call) -> Result<KekName, RequestError> {
    KekName::parse(call.param("name")).ok_or_else(|| invalid("name"))
}

pub(crate) fn invalid(member: &'static str) -> RequestError {
    RegistryError::from(KeyRegistryError::Invalid(member)).into()
}
