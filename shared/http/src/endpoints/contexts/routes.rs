//! The routes that list, create, read and delete contexts, the namespaces of subjects (rest-api.md §4.7). Creating one
//! and reading its description are not in Confluent's API.

use super::bodies::{CONTEXT_REQUEST, ContextRequest, read, show_context};
use super::parameters::CONTEXT_PREFIX;
use crate::protocol::parameters::{LIMIT, OFFSET};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named, Text};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_api::ErrorCode::{ContextNotEmpty, InvalidSubject, NotFound, SchemaTooLarge};
use registrar_model::{ContextName, Subject};

const GROUP: &str = "Contexts";

pub(crate) static LIST: Route = Route::get(
    "/contexts",
    &list,
    RouteInfo {
        id: "listContexts",
        rule: AccessRule::EachFound(Action::ReadContext),
        group: GROUP,
        summary: "List contexts",
        activity: "listing contexts",
        success: Success::json("The names of the contexts, each with a leading dot.", List(&Text)),
    },
)
.details("The default context `.` comes first, the others in order.")
.query(&[&CONTEXT_PREFIX, &OFFSET, &LIMIT]);

async fn list(call: Call) -> HandlerResult {
    let page = call.page(call.options().context_limits)?;
    let prefix = call.query.text(&CONTEXT_PREFIX);
    let mut contexts = call.registry().contexts().await?;
    contexts.retain(|context| context.as_str().starts_with(&prefix));
    json(&page.of(contexts).iter().map(ContextName::as_str).collect::<Vec<_>>())
}

pub(crate) static CREATE: Route = Route::post(
    "/contexts",
    &create,
    RouteInfo {
        id: "createContext",
        rule: AccessRule::EachFound(Action::ChangeContext),
        group: GROUP,
        summary: "Create or describe a context",
        activity: "creating a context",
        success: Success::json("The context.", Named(api::Context::NAME)),
    },
)
.details("A registration creates its context as well. Only in registrar.")
.writes()
.body(&CONTEXT_REQUEST, r#"{"name":"orders","description":"The team of orders"}"#)
.errors(&[InvalidSubject, SchemaTooLarge]);

async fn create(call: Call) -> HandlerResult {
    let ContextRequest { name, description } = call.read("createContext.request", read)?;
    json(&show_context(&call.registry().create_context(&name, description).await?))
}

pub(crate) static GET: Route = Route::get(
    "/contexts/{context}",
    &get,
    RouteInfo {
        id: "getContext",
        rule: AccessRule::Context(Action::ReadContext),
        group: GROUP,
        summary: "Read a context",
        activity: "reading a context",
        success: Success::json("The context.", Named(api::Context::NAME)),
    },
)
.details("Only in registrar. The default context has no path: `/contexts/.` is treated as the root path.")
.errors(&[NotFound]);

async fn get(call: Call) -> HandlerResult {
    json(&show_context(&call.registry().context(&name(&call)?).await?))
}

pub(crate) static DELETE: Route = Route::delete(
    "/contexts/{context}",
    &delete,
    RouteInfo {
        id: "deleteContext",
        rule: AccessRule::Context(Action::ChangeContext),
        group: GROUP,
        summary: "Delete a context",
        activity: "deleting a context",
        success: Success::nothing("The context is deleted."),
    },
)
.details("Only a context without live and soft-deleted versions can be deleted. An unknown context counts as deleted.")
.errors(&[ContextNotEmpty]);

async fn delete(call: Call) -> HandlerResult {
    call.registry().delete_context(&name(&call)?).await?;
    Ok(HandlerOutput::with(""))
}

/// Returns the context that the path `/contexts/{context}` names. Routing has already rewritten the name to `:.ctx:`.
/// It fails with 404 for the default context, which has no such path.
fn name(call: &Call) -> Result<ContextName, RequestError> {
    let subject = Subject::parse(call.param("context"));
    let names_one = subject.is_context() && !subject.context().is_default();
    names_one.then(|| subject.context().clone()).ok_or(RequestError::NotFound)
}
