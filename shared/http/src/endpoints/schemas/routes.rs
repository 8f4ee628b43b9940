//! The `/schemas` routes, which fetch a schema by id or guid, and list schemas across subjects (rest-api.md §4.3).

use super::parameters::{ALIASES, DISABLED, FETCH_MAX_ID, LISTED_LIFECYCLE, RULE_TYPE};
use crate::endpoints::common::answers::{show_by_id, show_context_id, show_listed, show_subject_version};
use crate::endpoints::common::schema_request::schema_types;
use crate::protocol::parameters::{
    ASSOCIATION_TYPE, CURSOR, DELETED, FIND_TAGS, FORMAT, LATEST_ONLY, LIMIT, OFFSET, REFERENCE_FORMAT, RESOURCE_TYPE,
    SUBJECT, SUBJECT_PREFIX,
};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{Choice, List, Named, Text};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json, json_page};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{Denied, NotFound, SchemaNotFound, SchemaTooLarge};
use registrar_model::{Guid, Lifecycle, SchemaId, Subject, SubjectPrefix};
use registrar_registry::{IdQuery, ListedLifecycle, RegistryError, SchemasQuery, SubjectAssociations};
use registrar_store::{FetchKind, FetchedSchema};

const GROUP: &str = "Schemas";
const DELETED_TOO: &str = "Soft-deleted schemas are found as well.";

pub(crate) static LIST: Route = Route::get(
    "/schemas",
    &list,
    RouteInfo {
        id: "listSchemas",
        rule: AccessRule::EachFound(Action::ReadSubject),
        group: GROUP,
        summary: "List schemas",
        activity: "listing schemas",
        success: Success::json("The schemas.", List(&Named(api::ExtendedSchema::NAME))),
    },
)
.details("Sorted by subject and version. Without a prefix, the schemas of the default context.")
.query(&[
    &SUBJECT_PREFIX,
    &ALIASES,
    &DELETED,
    &LATEST_ONLY,
    &RULE_TYPE,
    &RESOURCE_TYPE,
    &ASSOCIATION_TYPE,
    &LISTED_LIFECYCLE,
    &OFFSET,
    &LIMIT,
    &CURSOR,
])
.errors(&[NotFound, SchemaTooLarge]);

async fn list(call: Call) -> HandlerResult {
    let window = call.window(call.options().schema_limits)?;
    let query = SchemasQuery {
        prefix: SubjectPrefix::parse(&call.query.text(&SUBJECT_PREFIX)),
        deleted: call.query.flag(&DELETED),
        aliases: call.query.flag(&ALIASES),
        latest_only: call.query.flag(&LATEST_ONLY),
        rule_type: call.query.text(&RULE_TYPE),
        associations: associations(&call)?,
        window,
    };
    let schemas = call.registry().schemas(&query).await?;
    json_page(&schemas, show_listed)
}

/// Reads the query parameters that filter `GET /schemas` by association. Returns `None` if the request has none.
fn associations(call: &Call) -> Result<Option<SubjectAssociations>, RequestError> {
    let lifecycle = |name: &str| match name {
        "NONE" => Ok(ListedLifecycle::None),
        name => Lifecycle::parse(name).map(ListedLifecycle::Some).ok_or(RequestError::NotFound),
    };
    let wanted = SubjectAssociations {
        resource_type: call.query.first(&RESOURCE_TYPE).filter(|name| !name.is_empty()).map(str::to_owned),
        association_types: call.query.all(&ASSOCIATION_TYPE).map(str::to_owned).collect(),
        lifecycles: call.query.all(&LISTED_LIFECYCLE).map(lifecycle).collect::<Result<_, _>>()?,
    };
    let none = wanted.resource_type.is_none() && wanted.association_types.is_empty() && wanted.lifecycles.is_empty();
    Ok((!none).then_some(wanted))
}

pub(crate) static TYPES: Route = Route::get(
    "/schemas/types",
    &types,
    RouteInfo {
        id: "listSchemaTypes",
        rule: AccessRule::Registry(Action::ReadServer),
        group: GROUP,
        summary: "List schema types",
        activity: "listing schema types",
        success: Success::json("The names of the schema types.", List(&Choice(schema_types))),
    },
)
.without_table();

async fn types(call: Call) -> HandlerResult {
    let types = &call.registry().settings().schema_types;
    json(&types.iter().map(|schema_type| schema_type.name()).collect::<Vec<_>>())
}

pub(crate) static BY_ID: Route = Route::get(
    "/schemas/ids/{id}",
    &by_id,
    RouteInfo {
        id: "getSchemaById",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "Read a schema by its id",
        activity: "reading a schema by id",
        success: Success::json("The schema.", Named(api::SchemaString::NAME)),
    },
)
.outlasts_outage()
.cacheable()
.details(DELETED_TOO)
.query(&[&SUBJECT, &FORMAT, &REFERENCE_FORMAT, &FETCH_MAX_ID, &FIND_TAGS])
.errors(&[SchemaNotFound, Denied])
.with_state_headers();

async fn by_id(call: Call) -> HandlerResult {
    let find_tags = call.query.all(&FIND_TAGS).map(str::to_owned).collect();
    let query = IdQuery { find_tags, ..id_query(&call) };
    let id = schema_id(&call)?;
    let found = call.registry().schema_by_id(id, &query).await?;
    let asked = Subject::parse(query.subject.as_deref().unwrap_or_default());
    let context = found.subject.as_ref().unwrap_or(&asked).context().clone();
    let named = found.subject.clone().filter(|subject| subject.name() == asked.name());
    let response = json(&show_by_id(&found))?.using(FetchedSchema::Id(context, id), FetchKind::Read, named);
    Ok(if let Some(version) = found.version { response.about(version, found.state) } else { response })
}

/// Returns the schema id in the path. A number that cannot be an id, such as a negative one, is reported as not found.
fn schema_id(call: &Call) -> Result<SchemaId, RequestError> {
    let number = call.id()?;
    Ok(SchemaId::new(i64::from(number)).ok_or_else(|| RegistryError::SchemaIdNotFound(number.to_string()))?)
}

fn id_query(call: &Call) -> IdQuery {
    IdQuery {
        subject: call.query.first(&SUBJECT).map(str::to_owned),
        format: call.query.text(&FORMAT),
        reference_format: call.query.text(&REFERENCE_FORMAT),
        find_tags: Vec::new(),
        fetch_max_id: call.query.flag(&FETCH_MAX_ID),
        disabled: call.query.flag(&DISABLED),
        deleted: call.query.flag(&DELETED),
    }
}

pub(crate) static TEXT_BY_ID: Route = Route::get(
    "/schemas/ids/{id}/schema",
    &text_by_id,
    RouteInfo {
        id: "getSchemaTextById",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "Read a schema text by its id",
        activity: "reading a schema by id",
        success: Success::schema_text(),
    },
)
.outlasts_outage()
.details(DELETED_TOO)
.query(&[&SUBJECT, &FORMAT])
.errors(&[SchemaNotFound, Denied])
.may_age();

async fn text_by_id(call: Call) -> HandlerResult {
    let id = schema_id(&call)?;
    let (text, context) = call.registry().text_by_id(id, &id_query(&call)).await?;
    Ok(HandlerOutput::with(text).using(FetchedSchema::Id(context, id), FetchKind::Read, None))
}

pub(crate) static SUBJECTS: Route = Route::get(
    "/schemas/ids/{id}/subjects",
    &subjects,
    RouteInfo {
        id: "listSubjectsOfId",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "List the subjects of an id",
        activity: "listing the subjects of an id",
        success: Success::json("The subjects.", List(&Text)),
    },
)
.query(&[&SUBJECT, &DELETED, &DISABLED, &OFFSET, &LIMIT, &CURSOR])
.errors(&[SchemaNotFound, Denied]);

async fn subjects(call: Call) -> HandlerResult {
    let id = SchemaId::new(i64::from(call.id()?)).ok_or(RegistryError::SchemaNotFound)?;
    let window = call.window(call.options().subject_limits)?;
    json_page(&call.registry().subjects_of_id(id, &id_query(&call), &window).await?, ToString::to_string)
}

pub(crate) static VERSIONS: Route = Route::get(
    "/schemas/ids/{id}/versions",
    &versions,
    RouteInfo {
        id: "listVersionsOfId",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "List the versions of an id",
        activity: "listing the versions of an id",
        success: Success::json(
            "The subjects, each with the last version that was written with this id.",
            List(&Named(api::SubjectVersion::NAME)),
        ),
    },
)
.details("`subject` gives the context of the id; it does not filter the list.")
.query(&[&SUBJECT, &DELETED, &DISABLED, &OFFSET, &LIMIT, &CURSOR])
.errors(&[SchemaNotFound, Denied]);

async fn versions(call: Call) -> HandlerResult {
    let id = SchemaId::new(i64::from(call.id()?)).ok_or(RegistryError::SchemaNotFound)?;
    let window = call.window(call.options().version_limits)?;
    json_page(&call.registry().versions_of_id(id, &id_query(&call), &window).await?, show_subject_version)
}

pub(crate) static BY_GUID: Route = Route::get(
    "/schemas/guids/{guid}",
    &by_guid,
    RouteInfo {
        id: "getSchemaByGuid",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "Read a schema by its guid",
        activity: "reading a schema by guid",
        success: Success::json("The schema.", Named(api::SchemaString::NAME)),
    },
)
.outlasts_outage()
.cacheable()
.details("The default context is searched first, then the others in order.")
.query(&[&FORMAT])
.errors(&[SchemaNotFound]);

async fn by_guid(call: Call) -> HandlerResult {
    let text = call.param("guid");
    let guid = Guid::parse(text).ok_or_else(|| RegistryError::SchemaIdNotFound(text.to_owned()))?;
    let found = call.registry().schema_by_guid(guid, &call.query.text(&FORMAT)).await?;
    Ok(json(&show_by_id(&found))?.using(FetchedSchema::Guid(guid), FetchKind::Read, None))
}

pub(crate) static IDS: Route = Route::get(
    "/schemas/guids/{guid}/ids",
    &ids,
    RouteInfo {
        id: "listIdsOfGuid",
        rule: AccessRule::EachFound(Action::ReadById),
        group: GROUP,
        summary: "List the ids of a guid",
        activity: "listing the ids of a guid",
        success: Success::json("The ids.", List(&Named(api::ContextId::NAME))),
    },
)
.details("Sorted by context and id; empty for an unknown guid.");

/// Handles `GET /schemas/guids/{guid}/ids`. A malformed guid gives an empty list, as an unknown one does.
async fn ids(call: Call) -> HandlerResult {
    let ids = match Guid::parse(call.param("guid")) {
        Some(guid) => call.registry().ids_of_guid(guid).await?,
        None => Vec::new(),
    };
    json(&ids.iter().map(show_context_id).collect::<Vec<_>>())
}
