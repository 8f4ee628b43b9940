//! Builds the response to the dry run of a registration.

use crate::protocol::error_response::ErrorResponse;
use crate::protocol::request_error::RequestError;
use registrar_api as api;
use registrar_registry::{RegistryError, Validation, Violation};

/// Builds the response to the dry run of a registration. `refusal` makes the response that a real registration gives
/// for an error.
///
/// If content rules refuse the schema, the later checks have run anyway, and `without_rules` has their outcome.
pub(crate) fn show_validation(
    validation: Validation,
    checks_compatibility: bool,
    refusal: impl Fn(RequestError) -> ErrorResponse,
) -> api::Validation {
    let Validation { outcome, without_rules, violations, is_readable } = validation;
    let mut response = api::Validation { is_valid: outcome.is_ok(), ..api::Validation::default() };
    add_violations(&mut response, violations);

    let error_beyond_rules = match &without_rules {
        Some(later_outcome) => later_outcome.as_ref().err(),
        None => outcome.as_ref().err(),
    };
    add_compatibility(&mut response, error_beyond_rules, checks_compatibility);

    // Violations and incompatibilities are in `errors` by now. Any other error is still to be added.
    let has_unlisted_error = error_beyond_rules.is_some() && response.is_compatible.is_none();
    match outcome {
        // Only a caller who may read the subject learns which versions it has.
        Ok(_) if !is_readable => {}
        Ok(registered) => {
            response.is_new = Some(registered.is_new);
            response.version = Some(registered.version.get());
            response.id = (!registered.is_new).then(|| registered.id.get());
        }
        Err(error) => {
            let ErrorResponse { code, message, .. } = refusal(error.into());
            if has_unlisted_error {
                let later_message = without_rules.and_then(Result::err).map(|error| refusal(error.into()).message);
                response.errors.push(later_message.unwrap_or_else(|| message.clone()));
            }
            response.error_code = Some(code.number());
            response.message = Some(message);
        }
    }
    response
}

/// Adds each violation of a content rule to the response, and also its text as an error or a warning.
fn add_violations(response: &mut api::Validation, violations: Vec<Violation>) {
    for violation in violations {
        if violation.is_error() {
            response.errors.push(violation.to_string());
        } else {
            response.warnings.push(violation.to_string());
        }
        response.violations.push(show_violation(violation));
    }
}

/// Adds to the response of a dry run whether the schema is compatible, and the reasons if it is not. It adds nothing if
/// another error has ended the checks, or if compatibility was not checked.
fn add_compatibility(response: &mut api::Validation, error: Option<&RegistryError>, checks_compatibility: bool) {
    match error.map(RegistryError::plain) {
        Some(RegistryError::Incompatible(_, messages)) => {
            response.is_compatible = Some(false);
            response.errors.extend_from_slice(messages);
        }
        Some(_) => {}
        None => response.is_compatible = checks_compatibility.then_some(true),
    }
}

fn show_violation(violation: Violation) -> api::Violation {
    api::Violation {
        rule: violation.rule.as_str().to_owned(),
        level: violation.severity.name().to_owned(),
        path: violation.path,
        message: violation.message,
        check: violation.check.map(str::to_owned),
        advice: violation.advice.map(str::to_owned),
    }
}
