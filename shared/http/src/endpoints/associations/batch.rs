//! Applies a batch of changes to the associations between topics and subjects. The requests commit one after the other,
//! and their results must fit into one response.
//!
//! Each request has room for a short error. It commits only if its result fits into what the earlier results have left.
//! Results count uncompressed, because only those lengths can be added.

use crate::endpoints::common::answers::show_associated;
use crate::endpoints::common::pending_response::limit_response_size;
use crate::protocol::request_error::RequestError;
use crate::protocol::response_limit::{ResponseRoom, cut, text_length};
use crate::service::call::json;
use registrar_api as api;
use registrar_registry::{AssociationRequest, Registry, RegistryError, ResourceAssociations, check_batch_size};
use std::mem::discriminant;

/// The bytes of the response that are reserved for the error message of each request in a batch.
const MESSAGE_BYTES: usize = 256;
/// The bytes of the response that are reserved for the JSON around each request's error message or result.
const FRAME_BYTES: usize = 64;

/// Applies a batch of association changes, as [`Registry::change_associations_batch`] does, within the size limit of
/// the response. A request whose result would not fit gets an error instead.
pub(crate) async fn change(
    registry: &Registry,
    room: Option<ResponseRoom>,
    requests: &[AssociationRequest],
    dry_run: bool,
) -> Result<Vec<Result<ResourceAssociations, RegistryError>>, RequestError> {
    let Some(room) = room else { return Ok(registry.change_associations_batch(requests, dry_run).await?) };
    check_batch_size(requests.len())?;
    let mut free =
        room.bytes.checked_sub(requests.len() * (MESSAGE_BYTES + FRAME_BYTES)).ok_or_else(|| room.refusal())?;
    let mut results = Vec::with_capacity(requests.len());
    for request in requests {
        let bytes = free + MESSAGE_BYTES;
        // Each run of changes commits by itself, and shows only its own schemas.
        let runs = request.ops.chunk_by(|a, b| discriminant(a) == discriminant(b)).count().max(1);
        let guarded = limit_response_size(
            ResponseRoom { bytes: bytes / runs, compresses: false, ..room },
            registry.clone(),
            None,
        );
        let result = guarded.change_in_batch(request, dry_run).await;
        if let Ok(response) = &result {
            free = bytes.saturating_sub(text_length(&json(&show_associated(response))?.body));
        }
        results.push(result);
    }
    Ok(results)
}

/// Cuts each error message in the response to a batch to about `MESSAGE_BYTES`, if the response would not fit into
/// `room` otherwise.
pub(crate) fn shorten(
    room: Option<ResponseRoom>,
    mut batch: api::AssociationBatchResponse<'_>,
) -> api::AssociationBatchResponse<'_> {
    if room.is_some_and(|room| room.take(&batch).is_err()) {
        for error in batch.results.iter_mut().filter_map(|result| result.error.as_mut()) {
            cut(&mut error.message, MESSAGE_BYTES);
        }
    }
    batch
}
