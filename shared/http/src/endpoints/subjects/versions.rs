//! The routes that list, register, fetch, tag and delete the versions of a subject (rest-api.md §4.2).

use super::parameters::{CREATED_BY, DELETED_AS_NEGATIVE, DELETED_ONLY};
use crate::endpoints::common::answers::{show_registered, show_version};
use crate::endpoints::common::schema_request::{SCHEMA_EXAMPLE, SCHEMA_REQUEST, TAG_REQUEST};
use crate::endpoints::common::tags;
use crate::endpoints::common::timeout::{DELETE_VERSION, REGISTER as REGISTER_TIMEOUT};
use crate::protocol::conditions::{IF_ID, IF_LATEST, IF_MODE};
use crate::protocol::dry_run::NO_DRY_RUN;
use crate::protocol::parameters::{
    ALLOW_PLAIN, CURSOR, DELETED, FIND_TAGS, FORCE_REGISTER, FORMAT, LIMIT, NORMALIZE, OFFSET, PERMANENT,
    REFERENCE_FORMAT,
};
use crate::protocol::shape::Shape::{Integer, List, Named};
use crate::protocol::{operation_id, warnings};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json, json_page};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::{Action, Resource};
use registrar_api as api;
use registrar_api::ErrorCode::{
    ContentRuleBroken, Denied, Disabled, Incompatible, InvalidRuleSet, InvalidSchema, InvalidSubject, InvalidVersion,
    LegacyIncompatible, Referenced, SchemaTooLarge, SubjectAssociated, SubjectNotFound, VersionNotFound,
    VersionNotSoftDeleted, VersionSoftDeleted,
};
use registrar_model::SchemaType;
use registrar_registry::{ClientRules, RegisterOptions, TagRequest, VersionFilter, VersionOptions};

const GROUP: &str = "Versions";

pub(crate) static LIST: Route = Route::get(
    "/subjects/{subject}/versions",
    &list,
    RouteInfo {
        id: "listVersions",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "List the versions of a subject",
        activity: "listing versions",
        success: Success::json("The numbers of the versions.", List(&Integer(i32::MIN))),
    },
)
.details("Sorted by number; the minus signs of `deletedAsNegative` do not count.")
.query(&[&DELETED, &DELETED_ONLY, &DELETED_AS_NEGATIVE, &OFFSET, &LIMIT])
.errors(&[SubjectNotFound]);

async fn list(call: Call) -> HandlerResult {
    let filter = VersionFilter {
        deleted: call.query.flag(&DELETED),
        deleted_only: call.query.flag(&DELETED_ONLY),
        deleted_as_negative: call.query.flag(&DELETED_AS_NEGATIVE),
    };
    let page = call.page(call.options().version_limits)?;
    json(&page.of(call.registry().versions(&call.subject(), filter).await?))
}

pub(crate) static REGISTER: Route = Route::post(
    "/subjects/{subject}/versions",
    &register,
    RouteInfo {
        id: operation_id::REGISTER_SCHEMA,
        rule: AccessRule::Registration,
        group: GROUP,
        summary: "Register a schema",
        activity: "registering a schema",
        success: Success::json("The registered schema.", Named(api::RegisterSchemaResponse::NAME)),
    },
)
.outlasts_outage()
.cacheable()
.details("If the subject already has the schema, its version is returned and nothing is written. For that, `readSubject` is enough.")
.writes()
.timeout(REGISTER_TIMEOUT)
.query(&[&NORMALIZE, &FORMAT, &FORCE_REGISTER, &ALLOW_PLAIN, &NO_DRY_RUN, &IF_ID, &IF_LATEST, &IF_MODE])
.body(&SCHEMA_REQUEST, SCHEMA_EXAMPLE)
.with_state_headers()
.errors(&[
    LegacyIncompatible,
    Incompatible,
    InvalidSchema,
    Denied,
    ContentRuleBroken,
    Disabled,
    InvalidSubject,
    SchemaTooLarge,
    InvalidRuleSet,
]);

/// Handles `POST /subjects/{subject}/versions`. A caller who may only read the subject gets the version that already
/// has the schema, or else an error. Nothing is written for such a caller.
async fn register(call: Call) -> HandlerResult {
    let registry = call.registry();
    let subject = call.subject();

    // A caller who may not register is told so, rather than what is wrong with the body.
    let request = call.schema("register.request");
    if request.is_err() {
        registry.require_permission(Action::RegisterSchema, Resource::Subject(&subject))?;
    }
    let request = request?;

    let options = RegisterOptions {
        normalize: call.query.flag(&NORMALIZE),
        format: call.query.text(&FORMAT),
        force: call.query.flag(&FORCE_REGISTER),
        allow_plain: call.query.flag(&ALLOW_PLAIN),
        client_rules: call.rules_of_sender(&request),
        ..RegisterOptions::default()
    };
    let text = request.schema.clone();
    let registered = if registry.only_reads(&subject) {
        Box::pin(registry.register_as_reader(&subject, request, &options)).await?
    } else {
        registry.register(&subject, request, &options).await?
    };
    if options.client_rules == ClientRules::Skipped && !options.allow_plain && !registered.is_new {
        let has_rules = registered.content.rule_set.is_some();
        Box::pin(registry.refuse_version_without_rules(&subject, registered.version, has_rules)).await?;
    }

    let warning = match text {
        None => warnings::about_envelope(&call.body),
        Some(text) if registered.content.schema_type == SchemaType::Avro => warnings::about_attributes(&text),
        Some(_) => None,
    };
    let warning = warnings::join(warning, warnings::about_losses(&registered));

    Ok(HandlerOutput { warning, ..json(&show_registered(&registered))? }
        .about(registered.version, registered.state)
        .using_id(&call.subject(), registered.id))
}

pub(crate) static GET: Route = Route::get(
    "/subjects/{subject}/versions/{version}",
    &get,
    RouteInfo {
        id: "getVersion",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "Read a version",
        activity: "reading a version",
        success: Success::json("The version.", Named(api::Schema::NAME)),
    },
)
.outlasts_outage()
.cacheable()
.query(&[&FORMAT, &REFERENCE_FORMAT, &DELETED, &FIND_TAGS, &CREATED_BY])
.errors(&[Disabled, SubjectNotFound, VersionNotFound, InvalidVersion, Denied])
.with_state_headers();

async fn get(call: Call) -> HandlerResult {
    let find_tags = call.query.all(&FIND_TAGS).map(str::to_owned).collect();
    let options = VersionOptions { find_tags, ..options(&call) };
    let found = call.registry().version(&call.subject(), call.version()?, &options).await?;

    let mut shown = show_version(&found);
    if let Some(author) = found.created_by.as_deref()
        && call.query.flag(&CREATED_BY)
    {
        shown.created_by = Some(author.into());
    }
    Ok(json(&shown)?.about(found.version, found.state).using_id(&found.subject, found.id))
}

fn options(call: &Call) -> VersionOptions {
    VersionOptions {
        deleted: call.query.flag(&DELETED),
        format: call.query.text(&FORMAT),
        reference_format: call.query.text(&REFERENCE_FORMAT),
        find_tags: Vec::new(),
    }
}

pub(crate) static TEXT: Route = Route::get(
    "/subjects/{subject}/versions/{version}/schema",
    &text,
    RouteInfo {
        id: "getVersionText",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "Read the schema text of a version",
        activity: "reading a version",
        success: Success::schema_text(),
    },
)
.outlasts_outage()
.cacheable()
.query(&[&FORMAT, &DELETED])
.errors(&[Disabled, SubjectNotFound, VersionNotFound, InvalidVersion, Denied])
.with_state_headers();

async fn text(call: Call) -> HandlerResult {
    let found = call.registry().version(&call.subject(), call.version()?, &options(&call)).await?;
    Ok(HandlerOutput::with(found.content.text).about(found.version, found.state).using_id(&found.subject, found.id))
}

pub(crate) static REFERENCED_BY: Route = Route::get(
    "/subjects/{subject}/versions/{version}/referencedby",
    &referenced_by,
    RouteInfo {
        id: "listReferrers",
        rule: AccessRule::Subject(Action::ReadSubject),
        group: GROUP,
        summary: "List the schemas that refer to a version",
        activity: "listing referrers",
        success: Success::json("The ids of the schemas.", List(&Integer(0))),
    },
)
.query(&[&DELETED, &OFFSET, &LIMIT, &CURSOR])
.errors(&[SubjectNotFound, VersionNotFound, InvalidVersion]);

async fn referenced_by(call: Call) -> HandlerResult {
    let version = call.version()?;
    let window = call.window(call.options().schema_limits)?;
    let ids = call.registry().referenced_by(&call.subject(), version, call.query.flag(&DELETED), &window).await?;
    json_page(&ids, |id| id.get())
}

pub(crate) static DELETE: Route = Route::delete(
    "/subjects/{subject}/versions/{version}",
    &delete,
    RouteInfo {
        id: operation_id::DELETE_VERSION,
        rule: AccessRule::Subject(Action::DeleteVersion),
        group: GROUP,
        summary: "Delete a version",
        activity: "deleting a version",
        success: Success::json("The number of the version.", Integer(1)),
    },
)
.details("First a soft delete, then a permanent one with `permanent`.")
.timeout(DELETE_VERSION)
.query(&[&PERMANENT, &ALLOW_PLAIN, &IF_ID, &IF_MODE])
.errors(&[
    Incompatible,
    SubjectNotFound,
    VersionNotFound,
    VersionSoftDeleted,
    VersionNotSoftDeleted,
    InvalidVersion,
    Denied,
    Referenced,
    SubjectAssociated,
]);

async fn delete(call: Call) -> HandlerResult {
    let permanent = call.query.flag(&PERMANENT);
    let registry = call.registry().allowing_plain_text(call.query.flag(&ALLOW_PLAIN));
    let deleted = registry.delete_version(&call.subject(), call.version()?, permanent).await?;
    json(&deleted.get())
}

pub(crate) static TAG: Route = Route::post(
    "/subjects/{subject}/versions/{version}/tags",
    &tag,
    RouteInfo {
        id: "tagVersion",
        rule: AccessRule::Subject(Action::TagVersion),
        group: GROUP,
        summary: "Register a copy of a version with other tags, metadata or rules",
        activity: "tagging a version",
        success: Success::json("The registered copy.", Named(api::RegisterSchemaResponse::NAME)),
    },
)
.writes()
.timeout(REGISTER_TIMEOUT)
.query(&[&FORCE_REGISTER, &ALLOW_PLAIN, &NO_DRY_RUN, &IF_LATEST])
.body(
    &TAG_REQUEST,
    r#"{"tagsToAdd":[{"schemaEntity":{"entityPath":"Order.id","entityType":"sr_field"},"tags":["PII"]}]}"#,
)
.errors(&[
    SubjectNotFound,
    VersionNotFound,
    ContentRuleBroken,
    LegacyIncompatible,
    Incompatible,
    InvalidSchema,
    InvalidVersion,
    Denied,
    Disabled,
    InvalidSubject,
    SchemaTooLarge,
    InvalidRuleSet,
]);

async fn tag(call: Call) -> HandlerResult {
    let request = TagRequest {
        force: call.query.flag(&FORCE_REGISTER),
        allow_plain: call.query.flag(&ALLOW_PLAIN),
        ..call.read("tagSchema.request", tags::request)?
    };
    let registered = call.registry().tag_version(&call.subject(), call.version()?, request).await?;
    Ok(HandlerOutput { warning: warnings::about_losses(&registered), ..json(&show_registered(&registered))? })
}
