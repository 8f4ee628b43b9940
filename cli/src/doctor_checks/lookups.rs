//! The `doctor` checks of the reads that are sent with POST: lookups and compatibility checks. A gateway has routes of
//! its own for them, so a GET says nothing about them.

use super::report::{CheckOutcome, Problem};
use super::scratch::{ScratchContext, TWO_DOCS, TWO_VERSIONS};
use super::writing::TWO_REGISTRIES;
use registrar_access::Action;
use registrar_api::{CompatibilityCheckResponse, ErrorCode};
use registrar_client::calls::Setting;
use registrar_client::{Call, calls};
use serde_json::{Value, json};

const WRONG_VERDICT: &str =
    "the gateway or the registry: a cache ignores the bodies of requests, or compatibility is not checked";

/// Returns the request, and for a registrar also a copy below `/contexts/{context}`, as a client with a context in its
/// URL sends it.
fn with_context_route<T>(scratch: &ScratchContext<'_>, call: Call<T>) -> Vec<Call<T>> {
    if !scratch.is_registrar() {
        return vec![call];
    }
    let mut prefixed = call.clone();
    prefixed.path = format!("/contexts/{}{}", scratch.context, call.path);
    vec![call, prefixed]
}

pub(super) async fn check_lookup(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    // Two schemas under one path, which a cache that ignores the body would confuse.
    for doc in TWO_DOCS {
        let id = scratch.register(TWO_VERSIONS, doc).await?;
        for call in
            with_context_route(scratch, calls::look_up(scratch.named(TWO_VERSIONS), scratch.sample.request(doc)))
        {
            let found_id = scratch.probe.call(call.whole()).await?.typed.id;
            if found_id != id {
                return Err(Problem::wrong(
                    format!("a lookup of the schema with id {id} returns id {found_id}"),
                    TWO_REGISTRIES,
                ));
            }
        }
    }
    Ok(CheckOutcome::Passed("registered schemas are found by their text".to_owned()))
}

/// Checks on a temporary subject that a compatible schema passes, and that an incompatible one is refused.
pub(super) async fn check_compatibility(scratch: &ScratchContext<'_>) -> Result<CheckOutcome, Problem> {
    const NAME: &str = "compatibility";
    let subject = scratch.named(NAME);
    scratch.register(NAME, "before").await?;

    let compatible = scratch.sample.request("after");
    expect_verdict(scratch, &subject, &compatible, true).await?;
    if scratch.is_registrar() {
        scratch.probe.call(calls::rules::validate(&subject, compatible)).await?;
    }

    // The inherited level may be NONE. The permanent delete of the subject removes this setting.
    let set_level = calls::set(Setting::Config, &subject, json!({"compatibility": "BACKWARD"}));
    match scratch.probe.call(set_level).await {
        Err(problem) if problem.code() == Some(ErrorCode::Forbidden) => {
            let action = Action::UpdateConfig.name();
            return Ok(CheckOutcome::LeftOut(format!(
                "a compatible schema passes, but testing a refusal needs {action}"
            )));
        }
        result => result?,
    };

    let incompatible = scratch.sample.incompatible_request();
    expect_verdict(scratch, &subject, &incompatible, false).await?;
    match scratch.register_request(NAME, incompatible).await {
        Ok(id) => Err(Problem::wrong(format!("an incompatible schema was registered with id {id}"), WRONG_VERDICT)),
        Err(problem) => match problem.code() {
            Some(ErrorCode::Incompatible | ErrorCode::LegacyIncompatible | ErrorCode::ContentRuleBroken) => {
                Ok(CheckOutcome::Passed("a compatible schema passes, and an incompatible one is refused".to_owned()))
            }
            _ => Err(problem),
        },
    }
}

async fn expect_verdict(
    scratch: &ScratchContext<'_>,
    subject: &str,
    request: &Value,
    expected: bool,
) -> Result<(), Problem> {
    let against_all = calls::check_compatibility(subject, request.clone());
    let mut against_latest: Call<CompatibilityCheckResponse<'_>> = against_all.clone();
    against_latest.path = format!("/compatibility{}", calls::version(subject, "latest").path);
    let mut checks = with_context_route(scratch, against_latest);
    // Some other registries lack this route.
    if scratch.is_registrar() {
        checks.push(against_all);
    }
    for check in checks {
        if scratch.probe.call(check).await?.is_compatible != expected {
            let seen = if expected {
                "a compatible schema fails the check"
            } else {
                "an incompatible schema passes the check"
            };
            return Err(Problem::wrong(seen, WRONG_VERDICT));
        }
    }
    Ok(())
}
