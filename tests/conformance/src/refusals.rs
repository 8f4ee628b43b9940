//! Requests that a function must refuse.

use crate::Result;
use crate::case::Case;
use crate::entry::{EntryPoint, EventSource, HttpApi, Lambda, ReadFunction, Session, is_read};
use crate::exchange::{Reply, Request};
use crate::invariants;

/// Sends every write of the cases to the read function. Each must fail, and the table must not change.
pub fn read_function(cases: &[Case]) -> Result<usize> {
    // `POST /` changes nothing, so it is not a write.
    let is_write = |request: &Request| !is_read(request) && request.method != "OPTIONS" && request.target != "/";
    let writes = requests(cases)?.into_iter().filter(is_write);
    refuse(&ReadFunction, writes, |reply| matches!(reply.status, 400..=499))
}

/// Sends every request of the cases as an event of an HTTP API, whose path is decoded. Each is answered with 501, and
/// the table must not change. Requests that a function URL cannot carry are left out, because an HTTP API cannot carry
/// them either.
pub fn http_api(cases: &[Case]) -> Result<usize> {
    let carried: Vec<_> = cases
        .iter()
        .filter(|case| !case.except.contains_key(Lambda(EventSource::FunctionUrl).key()))
        .cloned()
        .collect();
    refuse(&HttpApi, requests(&carried)?.into_iter(), |reply| reply.status == 501)
}

fn requests(cases: &[Case]) -> Result<Vec<Request>> {
    let exchanges = cases.iter().flat_map(|case| &case.steps).filter(|step| step.restart.is_none());
    // Generated bodies are left out: they are long, and say nothing about access.
    exchanges.filter(|step| step.body_gen.is_none()).map(|step| Request::of(step, "refused")).collect()
}

fn refuse(
    entry: &dyn EntryPoint,
    requests: impl Iterator<Item = Request>,
    is_refusal: impl Fn(&Reply) -> bool,
) -> Result<usize> {
    let mut session = entry.open(&crate::credentials::exact())?;
    let mut sent = 0;
    for request in requests {
        let reply = session.send(&request)?;
        invariants::check(&request, &reply)
            .map_err(|error| format!("{} {}: {error}", request.method, request.target))?;
        if !is_refusal(&reply) {
            return Err(format!(
                "{}: {} {} was answered with {}",
                entry.name(),
                request.method,
                request.target,
                reply.status
            ));
        }
        sent += 1;
    }
    unchanged(&mut *session)?;
    Ok(sent)
}

/// Checks that the table is empty, through the function that may answer.
fn unchanged(session: &mut dyn Session) -> Result<()> {
    for (target, want) in [
        ("/subjects?deleted=true", "[]"),
        ("/x/audit", "[]"),
        ("/config", r#"{"compatibilityLevel":"BACKWARD"}"#),
        ("/mode", r#"{"mode":"READWRITE"}"#),
    ] {
        let reply = session.look(&Request::new("GET", target, None))?;
        if reply.text() != want {
            return Err(format!("after requests that were refused {target} is {}", reply.text()));
        }
    }
    Ok(())
}
