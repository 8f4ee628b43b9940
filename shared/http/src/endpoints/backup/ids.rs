//! Reserves schema ids at the start of a restore through the REST API, so that new schemas do not get them.

use crate::protocol::request_error::RequestError;
use crate::service::call::Call;
use registrar_access::{Action, Resource};
use registrar_api::{MAX_RESERVED_CONTEXTS, ReservedIds};
use registrar_model::{ContextName, SchemaId};

pub(super) async fn reserve(call: &Call) -> Result<(), RequestError> {
    let ReservedIds { first_id, highest_ids } = call.read_own("restore.request")?;
    let invalid = |why: &str| RequestError::BadRequest(format!("Invalid ids: {why}"));
    let checked =
        |id: u32| SchemaId::new(id.into()).ok_or_else(|| invalid(&format!("{id} is above the highest possible id")));
    if highest_ids.len() > MAX_RESERVED_CONTEXTS {
        return Err(invalid(&format!("one request may name {MAX_RESERVED_CONTEXTS} contexts")));
    }
    if first_id.is_some() || highest_ids.is_empty() {
        call.registry().require_permission(Action::ImportSchema, Resource::Registry)?;
    }
    let mut highest = Vec::new();
    for (name, id) in highest_ids {
        let context = ContextName::parse_lenient(&name).filter(|context| !context.is_global());
        let context = context.ok_or_else(|| invalid(&format!("'{name}' is no context")))?;
        call.registry().require_permission(Action::ImportSchema, Resource::Context(&context))?;
        highest.push((context, checked(id)?));
    }
    Ok(call.registry().reserve_ids(first_id.map(checked).transpose()?, &highest).await?)
}
