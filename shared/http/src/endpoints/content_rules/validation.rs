//! The response of a dry run.

use crate::protocol::error_response::ErrorResponse;
use crate::protocol::request_error::RequestError;
use registrar_api as api;
use registrar_registry::{RegistryError, Validation, Violation};

/// `refusal` makes the response that a registration gives for an error.
pub(crate) fn show_validation(
    validation: Validation,
    compares: bool,
    refusal: impl Fn(RequestError) -> ErrorResponse,
) -> api::Validation {
    let Validation { outcome, without_rules, violations, is_readable } = validation;
    let texts = |errors| violations.iter().filter(|one| one.is_error() == errors).map(ToString::to_string).collect();
    let mut shown = api::Validation {
        is_valid: outcome.is_ok(),
        errors: texts(true),
        warnings: texts(false),
        ..api::Validation::default()
    };
    shown.violations = violations.into_iter().map(show_violation).collect();

    let last_error = match &without_rules {
        Some(rest) => rest.as_ref().err(),
        None => outcome.as_ref().err(),
    };
    match last_error.map(RegistryError::plain) {
        Some(RegistryError::Incompatible(_, messages)) => {
            shown.is_compatible = Some(false);
            shown.errors.extend_from_slice(messages);
        }
        Some(_) => {}
        None => shown.is_compatible = compares.then_some(true),
    }

    let has_unlisted_error = last_error.is_some() && shown.is_compatible.is_none();
    match outcome {
        // Only a caller who may read the subject learns which versions it has.
        Ok(_) if !is_readable => {}
        Ok(registered) => {
            shown.is_new = Some(registered.is_new);
            shown.version = Some(registered.version.get());
            shown.id = (!registered.is_new).then(|| registered.id.get());
        }
        Err(error) => {
            let ErrorResponse { code, message, .. } = refusal(error.into());
            if has_unlisted_error {
                let later = without_rules.and_then(Result::err).map(|error| refusal(error.into()).message);
                shown.errors.push(later.unwrap_or_else(|| message.clone()));
            }
            shown.error_code = Some(code.number());
            shown.message = Some(message);
        }
    }
    shown
}

fn show_violation(Violation { rule, severity, path, message, .. }: Violation) -> api::Violation {
    api::Violation { rule: rule.as_str().to_owned(), level: severity.name().to_owned(), path, message }
}
