//! A dry run never disagrees with the registration that follows: each registration of each case is first sent to `validate`.

use crate::Result;
use crate::case::Case;
use crate::credentials::{AnsweredKeys, settings_of_case};
use crate::documented::operation_id;
use crate::entry::{EntryPoint, Service};
use crate::exchange::{Reply, Request};
use serde_json::{Value, json};

/// Runs a case. Returns how many registrations were compared with their dry runs.
pub(crate) fn run(case: &Case) -> Result<usize> {
    let mut session = Service.open(&settings_of_case(&case.settings)?)?;
    let (mut keys, mut compared) = (AnsweredKeys::default(), 0);
    for (at, step) in case.steps.iter().enumerate() {
        let request = Request::of(step, &format!("{}/{}", case.id, at + 1))?;
        let Some(dry) = dry_run_of(&request) else {
            keys.send(&mut *session, &request)?;
            continue;
        };
        let before = session.items();
        let foretold = keys.send(&mut *session, &dry)?;
        // A closed registry notes the first use of a key.
        let is_data = |((pk, _), _): &(&(String, String), _)| pk != "KEY/USE";
        if !before.iter().flatten().filter(is_data).eq(session.items().iter().flatten().filter(is_data)) {
            return Err(format!("step {}: the dry run has changed the table", at + 1));
        }
        let answered = keys.send(&mut *session, &request)?;
        compared += usize::from(compare(&foretold, &answered).map_err(|what| format!("step {}: {what}", at + 1))?);
    }
    Ok(compared)
}

fn dry_run_of(request: &Request) -> Option<Request> {
    let (path, query) = request.path_and_query();
    let subject = path.trim_end_matches('/').strip_suffix("/versions")?;
    let query = query.unwrap_or_default();
    let is_registration = operation_id(request) == Some("registerSchema") && !query.contains("dryRun");
    is_registration.then(|| Request { target: format!("{subject}/validate?{query}"), ..request.clone() })
}

/// Returns whether there was a verdict to compare.
fn compare(foretold: &Reply, answered: &Reply) -> Result<bool> {
    let body = |reply: &Reply| serde_json::from_slice::<Value>(&reply.body).unwrap_or_default();
    let (dry, real) = (body(foretold), body(answered));
    let message = real["message"].as_str().unwrap_or_default();
    // `validate` checks neither this right, the region nor the conditions of a copy, and a request more may be over the rate.
    let is_of_the_call = message.contains("operation registerSchema") || message.contains("read-only replica");
    if is_of_the_call
        || matches!(answered.status, 401 | 412 | 429)
        || (foretold.status != 200 && answered.status != 200)
    {
        return Ok(false);
    }
    let mut wanted = match answered.status {
        200 => json!({ "is_valid": true, "warnings": real.get("warnings").unwrap_or(&json!([])) }),
        _ => json!({ "is_valid": false, "error_code": real["error_code"], "message": real["message"] }),
    };
    for name in ["version", "id"].into_iter().filter(|name| dry.get(name).is_some()) {
        wanted[name] = real[name].clone();
    }
    if wanted.as_object().into_iter().flatten().all(|(name, value)| dry[name] == *value) {
        return Ok(true);
    }
    Err(format!("validate says {:.600}, and the registration {:.600}", foretold.text(), answered.text()))
}
