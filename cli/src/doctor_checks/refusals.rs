//! The `doctor` check that a refused lookup is recorded, so that `registrar why` can show it.
//!
//! On AWS, the read function may not write. It logs the refusal, a subscription hands that line to the write function,
//! and that stores it. The instance that has refused also lists the refusal from its memory, so only `stored=true`
//! shows that this way works.

use super::feed::PAUSE;
use super::probe::Permissions;
use super::reading::ANONYMOUS;
use super::report::{CheckOutcome, Problem};
use super::scratch::ScratchContext;
use super::writing::TWO_REGISTRIES;
use registrar_api::{ErrorCode, RefusedRequest};
use registrar_client::calls;
use std::time::{Duration, Instant};

const NOT_DELIVERED: &str = "on AWS, a log line can take 10 minutes to arrive; if it never does, the log subscription \
     KeyUse does not pass the read function's log to the write function, or the read function's role may not write its \
     log; a process also stores only 500 KB of refusals an hour";

/// Checks that `registrar why` can see a refusal: it looks up a schema that was never registered, and then lists the
/// refusals.
///
/// A single server lists them from its memory at once. Several processes share them through the table, so the check
/// polls for up to `timeout`.
pub(super) async fn check(scratch: &ScratchContext<'_>, timeout: Duration) -> Result<CheckOutcome, Problem> {
    let probe = scratch.probe;
    let subject = scratch.named("unregistered");
    let refusals = match probe.optional(calls::refusals(&subject)).await {
        Ok(Some(refusals)) => refusals,
        Ok(None) => return Ok(CheckOutcome::left_out("this release of the server does not list them")),
        Err(problem) if problem.code() == Some(ErrorCode::Forbidden) => {
            return Ok(CheckOutcome::left_out("the principal may not list them"));
        }
        Err(problem) => return Err(problem),
    };

    let needs_table = !refusals.alone;
    if needs_table {
        if !refusals.stored {
            return Ok(CheckOutcome::left_out("they are not stored (REGISTRAR_STORE_REFUSALS; on AWS, StoreRefusals)"));
        }
        if !matches!(&scratch.caller, Permissions::Judged(caller) if caller.principal != ANONYMOUS) {
            return Ok(CheckOutcome::left_out("they are stored only for callers with credentials"));
        }
    }

    match probe.call(calls::look_up(&subject, scratch.sample.request("unregistered")).whole()).await {
        Err(problem) if problem.code() == Some(ErrorCode::SubjectNotFound) => {}
        Err(problem) => return Err(problem),
        Ok(_) => return Err(Problem::wrong("a lookup finds a schema that was never registered", TWO_REGISTRIES)),
    }

    let began = Instant::now();
    let list_call = calls::refusals(&subject).flag("stored", needs_table);
    while !probe.call(list_call.clone()).await?.refusals.iter().any(RefusedRequest::is_miss) {
        if !needs_table {
            return Err(Problem::wrong("a refused lookup is not listed", TWO_REGISTRIES));
        }
        if began.elapsed() >= timeout {
            return Ok(CheckOutcome::Warning(format!(
                "a refused lookup is not stored after {timeout:?}, so run `registrar why {subject}` later: {NOT_DELIVERED}"
            )));
        }
        tokio::time::sleep(PAUSE).await;
    }
    Ok(CheckOutcome::Passed("a refused lookup has arrived where `registrar why` finds it".to_owned()))
}
