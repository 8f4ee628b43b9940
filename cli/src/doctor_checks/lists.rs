//! The `doctor` checks of the reads that name no subject: the list of schemas, a schema by its guid, and the search.

use super::report::{CheckOutcome, Problem};
use super::scratch::{COMMON, ScratchContext};
use super::writing::TWO_REGISTRIES;
use registrar_api::{ErrorBody, ErrorCode, ErrorDetail};
use registrar_client::calls;
use serde_json::Value;

pub(super) async fn check(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    scratch.register(COMMON, COMMON).await?;
    match find_schema(scratch).await {
        Err(problem) if problem.code() == Some(ErrorCode::Forbidden) => {
            Ok(CheckOutcome::left_out("the principal may not list schemas, or read them by their guid"))
        }
        result => result,
    }
}

async fn find_schema(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    let subject = scratch.named(COMMON);
    let missing = |route: &str| Problem::wrong(format!("{route} does not return {subject}"), TWO_REGISTRIES);
    let listed = scratch.probe.call(calls::schemas().with("subjectPrefix", &subject).read_as::<Value>()).await?;
    let guid = listed[0]["guid"].as_str().ok_or_else(|| missing("/schemas"))?;
    scratch.probe.call(calls::schema_by_guid(guid)).await?;
    match scratch.probe.call(calls::search(COMMON).with("subjectPrefix", &subject)).await {
        Err(problem) if problem.body.as_ref().and_then(ErrorBody::detail) == Some(ErrorDetail::SearchOff) => {
            Ok(CheckOutcome::Passed("a schema is listed, and read by its guid; the search is off".to_owned()))
        }
        Err(problem) => Err(problem),
        Ok(versions) if versions.is_empty() => Err(missing("/search")),
        Ok(_) => Ok(CheckOutcome::Passed("a schema is listed, read by its guid, and found by the search".to_owned())),
    }
}
