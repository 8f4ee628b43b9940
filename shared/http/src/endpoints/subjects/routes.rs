//! The routes that list and delete subjects, and look up a version by its schema or metadata (rest-api.md §4.1).

use super::parameters::{DELETED_ONLY, VALUE};
use crate::Limits;
use crate::endpoints::common::answers::show_version;
use crate::endpoints::common::schema_request::{SCHEMA_EXAMPLE, SCHEMA_REQUEST};
use crate::endpoints::common::timeout::DELETE_SUBJECT;
use crate::protocol::operation_id;
use crate::protocol::parameters::{CURSOR, DELETED, FORMAT, KEY, LIMIT, NORMALIZE, OFFSET, PERMANENT, SUBJECT_PREFIX};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{Integer, List, Named, Text};
use crate::service::call::{Call, HandlerResult, json, json_page};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{
    Denied, Disabled, InvalidSchema, Referenced, SchemaNotFound, SchemaTooLarge, SubjectAssociated, SubjectNotFound,
    SubjectNotSoftDeleted, SubjectSoftDeleted,
};
use registrar_model::{Subject, SubjectPrefix, Version};
use registrar_registry::{ClientRules, LookupOptions, Paged, SubjectFilter, VersionOptions};

const GROUP: &str = "Subjects";

pub(crate) static LIST: Route = Route::get(
    "/subjects",
    &list,
    RouteInfo {
        id: "listSubjects",
        rule: AccessRule::EachFound(Action::ReadSubject),
        group: GROUP,
        summary: "List subjects",
        activity: "listing subjects",
        success: Success::json("The names of the subjects, each with its context.", List(&Text)),
    },
)
.cacheable()
.details("Sorted. Without a prefix, the subjects of all contexts. A subject is soft-deleted if all its versions are.")
.query(&[&SUBJECT_PREFIX, &DELETED, &DELETED_ONLY, &OFFSET, &LIMIT, &CURSOR]);

async fn list(call: Call) -> HandlerResult {
    json_page(&listed_subjects(&call, call.options().subject_limits).await?, ToString::to_string)
}

/// Reads the page of subjects that the query parameters of `GET /subjects` select.
pub(crate) async fn listed_subjects(call: &Call, limits: Limits) -> Result<Paged<Subject>, RequestError> {
    let prefix = SubjectPrefix::parse(call.query.first(&SUBJECT_PREFIX).unwrap_or(":*:"));
    let filter = match (call.query.flag(&DELETED_ONLY), call.query.flag(&DELETED)) {
        (true, _) => SubjectFilter::OnlyDeleted,
        (false, true) => SubjectFilter::WithDeleted,
        (false, false) => SubjectFilter::Live,
    };
    Ok(call.registry().subjects(&prefix, filter, &call.window(limits)?).await?)
}

pub(crate) static LOOKUP: Route = Route::post(
    "/subjects/{subject}",
    &lookup,
    RouteInfo {
        id: operation_id::LOOK_UP_SCHEMA,
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "Look up a schema by its content",
        activity: "looking up a schema",
        success: Success::json("The version.", Named(api::Schema::NAME)),
    },
)
.outlasts_outage()
.cacheable()
.query(&[&NORMALIZE, &FORMAT, &DELETED])
.body(&SCHEMA_REQUEST, SCHEMA_EXAMPLE)
.errors(&[Disabled, SubjectNotFound, SchemaNotFound, InvalidSchema, Denied, SchemaTooLarge])
.with_state_headers();

async fn lookup(call: Call) -> HandlerResult {
    let request = call.schema("lookup.request")?;
    let options = LookupOptions {
        normalize: call.query.flag(&NORMALIZE),
        deleted: call.query.flag(&DELETED),
        format: call.query.text(&FORMAT),
    };
    let client_rules = call.rules_of_sender(&request);
    let found = Box::pin(call.registry().lookup(&call.subject(), request, &options)).await?;
    // Only a consumer asks for deleted versions too, to learn the number of a writer's schema.
    if client_rules == ClientRules::Skipped && !options.deleted {
        let has_rules = found.content.rule_set.is_some();
        Box::pin(call.registry().refuse_version_without_rules(&found.subject, found.version, has_rules)).await?;
    }
    Ok(json(&show_version(&found))?.about(found.version, found.state).using_id(&found.subject, found.id))
}

pub(crate) static DELETE: Route = Route::delete(
    "/subjects/{subject}",
    &delete,
    RouteInfo {
        id: "deleteSubject",
        rule: AccessRule::Subject(Action::DeleteSubject),
        group: GROUP,
        summary: "Delete a subject",
        activity: "deleting a subject",
        success: Success::json("The numbers of the deleted versions.", List(&Integer(1))),
    },
)
.details("First a soft delete, then a permanent one with `permanent`. Its ids resolve until the permanent delete.")
.timeout(DELETE_SUBJECT)
.query(&[&PERMANENT])
.errors(&[SubjectNotFound, SubjectSoftDeleted, SubjectNotSoftDeleted, Denied, Referenced, SubjectAssociated]);

async fn delete(call: Call) -> HandlerResult {
    let deleted = call.registry().delete_subject(&call.subject(), call.query.flag(&PERMANENT)).await?;
    json(&deleted.into_iter().map(Version::get).collect::<Vec<_>>())
}

pub(crate) static WITH_METADATA: Route = Route::get(
    "/subjects/{subject}/metadata",
    &with_metadata,
    RouteInfo {
        id: operation_id::GET_LATEST_WITH_METADATA,
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "Read the latest version with given metadata properties",
        activity: "looking up metadata",
        success: Success::json("The version.", Named(api::Schema::NAME)),
    },
)
.outlasts_outage()
.details("Without properties, the latest version that has metadata.")
.query(&[&KEY, &VALUE, &FORMAT, &DELETED])
.errors(&[SubjectNotFound, SchemaNotFound])
.with_state_headers();

async fn with_metadata(call: Call) -> HandlerResult {
    let values = call.query.all(&VALUE).map(str::to_owned);
    let properties: Vec<_> = call.query.all(&KEY).map(str::to_owned).zip(values).collect();
    let options = VersionOptions {
        deleted: call.query.flag(&DELETED),
        format: call.query.text(&FORMAT),
        ..VersionOptions::default()
    };
    let found = call.registry().latest_with_metadata(&call.subject(), &properties, &options).await?;
    Ok(json(&show_version(&found))?.about(found.version, found.state).using_id(&found.subject, found.id))
}
