//! The JSON request and response bodies for a context (a namespace of subjects) with its description.

use crate::protocol::context_prefix::BadContext;
use crate::protocol::read::{Members, string};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Text;
use crate::protocol::shape::{Type, always, nullable};
use registrar_api as api;
use registrar_formats::json_text::Value;
use registrar_model::{ContextName, Update};
use registrar_registry::ContextDescription;
use std::borrow::Cow;

pub(crate) static CONTEXT_REQUEST: Type = Type {
    name: "ContextCreateRequest",
    meaning: "A context to create or to describe.",
    members: &[
        always("name", Text, "The name, with or without its dot."),
        nullable("description", Text, "The description."),
    ],
};

/// The body of `POST /contexts`, which creates a context or changes its description.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ContextRequest {
    pub(crate) name: ContextName,
    /// The context's new description. If the request lacks this member, the old one stays, and `null` removes it.
    pub(crate) description: Update<String>,
}

/// Reads the body of `POST /contexts`. As in a path, the name may be written `x`, `.x` or `:.x:`.
pub(crate) fn read(value: Value<'_>) -> Result<ContextRequest, RequestError> {
    let members = Members::of(value, &CONTEXT_REQUEST)?;
    let refused = |message: &str| RequestError::BadRequest(message.to_owned());
    let name = members.get("name", string)?.ok_or_else(|| refused("Context name is missing"))?;
    let context =
        ContextName::parse_lenient(&name).ok_or_else(|| RequestError::BadRequest(BadContext(name).message()))?;
    if context.is_default() {
        return Err(refused("The default context always exists and has no description"));
    }
    Ok(ContextRequest { name: context, description: members.update("description", string)? })
}

pub(crate) fn show_context(context: &ContextDescription) -> api::Context<'_> {
    api::Context { name: context.name.as_str().into(), description: context.description.as_deref().map(Cow::Borrowed) }
}
