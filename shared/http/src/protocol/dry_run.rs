//! Declares the query parameter `dryRun`, and refuses it on writes that have no dry run. Other registries ignore it
//! there, and so write or delete after all.

use super::parameters::{Parameter, flag};
use super::query::Query;
use super::request_error::RequestError;

/// The query parameter `dryRun` of a route that supports dry runs.
pub(crate) static DRY_RUN: Parameter = flag("dryRun", "Whether the request is only checked, and nothing is written.");

/// The query parameter `dryRun` of a route that registers a schema. A dry run is refused there, because it has its own
/// route, `POST /subjects/{subject}/validate`.
pub(crate) static NO_DRY_RUN: Parameter =
    flag("dryRun", "Refused with 400 unless it is `false`: the dry run is `POST /subjects/{subject}/validate`.");

/// Whether a request asks for a dry run. Any value other than `false` does, even a misspelt one.
pub(crate) fn is_asked(query: &Query) -> bool {
    query.all(&DRY_RUN).any(|value| !value.eq_ignore_ascii_case("false"))
}

/// Refuses a write that asks for `dryRun` if its route does not declare [`DRY_RUN`].
pub(crate) fn refuse_unsupported(declared: &[&Parameter], query: &Query) -> Result<(), RequestError> {
    let declares = |parameter: &Parameter| declared.iter().any(|one| std::ptr::eq(*one, parameter));
    if !is_asked(query) || declares(&DRY_RUN) {
        return Ok(());
    }

    let message = if declares(&NO_DRY_RUN) {
        "A registration has no dryRun, and nothing was registered; send the body to POST /subjects/{subject}/validate"
    } else {
        "This route has no dryRun, and nothing was changed; without that parameter, the request takes effect"
    };
    Err(RequestError::BadRequest(message.to_owned()))
}
